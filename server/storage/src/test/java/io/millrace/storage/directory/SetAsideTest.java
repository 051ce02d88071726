package io.millrace.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The data that a log directory keeps instead of deleting: strays, and records that followers
/// truncate.
final class SetAsideTest {
  private static final LogConfig SMALL_SEGMENTS =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(300).build();

  @TempDir Path path;

  private void makeStray(TopicPartition partition) throws IOException {
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = directory.openLog(partition, Fixture.TOPIC_ID, Fixture.CONFIG);
      Fixture.append(log, Fixture.batch(10, 10, 0));
      log.advanceLogStartOffset(4);
    }
    try (LogDirectory directory = Fixture.open(path)) {
      directory.setAsideStrays(_ -> false);
    }
    assertThat(path.resolve(partition.toString())).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 249})
  void aStrayComesBackWithItsTopicAndWithoutItsDeletedRecords(int nameLength) throws IOException {
    TopicPartition partition = new TopicPartition("t".repeat(nameLength), 3);
    makeStray(partition);
    for (int start = 0; start < 2; start++) {
      try (LogDirectory directory = Fixture.open(path)) {
        PartitionLog log = directory.openLog(partition, Fixture.TOPIC_ID, Fixture.CONFIG);
        assertThat(List.of(log.logStartOffset(), log.logEndOffset())).containsExactly(4L, 10L);
      }
    }
  }

  @Test
  void aStrayStaysAsideForAnotherTopicOfItsNameAndReplacesThatOneLater() throws IOException {
    makeStray(Fixture.PARTITION);
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog other = directory.openLog(Fixture.PARTITION, new Uuid(5, 5), Fixture.CONFIG);
      assertThat(other.logEndOffset()).isZero();
      Fixture.append(other, Fixture.batch(1, 10, 0));
    }
    try (LogDirectory directory = Fixture.open(path)) {
      assertThat(Fixture.openLog(directory, Fixture.CONFIG).logEndOffset()).isEqualTo(10);
    }
  }

  /// Earlier versions left this state: they created an empty log beside the stray.
  @Test
  void aStrayReplacesALogThatNeverHadARecord() throws IOException {
    makeStray(Fixture.PARTITION);
    Path empty = Files.createDirectory(path.resolve(Fixture.PARTITION.toString()));
    PartitionMetadata.write(Fixture.host().disk(), empty, Fixture.TOPIC_ID);
    Files.createFile(empty.resolve(LogNames.file(0, LogNames.LOG)));
    try (LogDirectory directory = Fixture.open(path)) {
      assertThat(Fixture.openLog(directory, Fixture.CONFIG).logEndOffset()).isEqualTo(10);
    }
  }

  @Test
  void theSegmentsAfterAnOffsetOutliveATruncation() throws IOException {
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, SMALL_SEGMENTS);
      for (int i = 0; i < 10; i++) {
        Fixture.append(log, Fixture.batch(2, 20, i));
      }
      long second = log.view().segments().get(1).baseOffset();
      List<Fixture.Stored> later = Fixture.readAll(log, second, 1000);
      assertThat(log.reshaping().keepFromIfRoom(20)).isEmpty();
      Path kept = log.reshaping().keepFromIfRoom(second - 2).orElseThrow();
      log.truncateTo(second - 2);
      List<Fixture.Stored> found = new ArrayList<>();
      for (String name : Fixture.host().disk().list(kept)) {
        found.addAll(Fixture.batches(ByteBuffer.wrap(Files.readAllBytes(kept.resolve(name)))));
      }
      assertThat(found).isNotEmpty().isEqualTo(later);
    }
  }

  @Test
  void keptRecordsAreTheBytesThatAreCutAndGoWithTheirRetention() throws IOException {
    LogConfig config = ConfigBuilder.from(SMALL_SEGMENTS).retentionMs(60_000).build();
    Path kept;
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, config);
      for (int i = 0; i < 10; i++) {
        Fixture.append(log, Fixture.batch(2, 20, i));
      }
      List<Fixture.Stored> cut = Fixture.readAll(log, 6, 1000);
      assertThat(log.keepAside(20)).isEmpty();
      kept = log.keepAside(6).orElseThrow();
      log.truncateTo(6);

      assertThat(kept).hasFileName("00000000000000000006.log");
      assertThat(Fixture.batches(ByteBuffer.wrap(Files.readAllBytes(kept))))
          .hasSize(7)
          .isEqualTo(cut);
    }
    try (LogDirectory directory = Fixture.open(path)) {
      LogHome home = Fixture.openLog(directory, config).home();
      long nowMs = home.host().clock().wallMs();
      home.truncated()
          .expire(
              nowMs - 3_600_000,
              each -> directory.log(each).map(PartitionLog::config),
              home.deletions());
      assertThat(directory.truncatedRecords()).containsExactly(kept.getParent());
      home.truncated()
          .expire(
              nowMs + 61_000,
              each -> directory.log(each).map(PartitionLog::config),
              home.deletions());
    }
    assertThat(kept.getParent()).doesNotExist();
  }
}
