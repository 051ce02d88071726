package io.millrace.queue;

import static io.millrace.protocol.RedriveOutcome.GONE;
import static io.millrace.protocol.RedriveOutcome.REDRIVEN;
import static io.millrace.protocol.RedriveOutcome.UNFINISHED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.MetricsPage;
import io.millrace.broker.fixture.samples.ShareSamples;
import io.millrace.client.Client;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RedriveOutcome;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeQueueResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The APIs of share groups with ACLs, quotas and limits. Members on PLAINTEXT are ANONYMOUS, and
/// may do everything that no ACL denies.
@Timeout(300)
final class ShareGroupWireTest extends QueueOnTheWire {
  @Test
  void theStatusAndTheMetricsSayWhatRecordsWaitFor() throws Exception {
    set("share.order", "key");
    append(List.of("a", "hot", "hot", "hot", "a"), -1);
    append(List.of("later"), System.currentTimeMillis() + 3_600_000);
    assertThat(fetch()).containsExactly("0-1x1");
    var queue = queue();
    assertThat(List.of(queue.acquired(), queue.waitingForKey(), queue.scheduled(), queue.unread()))
        .containsExactly(2L, 3L, 1L, 0L);
    var blocker = requireNonNull(queue.blocker());
    assertThat(blocker.key()).isEqualTo(UTF_8.encode("hot"));
    assertThat(List.of(blocker.offset(), blocker.state(), blocker.recordsBehind()))
        .containsExactly(1L, "acquired", 2L);
    assertThat(blocker.memberId()).isEqualTo(ShareSamples.MEMBER);

    assertThat(acknowledge(0, 0, ACCEPT)).isEqualTo(ErrorCode.NONE);
    MetricsPage page = MetricsPage.of(broker);
    String labels = "{group=\"g\",topic=\"t\",partition=\"0\"";
    assertThat(page.value("millrace_queue_lag" + labels + "}")).isEqualTo(5);
    assertThat(page.value("millrace_queue_records" + labels + ",state=\"waiting_for_key\"}"))
        .isEqualTo(2);
    assertThat(page.value("millrace_queue_events_total{event=\"accepted\"}")).isEqualTo(1);

    trim(6);
    assertThat(queue().expired()).as("all but the held one").isEqualTo(4);
  }

