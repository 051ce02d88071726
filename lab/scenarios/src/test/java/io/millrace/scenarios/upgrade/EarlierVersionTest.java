package io.millrace.scenarios.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.TransactionClient;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.nodes.FreePorts;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeProducersRequest;
import io.millrace.protocol.message.DescribeProducersResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.millrace.protocol.message.OffsetFetchResponse;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.storage.directory.DataFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Data directories written by earlier versions open without loss. `src/test/resources/earlier` has
/// them, and describes how they were created.
@Timeout(300)
@Tag("slow")
final class EarlierVersionTest {
  private static final Path DIRECTORIES = Path.of("src/test/resources/earlier");
  private static final String PADDING = " " + "x".repeat(40);

  /// When the directories of each format were created; at that time nothing in them has expired.
  private static final Instant FORMAT_1 = Instant.parse("2026-12-18T07:00:00Z");

  private static final Instant FORMAT_2 = Instant.parse("2026-12-26T09:00:00Z");

  private static final Instant FORMAT_3 = Instant.parse("2026-12-27T11:10:00Z");

  private static final String ARCHIVE_OF_FORMAT_3 = "SNkqkbmrNP-tC6UfmbbwKQ";

  private static final byte TOPIC = 2;
  private static final byte BROKER = 4;
  private static final byte GROUP = 32;

  @TempDir Path temporary;

