package io.millrace.storage.directory;

import static io.millrace.storage.Fixture.PARTITION;
import static io.millrace.storage.Fixture.append;
import static io.millrace.storage.Fixture.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.host.ForwardingDisk;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.directory.LogDirectories.Home;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.health.LogDirectoryException;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Several directories of one node: which one holds a replica, and what keeps working when one is
/// offline.
final class LogDirectoriesTest {
  private static final Uuid GONE = new Uuid(6, 6);

  @TempDir Path root;
  private Path first;
  private Path second;
  private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private final Host host = new JdkHost((_, failure) -> failures.add(failure));

  @BeforeEach
  void name() {
    first = root.resolve("first");
    second = root.resolve("second");
  }

  private LogDirectories open() throws IOException {
    return LogDirectories.open(host, first, List.of(first, second), Fixture.OPTIONS);
  }

  /// A plain file in the way: no directory can be created there.
  private void blockSecond() throws IOException {
    Files.move(second, root.resolve("elsewhere"));
    Files.createFile(second);
  }

  private void unblockSecond() throws IOException {
    Files.delete(second);
    Files.move(root.resolve("elsewhere"), second);
  }

  private static PartitionLog openLog(LogDirectory directory) throws IOException {
    return Fixture.openLog(directory, Fixture.CONFIG);
  }