  @Test
  void anAclAppliesToAnOpenSessionAndHidesKeys() throws Exception {
    append(List.of("secret"), -1);
    assertThat(fetch()).containsExactly("0-0x1");
    ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL);
    admin
        .createAcls(
            List.of(
                new AclBinding(
                    topic,
                    new AccessControlEntry(
                        "User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
        .all()
        .get();

    String denied = "rrorCode=" + ErrorCode.TOPIC_AUTHORIZATION_FAILED.code() + ",";
    assertThat(send(samples.fetch(epoch++).topics(List.of())).toString()).contains(denied);
    assertThat(acknowledge(0, 0, ACCEPT)).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    for (ApiKey api :
        List.of(
            ApiKey.REDRIVE_RECORDS,
            ApiKey.ALTER_SHARE_GROUP_OFFSETS,
            ApiKey.DELETE_SHARE_GROUP_OFFSETS)) {
      assertThat(client.call(ApiMessage.class, api, 0, samples.request(api)).toString())
          .as("%s", api)
          .contains(denied);
    }
    assertThat(requireNonNull(queue().blocker()).key()).isNull();
    assertThat(queue().acquired()).isEqualTo(1);
  }

  @Test
  void aRedrivenRecordComesBackUnderItsOffsetAndBeforeLaterOnesOfItsKey() throws Exception {
    set("share.order", "key");
    set("errors.deadletterqueue.topic.name", "dlq.t");
    append(List.of("a", "b", "c"), -1);
    assertThat(fetch()).containsExactly("0-2x1");
    assertThat(acknowledge(0, 1, REJECT)).isEqualTo(ErrorCode.NONE);
    await(() -> queue().startOffset() == 2);
    assertThat(client.logEndOffset("dlq.t", 0)).isEqualTo(2);
    trim(1);
    append(List.of("b"), -1);

    List<RedriveOutcome> expected = List.of(GONE, REDRIVEN, UNFINISHED, UNFINISHED, GONE);
    assertThat(redrive(true, 0L, 1L, 1L, 2L, 99L)).isEqualTo(expected);
    assertThat(queue().startOffset()).isEqualTo(2);
    assertThat(redrive(false, 0L, 1L, 1L, 2L, 99L)).isEqualTo(expected);
    assertThat(redrive(false, 1L)).containsExactly(UNFINISHED);
    assertThat(fetch()).containsExactly("1-1x1");
    assertThat(client.logEndOffset("t", 0)).as("other groups see nothing").isEqualTo(4);
  }

  @Test
  @Tag("slow")
  void aCompactedTopicGetsNoDeadLetters() throws Exception {
    var settings =
        Map.of("cleanup.policy", "compact", "errors.deadletterqueue.group.enable", "true");
    admin.createTopics(List.of(new NewTopic("dlq.t", 1, (short) 1).configs(settings))).all().get();
    set("errors.deadletterqueue.topic.name", "dlq.t");
    append(List.of("a"), -1);
    assertThat(fetch()).containsExactly("0-0x1");
    assertThat(acknowledge(0, 0, REJECT)).isEqualTo(ErrorCode.NONE);
    await(() -> queue().problem() != null || queue().startOffset() > 0);
    assertThat(queue().problem()).contains("dlq.t is compacted");
  }

  @Test
  void fetchesSweepOverAPartitionWithScheduledRecords() throws Exception {
    append(List.of("later"), System.currentTimeMillis() + 3_600_000);
    append(List.of("a"), -1);
    append(List.of("b"), -1);
    assertThat(fetch()).containsExactly("1-2x1");
    assertThat(acknowledge(1, 2, RELEASE)).isEqualTo(ErrorCode.NONE);
    assertThat(acquired(send(samples.fetch(epoch++).maxRecords(1)))).containsExactly("1-1x2");
    assertThat(acknowledge(1, 1, RELEASE)).isEqualTo(ErrorCode.NONE);
    assertThat(acquired(send(samples.fetch(epoch++).maxRecords(1)))).containsExactly("2-2x2");
    assertThat(fetch()).containsExactly("1-1x3");
  }

  @Test
  void aNewSessionSeesOffsetsThatWereSetWhileAnOldOneLingered() throws Exception {
    append(List.of("a", "b", "c"), -1);
    assertThat(fetch()).containsExactly("0-2x1");
    assertThat(acknowledge(0, 2, ACCEPT)).isEqualTo(ErrorCode.NONE);
    admin.deleteShareGroups(List.of("g")).all().get();
    admin.alterShareGroupOffsets("g", Map.of(new TopicPartition("t", 0), 1L)).all().get();
    assertThat(acquired(send(samples.fetch(0).memberId("new").maxWaitMs(60_000))))
        .containsExactly("1-2x1");
  }

  @Test
  void aStartOffsetBeyondTheLogSkipsNoLaterRecords() throws Exception {
    append(List.of("a"), -1);
    admin.alterShareGroupOffsets("g", Map.of(new TopicPartition("t", 0), 50L)).all().get();
    assertThat(acquired(send(samples.fetch(epoch++)))).isEmpty();
    await(() -> queue().loaded());
    append(List.of("b"), -1);
    assertThat(fetch()).containsExactly("1-1x1");
  }

  @Test
  @Tag("slow")
  void aFetchWaitsForItsMinimumSize() throws Exception {
    append(List.of("a"), -1);
    client
        .wire()
        .send(ApiKey.SHARE_FETCH, 2, samples.fetch(0).minBytes(1_000).maxWaitMs(60_000).build());
    try (BrokerClient other = broker.connect()) {
      await(
          () ->
              other
                  .call(
                      DescribeQueueResponse.class,
                      ApiKey.DESCRIBE_QUEUE,
                      0,
                      samples.request(ApiKey.DESCRIBE_QUEUE))
                  .partitions()
                  .getFirst()
                  .loaded());
      other.append("t", 0, Batches.sized(1_000));
    }
    assertThat(acquired(client.wire().receive(ShareFetchResponse.class, ApiKey.SHARE_FETCH, 2)))
        .containsExactly("0-1x1");
  }

  @Test
  void aFetchOfNoBytesGetsNothingAndRangesEndAtTheBatchSize() throws Exception {
    for (int i = 0; i < 3; i++) {
      append(List.of("a", "b"), -1);
    }
    assertThat(acquired(send(samples.fetch(epoch++).maxBytes(0).maxWaitMs(60_000)))).isEmpty();
    assertThat(acquired(send(samples.fetch(epoch++).batchSize(3).maxWaitMs(60_000))))
        .containsExactly("0-3x1", "4-5x1");
  }

  @Test
  void aLastDeliveryIsAloneInItsResponse() throws Exception {
    set("share.delivery.count.limit", 3);
    ShareSamples other = new ShareSamples("g", "u", client.create("u"));
    admin.alterShareGroupOffsets("g", Map.of(new TopicPartition("u", 0), 0L)).all().get();
    client.append("u", 0, Batches.sized(100));
    assertThat(acquired(send(other.fetch(epoch++).maxWaitMs(60_000)))).containsExactly("0-0x1");
    append(List.of("a", "b", "c"), -1);
    for (String expected : List.of("0-2x1", "0-2x2")) {
      assertThat(fetch()).containsExactly(expected);
      assertThat(acknowledge(0, 2, RELEASE)).isEqualTo(ErrorCode.NONE);
    }

    // The partitions come first in turn.
    List<List<String>> responses = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      client.append("u", 0, Batches.sized(100));
      responses.add(fetch());
    }
    assertThat(responses).contains(List.of("0-0x3")).allMatch(ranges -> ranges.size() == 1);
  }

  @Test
  void sessionsAreLimitedInNumberAndSize() throws Exception {
    assertThat(acquired(send(samples.fetch(0).memberId("one")))).isEmpty();
    var partitions =
        IntStream.range(0, 10_000)
            .mapToObj(
                index -> ShareFetchRequest.FetchPartition.builder().partitionIndex(index).build())
            .toList();
    var huge =
        send(
            samples
                .fetch(0)
                .memberId("two")
                .topics(
                    List.of(
                        new ShareFetchRequest.FetchTopic(samples.id(), partitions, List.of()))));
    assertThat(BrokerClient.error(huge.errorCode()))
        .isEqualTo(ErrorCode.SHARE_SESSION_LIMIT_REACHED);
    assertThat(huge.errorMessage()).contains("share.state.max.bytes is 1048576");
    assertThat(acquired(send(samples.fetch(0).memberId("two")))).isEmpty();
    var third = send(samples.fetch(0).memberId("three"));
    assertThat(BrokerClient.error(third.errorCode()))
        .isEqualTo(ErrorCode.SHARE_SESSION_LIMIT_REACHED);
    assertThat(third.errorMessage()).contains("group.share.max.share.sessions");
  }

  @Test
  void aWindowStopsGrowingWhenMemoryIsShortAndGoesOnAfterwards() throws Exception {
    set("share.order", "key");
    for (int i = 0; i < 10; i++) {
      append(IntStream.range(0, 1_000).mapToObj(index -> "key" + index % 2).toList(), -1);
    }
    assertThat(fetch()).containsExactly("0-1x1");
    assertThat(queue().fullLimit()).isEqualTo("share.state.max.bytes");
    assertThat(queue().unread()).isBetween(1_000L, 9_000L);
    assertThat(acknowledge(0, 1, ACCEPT)).isEqualTo(ErrorCode.NONE);
    assertThat(fetch()).containsExactly("2-3x1");

    set("share.order", "none");
    await(() -> !queue().loaded());
    assertThat(fetch()).containsExactly("2-999x1");
  }

  @Test
  void theConsumerQuotaThrottlesShareFetches() throws Exception {
    var quota =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of("client-id", "test")),
            List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 1_000.0)));
    client.append("t", 0, Batches.sized(100_000));
    admin.alterClientQuotas(List.of(quota)).all().get();
    ShareFetchResponse response = send(samples.fetch(0).maxWaitMs(60_000));
    assertThat(acquired(response)).containsExactly("0-0x1");
    assertThat(response.throttleTimeMs()).isPositive();
  }

  @Test
  @Tag("slow")
  void theStateTopicIsPruned() throws Exception {
    append(Collections.nCopies(20, "a"), -1);
    assertThat(fetch()).containsExactly("0-19x1");
    for (int offset = 1; offset < 20; offset++) {
      assertThat(acknowledge(offset, offset, ACCEPT)).isEqualTo(ErrorCode.NONE);
    }
    var log = broker.partition("__share_group_state", 0).log();
    // The repeated state, and a few updates that are not worth another round.
    await(() -> log.logEndOffset() - log.logStartOffset() <= 6);
    try (Client own = Client.connect(broker.endpoint().toString())) {
      own.admin().topics().purge("t");
    }
    await(
        () ->
            MetricsPage.of(broker).value("millrace_coordinator_state_bytes{coordinator=\"share\"}")
                == 0);
  }

  @Test
  void aResponseEndsWhereTheMemoryDoes() throws Exception {
    for (int i = 0; i < 10; i++) {
      client.append("t", 0, Batches.sized(300_000));
    }
    assertThat(acquired(send(samples.fetch(0).maxBytes(8 << 20).maxWaitMs(60_000))))
        .containsExactly("0-3x1");
  }
}
