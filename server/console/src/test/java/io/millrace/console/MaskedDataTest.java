package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.test.TestBroker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every way in which the content of a record reaches the console respects its mask.
@Timeout(300)
@Tag("slow")
final class MaskedDataTest {
  private static final String SECRET = "4111";

  @AutoClose
  private final TestBroker broker =
      TestBroker.start(Map.of("deleted.topic.retention.ms", "3600000"));

  private final Visitor visitor = new Visitor(broker);

  @BeforeEach
  void createTopics() throws Exception {
    visitor.call(
        "POST create-topic?settings=yes&topic=t&partitions=2",
        "console.mask=key value.card header.card\nretention.ms=-1");
    visitor.call("POST create-topic?topic=open", "");
    visitor.call(
        "POST add-schema?subject=t-value",
        "{'schema':'{\\'type\\':\\'map\\',\\'values\\':\\'string\\'}'}");
    for (String schema : List.of("", ",'valueSchema':1")) {
      visitor.call(
          "POST send?topic=t",
          "{'key':'%1$s','value':{'card':'%1$s','city':'Oslo'},'headers':[['card','%1$s']],'partition':0,'time':'2026-01-01'%2$s}"
              .formatted(SECRET, schema));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POST page?topic=t",
        "POST page?topic=t&keys=hex&values=base64",
        "POST page?topic=t&values=text",
        "GET page-at?topic=t&partition=0&at=0",
        "GET records?topic=t&from=start"
      })
  void pagesHaveTheOtherFieldsOnly(String call) throws Exception {
    assertThat(visitor.call(call, ""))
        .contains("Oslo", "***")
        .doesNotContain(SECRET, "base64", "shown");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POST page?topic=t&find=4111",
        "POST page?topic=t&where=value.card~4",
        "POST page?topic=t&where=header.card=4111",
        "POST page?topic=t&keys=hex&where=key~34",
        "GET records?topic=t&from=start&find=4111"
      })
  void searchesDoNotRevealHiddenFields(String call) throws Exception {
    assertThat(visitor.call(call, "")).doesNotContain("'offset'");
  }

  @Test
  void lookupsAndCopiesAreRefused() {
    assertThatThrownBy(() -> visitor.call("GET newest?topic=t&key=4111", ""))
        .hasMessageContaining("masked for you");
    assertThatThrownBy(() -> visitor.call("POST copy?topic=t&to=open", ""))
        .hasMessageContaining("masked for you");
  }

  @Test
  void aDeadLetterHasTheMaskOfItsSource() throws Exception {
    visitor.call("POST create-topic?topic=dlq", "");
    visitor.call(
        "POST send?topic=dlq",
        "{'key':'4111','value':{'card':4111,'city':'Oslo'},'headers':[['__dlq.errors.topic','t'],['__dlq.errors.topic','open']]}");
    assertThat(visitor.call("POST page?topic=dlq", "").replaceAll("'timeMs':\\d+", ""))
        .contains("Oslo")
        .doesNotContain(SECRET);
    assertThat(visitor.call("GET newest?topic=dlq&key=4111", "")).isEmpty();
    assertThatThrownBy(() -> visitor.call("POST copy?topic=dlq&to=open", ""))
        .hasMessageContaining("masked for you");
  }

  @Test
  void aLetterThatDiesAgainAndAgainKeepsTheMask() throws Exception {
    Client client = broker.client();
    String source = "t";
    for (String letters : List.of("dlq.one", "dlq.two", "dlq.three")) {
      visitor.call(
          "POST create-topic?settings=yes&topic=" + letters,
          "errors.deadletterqueue.group.enable=true");
      client
          .admin()
          .settings()
          .change(
              SettingsOf.GROUP,
              letters,
              Map.of(
                  "share.auto.offset.reset",
                  Optional.of("earliest"),
                  "errors.deadletterqueue.topic.name",
                  Optional.of(letters)));
      try (Subscription _ =
          client
              .queue(letters, List.of(client.topic(source, Format.bytes(), Format.bytes())))
              .rejectIf(_ -> true)
              .start(
                  _ -> {
                    throw new IllegalStateException("on purpose");
                  })) {
        var _ = broker.records(letters, 2);
      }
      assertThat(visitor.call("POST page?topic=" + letters, ""))
          .contains("Oslo")
          .doesNotContain("'" + SECRET);
      source = letters;
    }
  }

  @Test
  void lettersFromManyTopicsWithoutMasksAreShown() throws Exception {
    Topic<String, String> letters = broker.client().topic("open");
    for (int i = 0; i < 1100; i++) {
      var _ = letters.post(NewRecord.of("k", "v").withHeader("__dlq.errors.topic", "t" + i));
    }
    broker.client().flush();
    assertThat(visitor.export("topic=open&format=jsonl")).hasLineCount(1100).doesNotContain("***");
  }

  @Test
  void aMaskComesBackWithItsTopicUnderAnotherName() throws Exception {
    broker.client().admin().topics().delete("t");
    broker.client().admin().topics().undelete("t", "u");
    assertThat(visitor.call("POST page?topic=u", "")).contains("Oslo").doesNotContain(SECRET);
  }

  @Test
  void nothingIsShownIfTheMaskIsUnknown() {
    broker.fail(ApiKey.DESCRIBE_MASK, ErrorCode.INVALID_REQUEST, 1);
    assertThatThrownBy(() -> visitor.call("POST page?topic=t", ""))
        .hasMessageContaining("are masked");
  }

  /// Returns a topic with two partitions, of which the first has records with a masked key: `t`, or
  /// one with dead letters from it.
  private String withMaskedKeys(boolean areLetters) throws Exception {
    if (!areLetters) {
      return "t";
    }
    visitor.call("POST create-topic?settings=yes&topic=dlq&partitions=2", "retention.ms=-1");
    visitor.call(
        "POST send?topic=dlq",
        "{'key':'4111','value':1,'partition':0,'time':'2026-01-01','headers':[['__dlq.errors.topic','t']]}");
    return "dlq";
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCauseOfALagQuotesNoHiddenKey(boolean areLetters) throws Exception {
    String topic = withMaskedKeys(areLetters);
    Client client = broker.client();
    client
        .admin()
        .groups()
        .seek("g", Map.of(new TopicPartition(topic, 0), 0L, new TopicPartition(topic, 1), 0L));
    CountDownLatch end = new CountDownLatch(1);
    try (Subscription _ =
        client
            .consume("g", List.of(client.topic(topic, Format.bytes(), Format.bytes())))
            .start(_ -> end.await())) {
      String cause;
      do {
        cause = visitor.call("GET lag?group=g", "");
      } while (!cause.contains("most of the lag"));
      assertThat(cause).doesNotContain(SECRET);
      visitor.call("POST set?topic=t&name=console.mask", "");
      assertThat(visitor.call("GET lag?group=g", "")).contains(SECRET);
      end.countDown();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRecordThatHoldsUpAQueueShowsNoHiddenKey(boolean areLetters) throws Exception {
    String topic = withMaskedKeys(areLetters);
    Client client = broker.client();
    client.admin().queues().seek("q", Map.of(new TopicPartition(topic, 0), 0L));
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    try (Subscription _ =
        client
            .queue("q", List.of(client.topic(topic, Format.bytes(), Format.bytes())))
            .start(
                _ -> {
                  held.countDown();
                  end.await();
                })) {
      held.await();
      assertThat(visitor.call("GET queue?group=q", ""))
          .contains("'blocker'")
          .doesNotContain("'" + SECRET);
      visitor.call("POST set?topic=t&name=console.mask", "");
      assertThat(visitor.call("GET queue?group=q", "")).contains("'" + SECRET);
      end.countDown();
    }
  }
}
