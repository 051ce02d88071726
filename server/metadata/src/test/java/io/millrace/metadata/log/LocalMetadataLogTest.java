package io.millrace.metadata.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.controller.Clusters;
import io.millrace.metadata.controller.SeededEntropy;
import io.millrace.metadata.controller.TestController;
import io.millrace.metadata.record.MetadataRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.ControlRecordUtils;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalMetadataLogTest {
  private static final Host HOST =
      new JdkHost(
          (task, failure) -> {
            throw new AssertionError(task, failure);
          });

  @TempDir Path directory;

  /// Builds an image from what the log delivers.
  private static final class Reader implements MetadataLog.Follower {
    ClusterImage image = ClusterImage.EMPTY;
    int epoch = -1;

    @Override
    public void onSnapshot(long offset, int snapshotEpoch, List<MetadataRecord> records) {
      image = ClusterImage.of(offset, snapshotEpoch, records);
    }

    @Override
    public void onCommitted(long baseOffset, int committedEpoch, List<MetadataRecord> records) {
      assertThat(baseOffset).isEqualTo(image.offset() + 1);
      for (int i = 0; i < records.size(); i++) {
        image = image.apply(baseOffset + i, committedEpoch, records.get(i));
      }
    }

    @Override
    public void onLeading(int newEpoch) {
      epoch = newEpoch;
    }

    @Override
    public void onNotLeading() {}

    @Override
    public MetadataLog.Snapshot snapshot() {
      return new MetadataLog.Snapshot(image.offset(), image.epoch(), image.toRecords());
    }
  }

  private LocalMetadataLog log(long bytesBetweenSnapshots) {
    return new LocalMetadataLog(1, HOST, directory, bytesBetweenSnapshots);
  }

  private Path logDirectory() {
    return directory.resolve("__cluster_metadata-0");
  }

  private List<Path> files(String suffix) throws IOException {
    try (Stream<Path> all = Files.list(logDirectory())) {
      return all.filter(each -> each.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private ClusterImage read() throws IOException {
    Reader reader = new Reader();
    try (LocalMetadataLog log = log(1 << 20)) {
      log.follow(reader);
    }
    return reader.image;
  }

  /// Writes a batch per topic; returns the image after each, the empty one first.
  private List<ClusterImage> write(int topics, long bytesBetweenSnapshots) throws Exception {
    return write(topics, 2, bytesBetweenSnapshots);
  }

  private List<ClusterImage> write(int topics, int partitions, long bytesBetweenSnapshots)
      throws Exception {
    List<ClusterImage> images = new ArrayList<>();
    Reader reader = new Reader();
    try (LocalMetadataLog log = log(bytesBetweenSnapshots)) {
      log.follow(reader);
      images.add(reader.image);
      TestController controller = new TestController(Clusters.DEFAULTS);
      SeededEntropy entropy = new SeededEntropy(reader.epoch);
      if (reader.image.brokers().isEmpty()) {
        log.append(reader.epoch, Clusters.started(reader.image, entropy, 1));
        images.add(reader.image);
      }
      for (int i = 0; i < topics; i++) {
        String name = "e" + reader.epoch + "-" + i;
        log.append(
            reader.epoch,
            controller
                .decide(reader.image, Clusters.create(Clusters.topic(name, partitions, 1)), entropy)
                .records());
        images.add(reader.image);
      }
    }
    return images;
  }

  @Test
  void whatWasAppendedIsThereAfterARestartInANewEpoch() throws Exception {
    ClusterImage last = write(3, 1 << 20).getLast();
    assertThat(read()).isEqualTo(last);
    Reader reader = new Reader();
    try (LocalMetadataLog log = log(1 << 20)) {
      log.follow(reader);
      assertThat(reader.epoch).isEqualTo(2);
      assertThatThrownBy(() -> log.append(1, last.toRecords()))
          .isInstanceOf(MetadataLog.NotLeaderException.class);
    }
  }

  @Test
  void snapshotsReplaceTheLogBeforeThem() throws Exception {
    ClusterImage last = write(40, 1_000).getLast();
    assertThat(files(".checkpoint")).hasSize(1);
    assertThat(files(".log")).hasSize(1);
    assertThat(Files.size(files(".log").getFirst())).isLessThan(1_000);
    assertThat(read()).isEqualTo(last);
    ClusterImage more = write(40, 1_000).getLast();
    assertThat(read()).isEqualTo(more);
    assertThat(more.topics().names()).hasSize(80);
  }

  /// Case B: a crash may leave any part of the last append, and zeros for any sectors of it.
  @Test
  @Tag("slow")
  void anAppendThatWasCutShortIsCutOff() throws Exception {
    List<ClusterImage> images = write(3, 12, 1 << 20);
    ClusterImage before = images.get(images.size() - 2);
    Path file = files(".log").getFirst();
    byte[] whole = Files.readAllBytes(file);
    int lastBatch = lastBatchPosition(whole);
    Files.delete(logDirectory().resolve("millrace-end")); // it is written after an append
    for (int length = lastBatch; length < whole.length; length++) {
      Files.write(file, Arrays.copyOf(whole, length));
      assertThat(read()).as("%d bytes", length).isEqualTo(before);
      assertThat(Files.size(file)).isEqualTo(lastBatch);
    }
    int sectors = 0;
    for (int from = lastBatch; from < whole.length; from = nextSector(from)) {
      byte[] torn = whole.clone();
      Arrays.fill(torn, from, Math.min(nextSector(from), whole.length), (byte) 0);
      Files.write(file, torn);
      assertThat(read()).as("zeros from byte %d", from).isEqualTo(before);
      sectors++;
    }
    assertThat(sectors).as("sectors of the last batch").isGreaterThan(1);
    Files.write(file, whole);
    assertThat(read()).isEqualTo(images.getLast());
  }

  /// Case C: the same bytes as after a crash are damage if the append had been completed.
  @Test
  void acknowledgedBatchesThatAreCutOffOrZeroedKeepTheNodeFromStarting() throws Exception {
    write(3, 1 << 20);
    Path file = files(".log").getFirst();
    byte[] whole = Files.readAllBytes(file);
    for (int length = 0; length < whole.length - 1; length += 13) {
      byte[] cut = Arrays.copyOf(whole, length);
      for (byte[] left : List.of(cut, Arrays.copyOf(cut, whole.length))) {
        if (!Arrays.equals(left, whole)) {
          Files.write(file, left);
          assertThatThrownBy(this::read).as("%d bytes", length).hasMessageContaining("is damaged");
          assertThat(file).hasBinaryContent(left);
        }
      }
    }
    Files.delete(file);
    assertThatThrownBy(this::read).hasMessageContaining("are missing at its end");
  }

  /// After a loss of power nothing else may show that the last append was completed.
  @Test
  void aWrongLengthOfTheLastBatchIsDamage() throws Exception {
    write(3, 1 << 20);
    Files.delete(logDirectory().resolve("millrace-end"));
    Path file = files(".log").getFirst();
    byte[] bytes = Files.readAllBytes(file);
    bytes[lastBatchPosition(bytes) + 9] ^= 1;
    Files.write(file, bytes);
    assertThatThrownBy(this::read).hasMessageContaining("written whole");
  }

  private static int nextSector(int position) {
    return (position / 512 + 1) * 512;
  }

  private static int lastBatchPosition(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    int at = 0;
    while (at + 12 + buffer.getInt(at + 8) < bytes.length) {
      at += 12 + buffer.getInt(at + 8);
    }
    return at;
  }

  /// Case C.
  @Test
  void damageStopsTheNode() throws Exception {
    write(3, 1 << 20);
    Path file = files(".log").getFirst();
    byte[] whole = Files.readAllBytes(file);
    int lastBatch = lastBatchPosition(whole);
    for (int at = 8; at < whole.length; at += 11) {
      boolean isLastLength = at >= lastBatch && at < lastBatch + 12;
      if (isLeaderEpoch(whole, at) || isLastLength) {
        continue; // Not covered by the checksum, or indistinguishable from an interrupted append.
      }
      byte[] damaged = whole.clone();
      damaged[at] ^= 0x55;
      Files.write(file, damaged);
      assertThatThrownBy(this::read)
          .as("byte %d", at)
          .isInstanceOf(MetadataLogException.class)
          .hasMessageContaining(file.toString())
          .hasMessageContaining("damaged at byte");
      assertThat(Files.readAllBytes(file)).isEqualTo(damaged);
    }
  }

  private static boolean isLeaderEpoch(byte[] bytes, int position) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    int at = 0;
    while (at + 12 + buffer.getInt(at + 8) <= position) {
      at += 12 + buffer.getInt(at + 8);
    }
    return position - at >= 12 && position - at < 16;
  }

  /// Cases D, E and F.
  @Test
  void snapshotsThatAreMissingOrDamagedStopTheNode() throws Exception {
    ClusterImage last = write(40, 1_000).getLast();
    Path snapshot = files(".checkpoint").getFirst();
    byte[] whole = Files.readAllBytes(snapshot);
    Files.write(logDirectory().resolve("00000000000000009999-0000000001.checkpoint.part"), whole);
    assertThat(read()).isEqualTo(last);
    assertThat(files(".part")).isEmpty();

    for (int length : new int[] {0, 50, whole.length / 2, whole.length - 1}) {
      Files.write(snapshot, Arrays.copyOf(whole, length));
      assertThatThrownBy(this::read)
          .isInstanceOf(MetadataLogException.class)
          .hasMessageContaining(snapshot.toString());
    }
    Files.delete(snapshot);
    assertThatThrownBy(this::read)
        .isInstanceOf(MetadataLogException.class)
        .hasMessageContaining("missing");
  }

  @Test
  void aCrashAroundASnapshotLosesNothing() throws Exception {
    ClusterImage before = write(5, 1 << 20).getLast();
    Path oldLog = files(".log").getFirst();
    byte[] old = Files.readAllBytes(oldLog);
    ClusterImage after = write(1, 1).getLast();
    assertThat(files(".checkpoint")).hasSize(1);
    // The old log was not deleted yet.
    Files.write(oldLog, old);
    assertThat(read()).isEqualTo(after);
    assertThat(Files.exists(oldLog)).isFalse();
    // The new log was not created yet.
    Files.delete(logDirectory().resolve("millrace-end"));
    Files.delete(files(".log").getFirst());
    Files.write(oldLog, old);
    assertThat(read()).isEqualTo(before);
    ClusterImage more = write(2, 1 << 20).getLast();
    assertThat(read()).isEqualTo(more);
  }

  /// Uses the classes with which Kafka's dump tool reads the files.
  @Test
  void kafkaReadsLogAndSnapshot() throws Exception {
    ClusterImage last = write(8, 1_000).getLast();
    write(1, 1 << 20);
    List<String> log = readByKafka(files(".log").getFirst());
    assertThat(log).contains("TOPIC_RECORD e2-0", "PARTITION_RECORD");
    List<String> snapshot = readByKafka(files(".checkpoint").getFirst());
    assertThat(snapshot.getFirst()).isEqualTo("SNAPSHOT_HEADER");
    assertThat(snapshot.getLast()).isEqualTo("SNAPSHOT_FOOTER");
    assertThat(snapshot).contains("REGISTER_BROKER_RECORD");
    assertThat(last.topics().names())
        .containsAll(
            snapshot.stream()
                .filter(each -> each.startsWith("TOPIC_RECORD"))
                .map(each -> each.substring("TOPIC_RECORD ".length()))
                .toList());
  }

  /// The kinds of records in a file, and the names of topics.
  private static List<String> readByKafka(Path file) throws IOException {
    List<String> kinds = new ArrayList<>();
    try (FileRecords records = FileRecords.open(file.toFile(), false)) {
      int size = 0;
      for (FileChannelRecordBatch batch : records.batches()) {
        batch.ensureValid();
        size += batch.sizeInBytes();
        for (Record record : batch) {
          kinds.add(batch.isControlBatch() ? controlType(record) : kind(record));
        }
      }
      assertThat(size).isEqualTo((int) Files.size(file));
    }
    return kinds;
  }

  private static String controlType(Record record) {
    ControlRecordType type = ControlRecordType.parse(record.key());
    switch (type) {
      case SNAPSHOT_HEADER -> ControlRecordUtils.deserializeSnapshotHeaderRecord(record);
      case SNAPSHOT_FOOTER -> ControlRecordUtils.deserializeSnapshotFooterRecord(record);
      default -> throw new AssertionError(type);
    }
    return type.toString();
  }

  private static String kind(Record record) {
    ApiMessageAndVersion read =
        MetadataRecordSerde.INSTANCE.read(
            new ByteBufferAccessor(record.value()), record.valueSize());
    String kind = MetadataRecordType.fromId(read.message().apiKey()).toString();
    return read.message() instanceof TopicRecord topic ? kind + " " + topic.name() : kind;
  }
}
