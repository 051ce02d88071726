package io.millrace.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.protocol.TopicPartition;
import io.millrace.test.TestBroker;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/// The console's requests for data, as a user makes them.
@Timeout(300)
final class DataTest {
  @AutoClose private final TestBroker broker = TestBroker.start();
  private final Visitor visitor = new Visitor(broker);

  @Test
  @ResourceLock(Resources.TIME_ZONE)
  void everyTimeWithoutAZoneIsUtc() throws Exception {
    TimeZone before = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
    try {
      String day = LocalDate.now(ZoneOffset.UTC).minusDays(1) + "T";
      visitor.call("POST create-topic?topic=t", "");
      visitor.call("POST create-topic?topic=copy", "");
      for (int hour = 10; hour < 20; hour++) {
        visitor.call("POST send?topic=t", "{'value':'v','time':'" + day + hour + ":00'}");
      }
      String time = day + "11:30";
      assertThat(visitor.call("POST page?topic=t&before=" + time, ""))
          .contains("'total':2,", "'timeMs':" + Instant.parse(day + "10:00:00Z").toEpochMilli());
      assertThat(visitor.call("GET records?topic=t&from=" + time, "")).contains("'seen':8,");
      assertThat(visitor.call("POST copy?topic=t&to=copy&from=" + time, ""))
          .contains("'records':8");
      visitor.call("POST seek?group=g&topic=t&to=" + time, "");
      assertThat(broker.client().admin().groups().offsets("g")).containsValue(2L);
      assertThat(visitor.call("POST trim?topic=t&before=" + time, "")).contains("'records':2}");
    } finally {
      TimeZone.setDefault(before);
    }
  }

  @Test
  void aKeyIsFoundAsItIsShown() throws Exception {
    visitor.call("POST create-topic?topic=t", "");
    visitor.call(
        "POST add-schema?subject=t-key",
        "{'schema':'[\\'string\\',{\\'type\\':\\'array\\',\\'items\\':\\'int\\'}]'}");
    visitor.call("POST add-schema?subject=text", "{'schema':'\\'string\\''}");
    visitor.call("POST send?topic=t", "{'key':{'array':[1,2]},'keySchema':1,'value':0}");
    visitor.call("POST send?topic=t", "{'key':'ann','keySchema':2,'value':1}");
    visitor.call("POST send?topic=t", "{'key':'bob','value':2}");
    Map<String, Integer> offsets =
        Map.of("{\"array\": [1, 2]}", 0, "ann", 1, "\"ann\"", 1, "bob", 2);
    for (Map.Entry<String, Integer> each : new TreeMap<>(offsets).entrySet()) {
      assertThat(
              visitor.call("GET newest?topic=t&key=" + URLEncoder.encode(each.getKey(), UTF_8), ""))
          .contains("'offset':" + each.getValue());
    }
  }

  @Test
  void aResetUsesTheOffsetsOfItsPreview() throws Exception {
    visitor.call("POST create-topic?settings=yes&topic=t&partitions=2", "retention.ms = 1d\n");
    assertThat(visitor.call("GET settings?topic=t", ""))
        .contains("'retention.ms','value':'86400000'");
    visitor.call("POST send?topic=t", "{'value':0,'partition':1}");
    String preview = visitor.call("GET seek-preview?group=g&topic=t&partition=1&to=end", "");
    assertThat(preview).isEqualTo("{'topic':'t','partition':1,'now':-1,'then':1}\n");
    assertThat(broker.client().admin().groups().offsets("g")).isEmpty();

    visitor.call("POST send?topic=t", "{'value':1,'partition':1}");
    visitor.call("POST seek?group=g&previewed=yes", preview.strip());

    assertThat(broker.client().admin().groups().offsets("g"))
        .isEqualTo(Map.of(new TopicPartition("t", 1), 1L));
  }

  @Test
  void anExportForProduceKeepsTheBytesThatAFormatShows() throws Exception {
    visitor.call("POST create-topic?topic=t", "");
    visitor.call("POST send?topic=t", "{'key':{'base64':'/////g=='},'value':1}");
    String query = "topic=t&keys=integer&where=key=-2&format=";
    assertThat(visitor.export(query + "csv")).contains("-2'");
    assertThat(visitor.export(query + "jsonl")).contains("'key':{'base64':'/////g=='}");
  }

  @Test
  void aPageCountsWhatAnOpenTransactionHides() throws Exception {
    try (Transactions transactions = broker.client().transactions("app")) {
      Topic<String, String> topic = broker.client().topic("t");
      transactions.run(
          transaction -> {
            transaction.send(topic, "k", "v").join();
            assertThat(visitor.call("POST page?topic=t", ""))
                .contains("'total':0,", "'uncommitted':1}");
          });
    }
  }

  @Test
  void aTopicHasItsOwnSubjectsAndNotThoseOfALongerName() throws Exception {
    for (String subject : List.of("t-key", "t-shop.Order", "t-eu-value", "u-value")) {
      visitor.call("POST add-schema?subject=" + subject, "{'schema':'\\'int\\''}");
    }
    assertThat(visitor.call("GET topic-subjects?topic=t", "").lines())
        .extracting(line -> line.split("'", -1)[3])
        .containsExactly("t-key", "t-shop.Order");
  }

  /// The record at a committed offset may be a transaction's marker, or compacted.
  @Test
  void aPageFromAnOffsetBeginsWithTheNextRecord() throws Exception {
    try (Transactions transactions = broker.client().transactions("app")) {
      Topic<String, String> topic = broker.client().topic("t");
      for (String value : List.of("first", "second")) {
        transactions.run(transaction -> transaction.send(topic, "k", value).join());
      }
    }
    broker.client().topic("t").send("k", "third");
    String page;
    do {
      page = visitor.call("GET page-at?topic=t&partition=0&at=1", "");
    } while (!page.contains("third"));
    assertThat(page).startsWith("{'partition':0,'offset':2,").doesNotContain("first");
  }

  @Test
  void noFileHasAnAddressFromTheRoot() throws Exception {
    try (Stream<Path> files = Files.list(Path.of("src/main/resources/io/millrace/console"))) {
      for (Path file : files.toList()) {
        assertThat(Files.readString(file))
            .as("%s", file)
            .doesNotContainPattern("(href=|src=|from |url\\(|fetch\\(|'href', )['\"`]?/");
      }
    }
  }
}