  @ParameterizedTest
  @ValueSource(strings = {"closed", "killed", "closed-quorum", "killed-quorum"})
  void format1OpensWhole(String name) throws Exception {
    Path data = unpack("format-1", name);
    for (int start = 0; start < 2; start++) {
      try (InProcessBroker broker = start(data, FORMAT_1, name, "PLAINTEXT://127.0.0.1:0");
          BrokerClient client = broker.connect()) {
        assertHasCommonContent(client, start, FORMAT_1);
        assertThat(broker.led()).hasSize(10).noneMatch(each -> each.log().damage().isUnresolved());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"closed", "killed", "closed-quorum", "killed-quorum"})
  void format2OpensWhole(String name) throws Exception {
    Path data = unpack("format-2", name);
    if (name.startsWith("killed")) {
      assertThat(data.resolve("journal-0/00000000000000000000.log"))
          .as("a segment with 1 of its 10 batches: the rest is in the journal only")
          .hasSize(75);
    }
    for (int start = 0; start < 2; start++) {
      try (InProcessBroker broker =
              start(
                  data,
                  FORMAT_2,
                  name,
                  "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                  "sasl.enabled.mechanisms",
                  "SCRAM-SHA-512",
                  "authorizer.class.name",
                  "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                  "super.users",
                  "User:ANONYMOUS");
          BrokerClient client = broker.connect()) {
        assertHasCommonContent(client, start, FORMAT_2);
        assertHasJournaledRecords(client);
        assertHasCompactedRecords(client);
        assertHasUser(broker);
        assertThat(broker.led()).hasSize(14).noneMatch(each -> each.log().damage().isUnresolved());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 11, 19, 30, 100, 700})
  void aJournalOfFormat2WithAWrongByteOpensWhole(int position) throws Exception {
    Path data = unpack("format-2", "killed");
    Path journal = data.resolve("millrace-journal-0");
    byte[] bytes = Files.readAllBytes(journal);
    bytes[position] ^= 0x24;
    Files.write(journal, bytes);
    try (InProcessBroker broker = start(data, FORMAT_2, "killed", "PLAINTEXT://127.0.0.1:0");
        BrokerClient client = broker.connect()) {
      assertHasRecords(client);
      assertHasJournaledRecords(client);
      assertThat(data.resolve("millrace-journal-0.quarantined")).hasBinaryContent(bytes);
    }
  }

  @Test
  void format3OpensWholeAndContinuesItsBackup() throws Exception {
    Path data = unpack("format-3", "killed");
    Path store = unpack("format-3", "backup");
    assertThat(data.resolve("journal-0/00000000000000000000.log"))
        .as("a segment with 1 of its 10 batches: the rest is in the journal only")
        .hasSize(70);
    assertThat(data.resolve("tiered-0/00000000000000000000.log")).doesNotExist();
    try (Format3Sample node = startFormat3(data, store, 0)) {
      node.assertHasWhatIsBackedUp();
      assertThat(node.read("journal")).isEqualTo(Format3Sample.values("j", 10));
      node.assertDeletedTopicComesBack();
      node.write("tiered", "50");
      assertThat(node.awaitBackup()).isEqualTo(ARCHIVE_OF_FORMAT_3);
    }
    assertThat(data.resolve("millrace-format")).hasContent(String.valueOf(DataFormat.CURRENT));
    try (Format3Sample node = startFormat3(temporary.resolve("new"), temporary.resolve("own"), 1)) {
      assertThat(node.restore("file:" + store)).isEqualTo(ARCHIVE_OF_FORMAT_3);
      node.assertHasWhatIsBackedUp();
      assertThat(node.read("journal")).isEqualTo(Format3Sample.values("j", 10));
      assertThat(node.read("tiered")).isEqualTo(Format3Sample.values("", 51));
      assertThat(node.read("deleted")).isEqualTo(Format3Sample.values("d", 2));
    }
    try (Format3Sample node = startFormat3(data, store, 2)) {
      assertThat(node.read("tiered")).isEqualTo(Format3Sample.values("", 51));
      node.assertQueueGoesOn();
    }
  }

  @Test
  void aBackupOfFormat3IsRestored() throws Exception {
    Path store = unpack("format-3", "backup");
    try (Format3Sample node = startFormat3(temporary.resolve("new"), temporary.resolve("own"), 0)) {
      assertThat(node.restore("file:" + store)).isEqualTo(ARCHIVE_OF_FORMAT_3);
      node.assertHasWhatIsBackedUp();
      assertThat(node.read("journal")).containsExactly("j0");
    }
  }

  /// Its journal has neither head nor summaries, so any log may have had records in a lost frame.
  @Test
  void aZeroedBlockInAJournalOfFormat3IsNotItsEnd() throws Exception {
    Path data = unpack("format-3", "killed");
    for (String name : List.of("millrace-journal-0", "millrace-journal-1")) {
      byte[] bytes = Files.readAllBytes(data.resolve(name));
      int record = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("\4j5");
      if (record >= 0) {
        Arrays.fill(bytes, record / 4096 * 4096, (record / 4096 + 1) * 4096, (byte) 0);
        Files.write(data.resolve(name), bytes);
      }
    }
    try (Format3Sample node = startFormat3(data, unpack("format-3", "backup"), 0)) {
      node.write("journal", "new");
      assertThat(node.read("journal"))
          .containsExactly("j0", "j1", "j2", "j3", "j4", "j6", "j7", "j8", "j9", "new");
      node.assertHasWhatIsBackedUp();
    }
    assertThat(data.resolve("journal-0/lost-offsets")).hasContent("5 6");
  }

  /// @param start the number of earlier starts, after which the clock must not go back
  private static Format3Sample startFormat3(Path data, Path store, int start) throws Exception {
    return new Format3Sample(
        start(
            data,
            FORMAT_3.plus(Duration.ofMinutes(5L * start)),
            "",
            "PLAINTEXT://127.0.0.1:0",
            "http.listeners",
            "http://127.0.0.1:0",
            "remote.storage.url",
            "file:" + store,
            "backup.interval.ms",
            "1000",
            "offsets.topic.num.partitions",
            "2",
            "share.coordinator.state.topic.num.partitions",
            "2"));
  }

  private static InProcessBroker start(
      Path data, Instant then, String name, String listeners, String... more) throws Exception {
    List<String> settings = new ArrayList<>(List.of(more));
    settings.addAll(name.endsWith("-quorum") ? quorum(listeners) : List.of("listeners", listeners));
    return InProcessBroker.start(
        data, clock -> new ClockOfThen(clock, then), settings.toArray(String[]::new));
  }

  private static void assertHasCommonContent(BrokerClient client, int start, Instant then)
      throws IOException {
    assertHasRecords(client);
    assertHasTransactions(client, start);
    assertHasGroups(client);
    assertHasSettings(client);
    assertKnowsProducer(client, then);
  }

  private static void assertHasJournaledRecords(BrokerClient client) throws IOException {
    for (int partition = 0; partition < 3; partition++) {
      int first = partition;
      assertThat(client.readAll("journal", partition))
          .containsExactlyElementsOf(
              IntStream.range(0, 10).mapToObj(i -> "value " + (3 * i + first)).toList());
    }
  }

  private static void assertHasCompactedRecords(BrokerClient client) throws IOException {
    List<String> expected = new ArrayList<>();
    IntStream.range(50, 60).forEach(i -> expected.add("value " + i));
    expected.add("z".repeat(900));
    assertThat(client.readAll("compacted", 0)).isEqualTo(expected);
  }

  /// The password, the ACL and the quota of `alice`.
  private static void assertHasUser(InProcessBroker broker) throws Exception {
    Map<String, Object> alice =
        Map.of(
            "bootstrap.servers",
            broker.endpoints().get(1).toString(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "SCRAM-SHA-512",
            "sasl.jaas.config",
            ScramLoginModule.class.getName()
                + " required username=alice password=\"alice-secret\";");
    try (Admin admin = Admin.create(alice)) {
      assertThat(admin.listTopics().names().get()).containsExactly("trimmed");
    }
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", broker.endpoints().getFirst().toString()))) {
      assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
          .isEqualTo(
              Map.of(
                  new ClientQuotaEntity(Map.of("user", "alice")),
                  Map.of("producer_byte_rate", 123456.0)));
    }
  }

  private Path unpack(String format, String name) throws IOException {
    Path archive = DIRECTORIES.resolve(format).resolve(name + ".zip");
    Path target = temporary.resolve(name);
    try (ZipInputStream files = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = files.getNextEntry(); entry != null; entry = files.getNextEntry()) {
        Path path = target.resolve(entry.getName());
        Files.createDirectories(entry.isDirectory() ? path : path.getParent());
        if (!entry.isDirectory()) {
          Files.copy(files, path);
        }
      }
    }
    return target;
  }

  private static void assertHasRecords(BrokerClient client) throws IOException {
    for (int partition = 0; partition < 2; partition++) {
      int first = partition;
      assertThat(client.readAll("segments", partition))
          .containsExactlyElementsOf(
              IntStream.range(0, 50).mapToObj(i -> "value " + (2 * i + first) + PADDING).toList());
      assertThat(client.offset("segments", partition, 1_700_000_000_060L)).isEqualTo(30);
    }
    assertThat(client.readAll("codecs", 0))
        .containsExactlyElementsOf(
            IntStream.range(0, 50).mapToObj(i -> "value " + i + " " + "y".repeat(30)).toList());
    assertThat(client.readAll("trimmed", 0)).containsExactly("v4", "v5", "v6", "v7", "v8", "v9");
    assertThat(client.offset("trimmed", 0, -2)).isEqualTo(4);
    assertThat(client.offset("empty", 0, -1)).isZero();
  }

  private static void assertHasTransactions(BrokerClient client, int start) throws IOException {
    Set<Long> aborted = new TreeSet<>();
    List<String> values = new ArrayList<>();
    for (long next = 0; next < 32; ) {
      FetchResponse.PartitionData data =
          BrokerClient.onlyPartition(
              client.fetch(
                  BrokerClient.FETCH_BY_NAME,
                  Requests.fetch(
                          Requests.topic("transactions", Uuid.ZERO, Requests.partition(0, next)))
                      .isolationLevel((byte) 1)
                      .build()));
      Objects.requireNonNull(data.abortedTransactions())
          .forEach(transaction -> aborted.add(transaction.firstOffset()));
      values.addAll(Batches.values(data.records()));
      next = Batches.offsets(data.records()).getLast() + 1;
    }
    assertThat(aborted).containsExactly(4L, 12L, 20L, 28L);
    assertThat(values).hasSize(32).contains("t0-0", "t7-2");
    // The coordinator knows who wrote them, and fences it.
    assertThat(new TransactionClient(client, "tx").init().epoch()).isEqualTo((short) (9 + start));
  }

  private static void assertHasGroups(BrokerClient client) throws IOException {
    assertThat(offsets(client, "group"))
        .isEqualTo(Map.of("segments-0", "12 twelve", "segments-1", "34 "));
    assertThat(offsets(client, "tx-group")).isEqualTo(Map.of("segments-0", "17 in a transaction"));
    assertThat(offsets(client, "reader")).isEqualTo(Map.of("transactions-0", "32 "));
  }

  private static Map<String, String> offsets(BrokerClient client, String group) throws IOException {
    OffsetFetchRequest request =
        OffsetFetchRequest.builder()
            .groups(List.of(OffsetFetchRequestGroup.builder().groupId(group).topics(null).build()))
            .requireStable(true)
            .build();
    OffsetFetchResponse.OffsetFetchResponseGroup answer;
    do {
      answer =
          client
              .call(OffsetFetchResponse.class, ApiKey.OFFSET_FETCH, 9, request)
              .groups()
              .getFirst();
    } while (BrokerClient.error(answer.errorCode()) == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    BrokerClient.check(answer.errorCode());
    Map<String, String> offsets = new TreeMap<>();
    for (OffsetFetchResponse.OffsetFetchResponseTopics topic : answer.topics()) {
      for (OffsetFetchResponse.OffsetFetchResponsePartitions partition : topic.partitions()) {
        offsets.put(
            topic.name() + "-" + partition.partitionIndex(),
            partition.committedOffset() + " " + partition.metadata());
      }
    }
    return offsets;
  }

  private static void assertHasSettings(BrokerClient client) throws IOException {
    assertThat(setting(client, BROKER, "", "log.retention.ms")).isEqualTo("777000000");
    assertThat(setting(client, TOPIC, "codecs", "max.message.bytes")).isEqualTo("123456");
    assertThat(setting(client, GROUP, "group", "consumer.session.timeout.ms")).isEqualTo("46000");
  }

  private static @Nullable String setting(
      BrokerClient client, byte type, String resource, String name) throws IOException {
    DescribeConfigsResponse.DescribeConfigsResult result =
        client
            .call(
                DescribeConfigsResponse.class,
                ApiKey.DESCRIBE_CONFIGS,
                4,
                DescribeConfigsRequest.builder()
                    .resources(
                        List.of(
                            DescribeConfigsResource.builder()
                                .resourceType(type)
                                .resourceName(resource)
                                .configurationKeys(List.of(name))
                                .build()))
                    .build())
            .results()
            .getFirst();
    BrokerClient.check(result.errorCode());
    return result.configs().getFirst().value();
  }

  /// The last producer's last batch is recognized as a duplicate when it is resent.
  private static void assertKnowsProducer(BrokerClient client, Instant then) throws IOException {
    DescribeProducersResponse.ProducerState producer =
        client
            .call(
                DescribeProducersResponse.class,
                ApiKey.DESCRIBE_PRODUCERS,
                0,
                DescribeProducersRequest.builder()
                    .topics(
                        List.of(
                            DescribeProducersRequest.TopicRequest.builder()
                                .name("segments")
                                .partitionIndexes(List.of(0))
                                .build()))
                    .build())
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .activeProducers()
            .getFirst();
    assertThat(producer.lastSequence()).isEqualTo(49);
    // The broker rejects a record that is an hour ahead of its clock, which is set to the past.
    ByteBuffer again =
        new RecordBatchBuilder()
            .producer(producer.producerId(), (short) producer.producerEpoch(), 49)
            .append(then.toEpochMilli(), null, new byte[1])
            .build();
    ProduceResponse.PartitionProduceResponse answer = client.produce("segments", 0, again);
    BrokerClient.check(answer.errorCode());
    assertThat(answer.baseOffset()).isEqualTo(49);
    assertThat(client.logEndOffset("segments", 0)).isEqualTo(50);
  }

  /// The settings of a node that is a quorum of its own.
  static List<String> quorum(String listeners) {
    int port = FreePorts.next();
    return List.of(
        "process.roles",
        "broker,controller",
        "node.id",
        "1",
        "listeners",
        listeners + ",CONTROLLER://127.0.0.1:" + port,
        "controller.listener.names",
        "CONTROLLER",
        "controller.quorum.voters",
        "1@127.0.0.1:" + port);
  }

  /// A clock that starts when the directories were created.
  private static final class ClockOfThen implements Clock {
    private final Clock clock;
    private final Instant then;
    private final long begin;

    ClockOfThen(Clock clock, Instant then) {
      this.then = then;
      this.clock = clock;
      this.begin = clock.nanos();
    }

    @Override
    public long wallMs() {
      return then.plusNanos(clock.nanos() - begin).toEpochMilli();
    }

    @Override
    public long nanos() {
      return clock.nanos();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      clock.sleep(duration);
    }

    @Override
    public boolean await(Lock lock, Condition condition, Deadline deadline)
        throws InterruptedException {
      return clock.await(lock, condition, deadline);
    }
  }
}
