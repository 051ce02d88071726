package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.Consumption;
import io.millrace.client.Reading;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Format;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Order;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// `kafka-console-consumer`
final class ConsoleConsumerTool {
  private static final String FLAGS =
      "bootstrap-server= topic= include|whitelist= group= from-beginning partition= offset= max-messages= timeout-ms= isolation-level= command-config|consumer.config= command-property|consumer-property= formatter-property|property= formatter-config= formatter= key-deserializer= value-deserializer=";
  private static final Duration POLL = Duration.ofMillis(50);

  private final Invocation call;
  private final Flags flags;
  private final RecordFormatter formatter;
  private final long maxRecords;
  private final int timeoutMs;
  private final ReentrantLock printing = new ReentrantLock();
  private final AtomicLong printed = new AtomicLong();
  private final AtomicBoolean isReported = new AtomicBoolean();
  private volatile Deadline idle = Deadline.NEVER;
  private volatile boolean isDone;

  private ConsoleConsumerTool(Invocation call, Flags flags) {
    this.call = call;
    this.flags = flags;
    formatter =
        new RecordFormatter(new ToolProperties(flags, "formatter-config", "formatter-property"));
    int max = flags.number("max-messages", -1);
    maxRecords = max < 0 ? Long.MAX_VALUE : max;
    timeoutMs = flags.number("timeout-ms", -1);
    isDone = maxRecords == 0;
  }

  static int run(Invocation call) throws IOException {
    Flags flags = new Flags(call.args(), FLAGS);
    check(flags);
    var tool = new ConsoleConsumerTool(call, flags);
    var properties = new ToolProperties(flags, "command-config", "command-property");
    String group = flags.get("group", properties.take("group.id", "").strip());
    boolean commits = properties.isSet("enable.auto.commit", !group.isEmpty());
    boolean isFromStart =
        properties.choice("auto.offset.reset", "latest", "earliest", "latest").equals("earliest")
            || flags.has("from-beginning");
    boolean createsTopics = properties.isSet("allow.auto.create.topics", true);
    var _ =
        properties.choice(
            "exclude.internal.topics", "true", "true", String.valueOf(flags.has("include")));
    String isolation =
        flags
            .get("isolation-level", properties.take("isolation.level", "read_uncommitted"))
            .strip();
    if (!isolation.matches("read_(un)?committed")) {
      throw new IllegalArgumentException(
          "the isolation level must be read_committed or read_uncommitted, not '"
              + isolation
              + "'");
    }
    Target target = Target.of(call, flags, properties);
    if (createsTopics && flags.has("topic")) {
      autoCreate(target, flags.required("topic"));
    }
    try (Client client =
        target.client(usual -> usual.committedOnly(isolation.equals("read_committed")))) {
      tool.restartTimeout();
      if (flags.has("partition")) {
        tool.readPartition(client);
      } else {
        tool.join(
            client,
            group.isEmpty() ? "console-consumer-" + UUID.randomUUID() : group,
            isFromStart,
            commits);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while consuming", e);
    }
    if (!tool.isDone) {
      // As in Kafka, this is no failure: scripts use the timeout to read a whole topic.
      call.say("no record arrived within " + tool.timeoutMs + " ms");
    }
    tool.report();
    return ClientCommand.OK;
  }

  private static void check(Flags flags) {
    var _ = flags.oneOf("topic", "include");
    flags.forbid("partition", "include", "group");
    flags.forbid("offset", "from-beginning");
    if (flags.has("offset")) {
      var _ = flags.required("partition");
    }
    for (String name : List.of("formatter", "key-deserializer", "value-deserializer")) {
      if (!flags
          .get(name, "")
          .matches("(.*\\.(DefaultMessageFormatter|serialization\\.StringDeserializer))?")) {
        throw Flags.unsupported("--" + name + " " + flags.required(name));
      }
    }
  }

  /// Lets the broker create a missing topic, as Kafka's consumer does and our client's does not.
  private static void autoCreate(Target target, String name) {
    var topic = MetadataRequest.MetadataRequestTopic.builder().name(name).build();
    var request =
        MetadataRequest.builder().topics(List.of(topic)).allowAutoTopicCreation(true).build();
    try (Cluster cluster = target.cluster(Target.PATIENCE)) {
      var _ =
          cluster.atAny(
              "looking up topic '" + name + "'",
              VersionedRequest.of(ApiKey.METADATA, ApiKey.METADATA.highestStableVersion(), request),
              MetadataResponse.class,
              Cluster::wholeError);
    }
  }

  private void readPartition(Client client) {
    Reading<byte[], byte[]> reading =
        topic(client).read().partitions(List.of(flags.number("partition", 0)));
    String offset = flags.get("offset", flags.has("from-beginning") ? "earliest" : "latest");
    if (offset.equalsIgnoreCase("latest")) {
      reading = reading.fromEnd();
    } else if (!offset.equalsIgnoreCase("earliest")) {
      reading = reading.from(Flags.number("--offset", offset, 0, Long.MAX_VALUE));
    }
    try (Records<byte[], byte[]> records = reading.follow()) {
      while (isWanted()) {
        StoredRecord<byte[], byte[]> record = records.next(POLL);
        if (record != null) {
          print(client, record);
        }
      }
    }
  }

  private void join(Client client, String group, boolean isFromStart, boolean commits)
      throws InterruptedException {
    Consumption<byte[], byte[]> all =
        flags.has("include")
            ? client.consumeMatching(group, flags.topics("include"), Format.bytes(), Format.bytes())
            : topic(client).consume(group);
    Consumption<byte[], byte[]> consumption =
        (isFromStart ? all : all.fromEnd()).order(Order.PARTITION);
    Subscription subscription =
        commits
            ? consumption.start(record -> print(client, record))
            : consumption.startManual((record, _) -> print(client, record));
    // Ctrl-C must commit and leave the group.
    Thread hook =
        new Thread(
            () -> {
              subscription.close();
              report();
            },
            "leave the group");
    Runtime.getRuntime().addShutdownHook(hook);
    try (subscription) {
      while (isWanted() && subscription.failure() == null) {
        Thread.sleep(POLL);
      }
    }
    Runtime.getRuntime().removeShutdownHook(hook);
    ClientException failure = subscription.failure();
    if (failure != null) {
      throw failure;
    }
  }

  private Topic<byte[], byte[]> topic(Client client) {
    return client.topic(flags.required("topic"), Format.bytes(), Format.bytes());
  }

  /// Throws for a record that is not printed, so that its offset is not committed.
  private void print(Client client, StoredRecord<byte[], byte[]> record) {
    printing.lock();
    try {
      if (isDone) {
        throw new IllegalStateException("enough records were printed");
      }
      formatter.print(client, record, call.out());
      if (call.out().checkError()) {
        isDone = true;
        if (!flags.has("partition")) {
          throw new IllegalStateException("standard output is closed");
        }
      } else {
        isDone = printed.incrementAndGet() >= maxRecords;
        restartTimeout();
      }
    } finally {
      printing.unlock();
    }
  }

  private boolean isWanted() {
    // A slow reader of the output does not count as a lack of records.
    return !isDone && (printing.isLocked() || !idle.hasPassed(System.nanoTime()));
  }

  private void restartTimeout() {
    if (timeoutMs >= 0) {
      idle = Deadline.after(System.nanoTime(), Duration.ofMillis(timeoutMs));
    }
  }

  private void report() {
    if (!isReported.getAndSet(true)) {
      call.err().println("Processed a total of " + printed + " messages");
    }
  }
}