  @Test
  void aReplicaIsCreatedAgainWhereThereIsRoom() throws IOException {
    FaultyDisk disk = new FaultyDisk(host.disk());
    disk.hasRoomFor = path -> !path.equals(second);
    Host withFullSecond = Fixture.withDisk(host, disk);
    try (LogDirectories directories =
        LogDirectories.open(withFullSecond, first, List.of(first, second), Fixture.OPTIONS)) {
      LogDirectory home = directories.opened().getFirst();
      home.openLog(new TopicPartition("other", 0), Uuid.ZERO, Fixture.CONFIG);
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, LogDirectories.LOST))
          .isEqualTo(new Home.Elsewhere(home.directoryId()));
    }
  }

  @Test
  void aDiskThatFailsLookUpsKeepsNoReplicaFromAnother() throws IOException {
    Disk disk =
        new ForwardingDisk(host.disk()) {
          @Override
          public boolean exists(Path path) throws IOException {
            if (path.equals(second.resolve(PARTITION.toString()))) {
              throw new IOException("Input/output error");
            }
            return super.exists(path);
          }
        };
    try (LogDirectories directories =
        LogDirectories.open(
            Fixture.withDisk(host, disk), first, List.of(first, second), Fixture.OPTIONS)) {
      LogDirectory healthy = directories.opened().getFirst();
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, healthy.directoryId()))
          .isEqualTo(new Home.Here(healthy));
      assertThat(directories.onlineIds()).containsExactly(healthy.directoryId());
    }
  }

  @Test
  void aFailedForceWhileALogOpensFailsItsDirectory() throws IOException {
    FaultyDisk disk = new FaultyDisk(host.disk());
    try (LogDirectories directories =
        LogDirectories.open(
            Fixture.withDisk(host, disk), first, List.of(first, second), Fixture.OPTIONS)) {
      LogDirectory directory = directories.opened().getLast();
      Files.createDirectory(second.resolve(PARTITION.toString()));
      disk.failsForce = true;
      assertThatThrownBy(() -> openLog(directory)).hasMessageContaining("Input/output error");
      disk.failsForce = false;
      assertThat(directories.onlineIds()).doesNotContain(directory.directoryId());
    }
  }

  @Test
  void aDirectoryFailsIfItsDiskIsUnmounted() throws Exception {
    try (LogDirectories directories = open()) {
      LogDirectory unmounted = directories.opened().getLast();
      Files.delete(second.resolve(MetaProperties.FILE));
      while (!unmounted.isFailed()) {
        Thread.sleep(10);
      }
      assertThatThrownBy(() -> openLog(unmounted)).hasStackTraceContaining("unmounted");
    }
  }

  @Test
  void allBelongToOneNodeOfOneCluster() throws IOException {
    Uuid secondId;
    try (LogDirectories directories = open()) {
      assertThat(directories.metadata().path()).isEqualTo(first);
      assertThat(directories.opened())
          .extracting(LogDirectory::clusterId)
          .containsExactly("cluster", "cluster");
      assertThat(directories.onlineIds()).hasSize(2).isSorted();
      secondId = directories.opened().getLast().directoryId();
    }
    LogDirectoryOptions foreign = LogDirectoryOptions.of(7, Optional.of("other"));
    Path third = root.resolve("third");
    assertThatThrownBy(() -> LogDirectories.open(host, third, List.of(third, second), foreign))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("belongs to cluster cluster");
    try (LogDirectories directories = open()) {
      assertThat(directories.onlineIds()).contains(secondId);
    }
  }

  @Test
  void aReplicaIsWhereTheMetadataSay() throws IOException {
    try (LogDirectories directories = open()) {
      LogDirectory a = directories.opened().getFirst();
      LogDirectory b = directories.opened().getLast();
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, b.directoryId()))
          .isEqualTo(new Home.Here(b));
      openLog(a);
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, b.directoryId()))
          .as("it was moved by hand")
          .isEqualTo(new Home.Elsewhere(a.directoryId()));
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, GONE))
          .as("it was moved by hand, and the other directory given up")
          .isEqualTo(new Home.Elsewhere(a.directoryId()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"clean", "crash", "failure"})
  void aLogFromADiskThatWasGivenUpIsWholeOnlyAfterACleanStop(String end) throws IOException {
    Path checkpoint = first.resolve(DirectoryCheckpoint.FILE);
    byte[] whileRunning;
    try (LogDirectories directories = open()) {
      LogDirectory staying = directories.opened().getFirst();
      append(
          staying.openLog(new TopicPartition("other", 0), GONE, Fixture.CONFIG), batch(1, 10, 1));
      staying.checkpoint();
      whileRunning = Files.readAllBytes(checkpoint);
      LogDirectory leaving = directories.opened().getLast();
      append(openLog(leaving), batch(1, 10, 1));
      if (end.equals("failure")) {
        leaving.home().failure().happen(new IOException("EIO"));
      }
    }
    if (end.equals("crash")) {
      Files.write(checkpoint, whileRunning);
    }
    Files.move(second.resolve(PARTITION.toString()), first.resolve(PARTITION.toString()));

    try (LogDirectories directories =
        LogDirectories.open(host, first, List.of(first), Fixture.OPTIONS)) {
      LogDirectory staying = directories.opened().getFirst();
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, GONE))
          .isEqualTo(new Home.Elsewhere(staying.directoryId()));
      assertThat(openLog(staying).damage().isUnresolved()).isEqualTo(!end.equals("clean"));
    }
  }

  @Test
  void ofTwoLogsTheOneCountsThatTheMetadataName() throws IOException {
    try (LogDirectories directories = open()) {
      append(openLog(directories.opened().getFirst()), batch(1, 10, 1));
      append(openLog(directories.opened().getLast()), batch(2, 10, 1));
    }
    try (LogDirectories directories = open()) {
      LogDirectory b = directories.opened().getLast();
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, b.directoryId()))
          .isEqualTo(new Home.Here(b));
      assertThat(openLog(b).logEndOffset()).isEqualTo(2);
      directories.setAsideStrays(_ -> true);
      assertThat(first.resolve(PARTITION.toString())).doesNotExist();
      assertThat(first)
          .isDirectoryContaining(path -> path.getFileName().toString().endsWith("-stray"));
      assertThat(second.resolve(PARTITION.toString())).exists();
    }
  }

  @Test
  void nothingIsMadeAnewWhileADirectoryIsOffline() throws IOException {
    Uuid a;
    Uuid b;
    try (LogDirectories directories = open()) {
      a = directories.opened().getFirst().directoryId();
      b = directories.opened().getLast().directoryId();
    }
    blockSecond();
    try (LogDirectories directories = open()) {
      assertThat(directories.onlineIds()).containsExactly(a);
      assertThat(directories.unopened()).containsExactly(second);
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, b)).isEqualTo(new Home.Offline());
      openLog(directories.metadata());
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, b))
          .as("an old log")
          .isEqualTo(new Home.Offline());
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, a))
          .isEqualTo(new Home.Here(directories.metadata()));
      directories.addDeletion(PARTITION);
      directories.runJobs();
    }
    unblockSecond();
    try (LogDirectories directories = open()) {
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, b))
          .isEqualTo(new Home.Here(directories.opened().getLast()));
    }
  }

  @Test
  void aReplicaThatMovesAwayLeavesItsUncommittedRecordsUntilItsTopicIsDeleted() throws IOException {
    try (LogDirectories directories = open()) {
      LogDirectory directory = directories.metadata();
      PartitionLog log = openLog(directory);
      Fixture.append(log, Fixture.batch(2, 20, 0));
      Fixture.append(log, Fixture.batch(2, 20, 1));
      log.setHighWatermark(() -> 2);

      directories.addDeparture(PARTITION, true);
      directories.runJobs();

      assertThat(directory.log(PARTITION)).isEmpty();
      assertThat(directory.truncatedRecords().getFirst().resolve("00000000000000000002.log"))
          .isNotEmptyFile();
      directories.removeTruncatedRecords(PARTITION.topic(), _ -> true);
      assertThat(directory.truncatedRecords()).isEmpty();
    }
  }

  @Test
  void aLongUncommittedEndIsKeptWithoutACopy() throws IOException {
    try (LogDirectories directories = open()) {
      PartitionLog log = openLog(directories.metadata());
      for (int i = 0; i < 12; i++) {
        Fixture.append(log, Fixture.batch(2, 50_000, i));
      }
      log.setHighWatermark(() -> 2);
      long bytes = log.view().segments().first().sizeInBytes();

      directories.addDeparture(PARTITION, true);
      directories.runJobs();

      Path kept = directories.metadata().truncatedRecords().getFirst();
      assertThat(kept.resolve("00000000000000000000.log")).hasSize(bytes);
    }
  }

  @Test
  void whatADiskTookWithItIsMadeAnewWhereTheFewestAre() throws IOException {
    try (LogDirectories directories = open()) {
      Uuid a = directories.opened().getFirst().directoryId();
      Uuid b = directories.opened().getLast().directoryId();
      openLog(directories.metadata());
      for (int i = 0; i < 2; i++) {
        assertThat(directories.homeOf(new TopicPartition("lost", 0), Uuid.ZERO, GONE))
            .isEqualTo(new Home.Elsewhere(b));
      }
      assertThat(directories.homeOf(new TopicPartition("lost", 1), Uuid.ZERO, GONE))
          .isEqualTo(new Home.Elsewhere(a));
    }
  }

  @Test
  void theNodeGoesOnWithoutOneDirectoryButNotWithoutThatOfTheMetadata() throws Exception {
    try (LogDirectories directories = open()) {
      LogDirectory a = directories.metadata();
      LogDirectory b = directories.opened().getLast();
      LinkedBlockingQueue<String> told = new LinkedBlockingQueue<>();
      directories.onFailure(() -> told.add("failed"));
      b.home().failure().happen(new IOException("bad sector"));
      told.take();
      assertThat(directories.onlineIds()).containsExactly(a.directoryId());
      assertThat(directories.failedIds()).containsExactly(b.directoryId());
      assertThat(directories.homeOf(PARTITION, Uuid.ZERO, b.directoryId()))
          .isEqualTo(new Home.Offline());
      assertThat(failures).isEmpty();
      a.home().failure().happen(new IOException("bad sector"));
      assertThat(failures.take())
          .isInstanceOf(LogDirectoryFailedException.class)
          .hasMessageContaining(first.toString());
    }
  }

  @Test
  void theShutdownWasCleanIfItWasOfAll() throws IOException {
    try (LogDirectories directories = open()) {
      directories.closeUnder(5);
    }
    try (LogDirectories directories = open()) {
      assertThat(directories.cleanShutdownEpoch()).isEqualTo(5);
      directories.closeUnder(6);
      directories.opened().getLast().home().failure().happen(new IOException("bad sector"));
    }
    try (LogDirectories directories = open()) {
      assertThat(directories.cleanShutdownEpoch()).isEqualTo(-1);
    }
  }

  @Test
  void twoDirectoriesWithOneIdAreRefused() throws IOException {
    open().close();
    Files.write(
        second.resolve("meta.properties"), Files.readAllBytes(first.resolve("meta.properties")));
    assertThatThrownBy(this::open).hasMessageContaining("have the same directory.id");
  }

  @Test
  void anIncompleteMoveByHandIsALoss() throws IOException {
    String name = PARTITION.toString();
    for (int i = 0; i < 2; i++) {
      try (LogDirectories directories = open()) {
        Fixture.append(openLog(directories.opened().getFirst()), Fixture.batch(5, 10, 0));
      }
      if (i == 0) {
        Fixture.copy(first.resolve(name), root.resolve("copy"));
      }
    }
    Files.move(first.resolve(name), root.resolve("removed"));
    Files.move(root.resolve("copy"), second.resolve(name));
    try (LogDirectories directories = open()) {
      PartitionLog log = openLog(directories.opened().getLast());
      assertThat(log.damage().isUnresolved()).isTrue();
      assertThat(log.damage().lostOffsets()).containsExactly(new OffsetRange(5, 10));
    }
  }
}
