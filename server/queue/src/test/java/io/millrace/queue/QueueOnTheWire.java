package io.millrace.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.samples.ShareSamples;
import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.RedriveOutcome;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeQueueResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RedriveRecordsResponse;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A broker with topic `t`, and one member of share group `g` that speaks the protocol itself.
abstract class QueueOnTheWire {
  static final int ACCEPT = 1;
  static final int RELEASE = 2;
  static final int REJECT = 3;

  @TempDir Path directory;
  InProcessBroker broker;
  Admin admin;
  BrokerClient client;
  ShareSamples samples;
  int epoch;

  @BeforeEach
  void start() throws Exception {
    startBroker();
    samples = new ShareSamples("g", "t", client.create("t"));
    // The group stays empty, so that its offsets can be changed.
    admin.alterShareGroupOffsets("g", Map.of(new TopicPartition("t", 0), 0L)).all().get();
  }

  private void startBroker() throws Exception {
    broker =
        InProcessBroker.startWith(
            directory,
            """
            listeners=PLAINTEXT://127.0.0.1:0
            http.listeners=http://127.0.0.1:0
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            allow.everyone.if.no.acl.found=true
            offsets.topic.num.partitions=1
            share.coordinator.state.topic.num.partitions=1
            share.coordinator.state.topic.prune.interval.ms=50
            log.initial.task.delay.ms=0
            log.retention.check.interval.ms=50
            log.cleaner.backoff.ms=50
            log.cleaner.dedupe.buffer.size=65536
            share.state.max.bytes=1048576
            deleted.topic.retention.ms=0
            group.share.max.share.sessions=2
            errors.deadletterqueue.auto.create.topics.enable=true
            """);
    admin = Admin.create(Map.of("bootstrap.servers", broker.endpoint().toString()));
    client = broker.connect();
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    admin.close();
    broker.close();
  }

  /// Stops the broker in order while the member is connected, and starts it again.
  void restart() throws Exception {
    broker.close();
    client.close();
    admin.close();
    startBroker();
    epoch = 0;
  }

  void trim(long offset) throws Exception {
    admin
        .deleteRecords(Map.of(new TopicPartition("t", 0), RecordsToDelete.beforeOffset(offset)))
        .all()
        .get();
  }

  void set(String name, Object value) throws Exception {
    var change =
        new AlterConfigOp(new ConfigEntry(name, value.toString()), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, "g"), List.of(change)))
        .all()
        .get();
  }

  /// Writes a batch with a record for each key, and optionally with a delivery time.
  void append(List<String> keys, long dueMs) throws IOException {
    RecordBatchBuilder batch = new RecordBatchBuilder();
    List<RecordHeader> headers =
        dueMs < 0
            ? List.of()
            : List.of(
                new RecordHeader(QueueHeaders.DELIVER_AT, UTF_8.encode(Long.toString(dueMs))));
    keys.forEach(
        key ->
            batch.append(
                System.currentTimeMillis(), UTF_8.encode(key), ByteBuffer.allocate(50), headers));
    client.append("t", 0, batch.build());
  }

  ShareFetchResponse send(ShareFetchRequest.Builder request) throws IOException {
    return client.call(ShareFetchResponse.class, ApiKey.SHARE_FETCH, 2, request.build());
  }

  static List<String> acquired(ShareFetchResponse response) {
    BrokerClient.check(response.errorCode());
    return response.responses().stream()
        .flatMap(topic -> topic.partitions().stream())
        .flatMap(partition -> partition.acquiredRecords().stream())
        .map(range -> range.firstOffset() + "-" + range.lastOffset() + "x" + range.deliveryCount())
        .toList();
  }

  List<String> fetch() throws IOException {
    return acquired(send(samples.fetch(epoch++).maxWaitMs(60_000)));
  }

  ErrorCode acknowledge(long first, long last, int type) throws IOException {
    var response =
        client.call(
            ShareAcknowledgeResponse.class,
            ApiKey.SHARE_ACKNOWLEDGE,
            2,
            samples.acknowledge(epoch++, first, last, type));
    return BrokerClient.error(response.responses().getFirst().partitions().getFirst().errorCode());
  }

  DescribeQueueResponse.DescribedQueue queue() throws IOException {
    return client
        .call(
            DescribeQueueResponse.class,
            ApiKey.DESCRIBE_QUEUE,
            0,
            samples.request(ApiKey.DESCRIBE_QUEUE))
        .partitions()
        .getFirst();
  }

  List<RedriveOutcome> redrive(boolean isDryRun, Long... offsets) throws IOException {
    var response =
        client.call(
            RedriveRecordsResponse.class,
            ApiKey.REDRIVE_RECORDS,
            0,
            samples.redrive(isDryRun, offsets));
    BrokerClient.check(response.errorCode());
    return response.outcomes().stream().map(RedriveOutcome::forCode).toList();
  }

  static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(5);
    }
  }
}
