package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.log.ImageReader;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionChangeRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.TopicAliasRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.storage.directory.KafkaDirectory;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `millrace export` on directories that the test writes. `interop` starts Kafka on an export.
final class ExportCommandTest {
  private static final int NODE = 3;
  private static final int EPOCH = 10_002;
  private static final Uuid ID = new Uuid(1, 2);
  private static final TopicPartition FRUIT = new TopicPartition("fruit", 0);
  private static final String SEGMENT = "fruit-0/00000000000000000000.log";

  private final Host host =
      new JdkHost(
          (task, failure) -> {
            throw new AssertionError(task, failure);
          });

  @TempDir private Path folder;
  private Path data;
  private Path controller;
  private Path target;

  /// A broker with offsets 1 and 2 of a partition, and a controller.
  @BeforeEach
  void fill() throws Exception {
    data = folder.resolve("data");
    controller = folder.resolve("controller");
    target = folder.resolve("kafka");
    open(controller, 100).close();
    try (LogDirectory directory = open(data, NODE)) {
      PartitionLog log = directory.openLog(FRUIT, ID, LogConfig.DEFAULTS);
      for (int i = 0; i < 3; i++) {
        append(log);
      }
      log.advanceLogStartOffset(1);
      addMetadata(
          TopicRecord.builder().name("fruit").topicId(ID).build(),
          PartitionRecord.builder()
              .topicId(ID)
              .partitionId(0)
              .replicas(List.of(NODE, 4))
              .isr(List.of(NODE, 4))
              .directories(List.of(directory.directoryId(), new Uuid(4, 4)))
              .leader(4)
              .leaderEpoch(EPOCH - 1)
              .build());
    }
  }

  private static void append(PartitionLog log) throws IOException {
    log.append(
        new RecordBatchBuilder().append(System.currentTimeMillis(), null, new byte[40]).build(),
        EPOCH,
        AppendOrigin.CLIENT);
  }

  private LogDirectory open(Path path, int node) throws IOException {
    return LogDirectory.open(host, path, LogDirectoryOptions.of(node, Optional.of("cluster-1")));
  }

  private void addMetadata(MetadataRecord... records) throws Exception {
    try (var log = new LocalMetadataLog(100, host, controller, Long.MAX_VALUE)) {
      ImageReader reader = new ImageReader();
      log.follow(reader);
      log.append(reader.image().epoch() + 1, List.of(records));
    }
  }

  private ClusterImage exportedImage() throws IOException {
    try (var log = new LocalMetadataLog(NODE, host, target, Long.MAX_VALUE)) {
      ImageReader reader = new ImageReader();
      log.follow(reader);
      return reader.image();
    }
  }

  private String run(int exitCode, Object... fromAndOptions) {
    List<String> arguments =
        new ArrayList<>(List.of("export", "--to", target.toString(), "--from"));
    Stream.of(fromAndOptions).map(Object::toString).forEach(arguments::add);
    StringWriter out = new StringWriter();
    CommandLine command =
        Millrace.commandLine(arguments).setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
    assertThat(command.execute(arguments.toArray(String[]::new)))
        .as(out::toString)
        .isEqualTo(exitCode);
    return out.toString();
  }

  private String refusal(Object... fromAndOptions) {
    String output = run(1, fromAndOptions);
    assertThat(target).doesNotExist();
    return output;
  }

  @Test
  void keepsRecordsStartOffsetsAndEpochs() throws Exception {
    target = folder.resolve("back\\slash");
    assertThat(run(0, data, controller, data))
        .containsPattern("fruit +1 .* 3\n")
        .contains("kafka-server-start.sh");
    assertThat(target.resolve(SEGMENT)).hasSameBinaryContentAs(data.resolve(SEGMENT));
    assertThat(target.resolve("log-start-offset-checkpoint")).hasContent("0\n1\nfruit 0 1");
    var partition = exportedImage().partition(FRUIT).orElseThrow();
    assertThat(partition.replicas()).containsExactly(NODE);
    assertThat(partition.leaderEpoch()).isEqualTo(EPOCH);
    Properties properties = new Properties();
    properties.load(new StringReader(Files.readString(target.resolve("server.properties"))));
    assertThat(properties)
        .containsEntry("log.dirs", target.toString())
        .containsEntry("node.id", "3");
    assertThat(KafkaDirectory.isKafkas(host.disk(), target)).isTrue();
    assertThat(run(1, data, controller)).contains("is not an empty directory");
  }

  @Test
  @Timeout(60)
  void includesRecordsThatAreOnlyInTheJournal() throws Exception {
    Path crashed = folder.resolve("crashed");
    byte[] before = Files.readAllBytes(data.resolve(SEGMENT));
    var options =
        LogDirectoryOptions.of(NODE, Optional.empty()).withCheckpointInterval(Duration.ofDays(1));
    try (LogDirectory directory = LogDirectory.open(host, data, options)) {
      PartitionLog log = directory.openLog(FRUIT, ID, LogConfig.DEFAULTS);
      CountDownLatch flushed = new CountDownLatch(1);
      log.setListener(_ -> flushed.countDown());
      append(log);
      flushed.await();
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.filter(each -> !each.toString().endsWith(".tmp")).toList()) {
          Files.copy(file, crashed.resolve(data.relativize(file)));
        }
      }
    }
    Files.write(crashed.resolve(SEGMENT), before);
    assertThat(run(0, crashed, controller)).containsPattern("fruit +1 .* 4\n");
    assertThat(target.resolve(SEGMENT)).hasSameBinaryContentAs(data.resolve(SEGMENT));
    assertThat(crashed.resolve(SEGMENT)).hasBinaryContent(before);
  }

  @Test
  void warnsOfTheFirstIdOfARenamedTopic() throws Exception {
    addMetadata(TopicAliasRecord.builder().topicId(ID).alias(new Uuid(1, 3)).build());
    assertThat(run(0, data, controller))
        .contains("Topic 'fruit' was undeleted under this name")
        .doesNotContain("TopicAliasRecord");
    assertThat(exportedImage().topics().aliases().isEmpty()).isTrue();
  }

  @Test
  void listsSettingsThatAreLeftOutWithoutSecrets() throws Exception {
    ConfigResource fruit = ConfigResource.topic("fruit");
    addMetadata(
        fruit.toRecord("retention.ms", "5"),
        fruit.toRecord("durability", "replicated"),
        fruit.toRecord("remote.storage.enable", "true"),
        fruit.toRecord("max.decompressed.message.bytes", "9000"),
        ConfigResource.ALL_BROKERS.toRecord("log.retention.ms", "7"),
        ConfigResource.broker(4).toRecord("log.retention.ms", "8"),
        ConfigResource.broker(NODE).toRecord("listener.name.a.ssl.key.password", "hidden"));
    assertThat(run(0, data, controller, "--kafka-version", "3.9"))
        .contains(
            "durability=replicated",
            "remote.storage.enable=true",
            "bytes=9000",
            "log.retention.ms=8",
            "ssl.key.password")
        .doesNotContain("hidden");
    ClusterImage image = exportedImage();
    assertThat(image.settings().byResource()).containsOnlyKeys(fruit, ConfigResource.ALL_BROKERS);
    assertThat(image.config(fruit)).containsOnlyKeys("retention.ms");
  }

  private void tier(long start, long end) throws Exception {
    addMetadata(
        PartitionArchiveRecord.builder()
            .topicId(ID)
            .partitionId(0)
            .mode(PartitionArchive.TIERED)
            .startOffset(start)
            .extents(List.of(Extent.builder().baseOffset(0).endOffset(end).build()))
            .build());
  }

  @Test
  void leavesOutRecordsOfTheStoreOnlyOnRequest() throws Exception {
    tier(0, 2);
    assertThat(refusal(data, controller)).contains("offsets 0 to 0 of fruit-0", "--local-only");
    assertThat(run(0, data, controller, "--local-only")).contains("offsets 0 to 0 of fruit-0");
  }

  @Test
  void continuesAfterAStoreThatIsAhead() throws Exception {
    tier(1, 9);
    assertThat(run(0, data, controller, "--local-only")).contains("offsets 1 to 8 of fruit-0");
    assertThat(target.resolve("fruit-0/00000000000000000009.log")).isEmptyFile();
  }

  @Test
  void takesTheStartOfATieredPartitionFromTheCatalog() throws Exception {
    tier(2, 3);
    run(0, data, controller);
    assertThat(target.resolve("log-start-offset-checkpoint")).hasContent("0\n1\nfruit 0 2");
  }

  @Test
  void refusesAReplicaThatIsNotInSync() throws Exception {
    addMetadata(PartitionChangeRecord.builder().topicId(ID).partitionId(0).isr(List.of(4)).build());
    assertThat(refusal(data, controller)).contains("no in-sync replica", "fruit-0");
  }

  @Test
  void refusesDamage() throws Exception {
    byte[] bytes = Files.readAllBytes(data.resolve(SEGMENT));
    bytes[200]++;
    Files.write(data.resolve(SEGMENT), bytes);
    assertThat(refusal(data, controller)).contains("fruit-0 is damaged");
  }

  @Test
  void refusesWrongDirectories() throws Exception {
    assertThat(refusal(data)).contains("metadata.log.dir");
    Path second = folder.resolve("second");
    try (LogDirectory running = open(second, NODE)) {
      running.openLog(FRUIT, ID, LogConfig.DEFAULTS);
      assertThat(refusal(second, controller)).contains("a broker is running");
    }
    assertThat(refusal(second, controller)).contains("name every directory");
    open(folder.resolve("other"), 4).close();
    assertThat(refusal(data, controller, folder.resolve("other"))).contains("belongs to node 4");
    target = Files.createSymbolicLink(folder.resolve("link"), data).resolve("a/b");
    assertThat(refusal(data, controller)).contains("must stay unchanged");
  }
}
