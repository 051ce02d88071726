package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.simulator.Simulation;
import io.millrace.storage.file.Durability;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/// Three brokers with replicas of the same partitions, under every kind of fault: crashes that lose
/// unflushed data, elections, lost messages, late metadata. Records that were committed, or visible
/// below a high watermark, are remembered and must never change.
final class ReplicatedCluster {
  private static final int BROKERS = 3;
  private static final int PARTITIONS = 2;

  /// Where a batch has its checksum, which covers its records but not its offset.
  private static final int CRC_POSITION = 17;

  final Durability durability;

  /// Whether `min.insync.replicas` has always been 1.
  private boolean isOneEnough;

  /// Whether replicas that catch up are limited to [#throttledRate] bytes a second.
  final boolean isThrottled;

  final long throttledRate;
  final SimulatedController controller;
  private final Simulation simulation;
  private final SplittableRandom random;
  private final String context;
  private final List<SimulatedBroker> brokers = new ArrayList<>();
  private final TreeSet<String> cuts = new TreeSet<>();
  private final List<TopicPartition> names = new ArrayList<>();

  /// Checksums of committed batches by base offset.
  private final List<TreeMap<Long, Integer>> truth = new ArrayList<>();

  /// The offset below which each partition's records were confirmed as deleted.
  private final long[] deletedTo = new long[PARTITIONS];

  private boolean isCalm;
  private long nextId;
  int committedCount;

  ReplicatedCluster(long seed) {
    random = new SplittableRandom(seed);
    simulation = new Simulation(seed).limitSteps(50_000_000);
    durability = random.nextBoolean() ? Durability.FSYNC : Durability.REPLICATED;
    int minInsyncReplicas = random.nextInt(1, 3);
    isOneEnough = minInsyncReplicas == 1;
    isThrottled = random.nextInt(4) == 0;
    throttledRate = random.nextLong(2_000, 200_000);
    controller = new SimulatedController(minInsyncReplicas);
    context = "seed %d, %s, min %d".formatted(seed, durability, minInsyncReplicas);
    for (int i = 0; i < BROKERS; i++) {
      brokers.add(new SimulatedBroker(i, simulation.host("broker" + i), this));
    }
    for (int i = 0; i < PARTITIONS; i++) {
      names.add(new TopicPartition(SimulatedLogs.TOPIC, i));
      truth.add(new TreeMap<>());
      controller.create(names.get(i), List.of(i, (i + 1) % BROKERS, (i + 2) % BROKERS));
    }
  }

  SimulatedBroker broker(int id) {
    return brokers.get(id);
  }

  boolean isCut(int a, int b) {
    return cuts.contains(Math.min(a, b) + "-" + Math.max(a, b));
  }

  Duration delay(int maxMs) {
    int most = !isCalm && random.nextInt(50) == 0 ? 20 * maxMs : maxMs;
    return Duration.ofNanos(random.nextLong(most * 1_000_000L));
  }

  boolean rarely() {
    return !isCalm && random.nextInt(40) == 0;
  }

  /// Runs `steps` random events, and then lets the cluster recover.
  void run(int steps) {
    brokers.forEach(broker -> broker.start(false));
    simulation.runFor(Duration.ofMillis(300));
    for (int i = 0; i < steps; i++) {
      step();
      // Usually so short that events overlap.
      int most = random.nextInt(3) == 0 ? 150_000 : 10_000;
      simulation.runFor(Duration.ofNanos(1000L * random.nextInt(most)));
    }
    calmDown();
    simulation.close();
  }

  private void step() {
    SimulatedBroker broker = brokers.get(random.nextInt(BROKERS));
    switch (random.nextInt(17)) {
      case 0 -> stop(broker, true);
      case 1 -> stop(broker, false);
      case 2, 3 -> restart(broker);
      case 4 -> controller.elect(names.get(random.nextInt(PARTITIONS)), broker.id);
      case 5 -> cuts.add(link());
      case 6 -> cuts.clear();
      case 7 -> fenceForAWhile(broker);
      case 8 -> check();
      case 9 -> stopAll();
      case 10 -> restartAll();
      case 11 -> deleteRecords();
      case 12 -> require(random.nextInt(1, BROKERS + 1));
      default -> produce();
    }
  }

  private void require(int minInsyncReplicas) {
    isOneEnough &= minInsyncReplicas == 1;
    controller.require(minInsyncReplicas);
  }

  private String link() {
    int a = random.nextInt(BROKERS);
    int b = (a + 1) % BROKERS;
    return Math.min(a, b) + "-" + Math.max(a, b);
  }

  /// With `durability=replicated`, records are safe as long as one replica that has them keeps its
  /// memory.
  private void stop(SimulatedBroker broker, boolean losesPower) {
    if (!broker.isUp()) {
      return;
    }
    boolean losesRecords = losesPower && durability == Durability.REPLICATED;
    if (losesRecords && !names.stream().allMatch(name -> isSafeWithout(name, broker.id))) {
      losesRecords = false;
    } else if (losesPower) {
      broker.host.crash();
    }
    if (broker.host.isUp()) {
      broker.host.kill();
    }
    broker.noteDown();
    if (losesRecords) {
      controller.fence(broker.id);
      controller.forget(broker.id);
    } else if (random.nextBoolean()) {
      controller.fence(broker.id);
    }
  }

  private boolean isSafeWithout(TopicPartition name, int broker) {
    TreeSet<Integer> left = new TreeSet<>(controller.partition(name).isr());
    left.addAll(controller.eligible(name));
    left.remove(broker);
    return !left.isEmpty();
  }

  /// All at once, as when the power of the building fails.
  private void stopAll() {
    if (random.nextInt(3) == 0) {
      brokers.forEach(broker -> stop(broker, true));
      restartAll();
    }
  }

  private void restartAll() {
    brokers.forEach(ReplicatedCluster::restart);
  }

  private static void restart(SimulatedBroker broker) {
    if (!broker.isUp()) {
      broker.host.restart();
      broker.start(false);
    }
  }

  /// The controller wrongly considers a broker dead.
  private void fenceForAWhile(SimulatedBroker broker) {
    if (broker.isUp()) {
      controller.fence(broker.id);
      simulation.runFor(Duration.ofMillis(random.nextInt(300)));
      controller.unfence(broker.id);
    }
  }

  /// Every broker that considers itself the leader deletes committed records, some or all.
  private void deleteRecords() {
    int index = random.nextInt(PARTITIONS);
    for (SimulatedBroker broker : brokers) {
      SimulatedBroker.Incarnation process = broker.process;
      if (process != null) {
        process
            .partitions
            .find(names.get(index))
            .ifPresent(
                led ->
                    broker.host.tasks().start("delete", () -> deleteRecords(broker, led, index)));
      }
    }
  }

  private void deleteRecords(SimulatedBroker broker, LedPartition led, int index)
      throws InterruptedException {
    long start = led.log().logStartOffset();
    long offset = start + random.nextLong(Math.max(0, led.highWatermark() - start) + 1);
    try {
      led.deleteRecordsBefore(offset);
      Deadline soon = broker.host.clock().deadlineIn(Duration.ofSeconds(1));
      if (led.awaitDeleted(offset, soon) == ErrorCode.NONE) {
        deletedTo[index] = Math.max(deletedTo[index], offset);
      }
    } catch (IOException e) {
      throw new AssertionError(
          "%s: partition %d at broker %d".formatted(context, index, broker.id), e);
    }
  }

  /// Produces to every broker that considers itself a leader.
  private void produce() {
    int index = random.nextInt(PARTITIONS);
    for (SimulatedBroker broker : brokers) {
      SimulatedBroker.Incarnation process = broker.process;
      if (process != null) {
        process
            .partitions
            .find(names.get(index))
            .ifPresent(
                led -> {
                  for (int i = random.nextInt(1, 5); i > 0; i--) {
                    broker.host.tasks().start("produce", () -> produce(broker, led, index));
                  }
                });
      }
    }
  }

  private void produce(SimulatedBroker broker, LedPartition led, int index)
      throws InterruptedException {
    RecordBatchBuilder builder = new RecordBatchBuilder();
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      byte[] value = ByteBuffer.allocate(8 + random.nextInt(300)).putLong(nextId++).array();
      builder.append(broker.host.clock().wallMs(), null, value);
    }
    ByteBuffer batch = builder.build();
    int crc = batch.getInt(batch.position() + CRC_POSITION);
    if (!led.hasEnoughReplicas()) {
      return;
    }
    try {
      var result = led.append(batch);
      ErrorCode outcome =
          led.awaitCommitted(
              result.lastOffset() + 1, broker.host.clock().deadlineIn(Duration.ofSeconds(1)));
      if (outcome == ErrorCode.NONE) {
        committedCount++;
        note(index, result.baseOffset(), crc, "acknowledged by broker " + broker.id);
      }
    } catch (InvalidBatchException e) {
      assertThat(e.errorCode()).as(context).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    } catch (IOException e) {
      throw new AssertionError(context, e);
    }
  }

  private void note(int index, long offset, int crc, String how) {
    Integer before = truth.get(index).putIfAbsent(offset, crc);
    assertThat(before == null || before == crc)
        .as(
            "%s: offset %d of %d was committed before, now another is %s",
            context, offset, index, how)
        .isTrue();
  }

  /// Checks that below their high watermarks, all replicas match every record ever seen there.
  private void check() {
    for (SimulatedBroker broker : brokers) {
      SimulatedBroker.Incarnation process = broker.process;
      if (process == null) {
        continue;
      }
      simulation.run(
          broker.host,
          "check",
          () -> {
            for (int i = 0; i < PARTITIONS; i++) {
              Replica replica = process.hosted.get(names.get(i));
              if (replica != null) {
                check(broker, replica, i);
              }
            }
          });
    }
  }

  private void check(SimulatedBroker broker, Replica replica, int index) throws IOException {
    long end = replica.highWatermark();
    NavigableMap<Long, Integer> batches = batches(replica.log(), end);
    batches.forEach((offset, crc) -> note(index, offset, crc, "at broker " + broker.id));
    // Records can be deleted from the middle of a batch on. A replica that begins there reports
    // that
    // offset, and the high watermark is within the batch until it has the rest.
    long first = batches.isEmpty() ? end : batches.firstKey();
    NavigableMap<Long, Integer> expected = new TreeMap<>(truth.get(index).subMap(first, end));
    if (!expected.isEmpty() && !batches.containsKey(expected.lastKey())) {
      assertThat(replica.log().logEndOffset()).as(context).isGreaterThan(end);
      expected.pollLastEntry();
    }
    assertThat(batches)
        .as("%s: partition %d at broker %d up to %d", context, index, broker.id, end)
        .isEqualTo(expected);
  }

  private static NavigableMap<Long, Integer> batches(PartitionLog log, long end)
      throws IOException {
    NavigableMap<Long, Integer> found = new TreeMap<>();
    long offset = log.logStartOffset();
    while (offset < end) {
      try (LogSlice slice = log.read(offset, 1 << 20, log.logEndOffset(), true).orThrow()) {
        if (slice.sizeInBytes() == 0) {
          // The log is about to begin with a batch of which only a part is left.
          return found;
        }
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        slice.file().read(bytes, slice.position());
        BatchCursor batch = RecordBatches.over(bytes.flip());
        while (batch.next()) {
          offset = batch.nextOffset();
          if (offset <= end) {
            found.put(batch.baseOffset(), bytes.getInt(batch.position() + CRC_POSITION));
          }
        }
      }
    }
    return found;
  }

  /// Ends all faults. All replicas must then converge, and have every committed record.
  private void calmDown() {
    isCalm = true;
    cuts.clear();
    restartAll();
    simulation.runFor(Duration.ofMillis(500));
    brokers.forEach(broker -> controller.unfence(broker.id));
    try {
      simulation.runUntil(this::isLevel, Duration.ofSeconds(60));
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(context + ": the replicas do not get level: " + describe(), e);
    }
    check();
    for (int i = 0; i < PARTITIONS; i++) {
      long end = leader(i).highWatermark();
      assertThat(truth.get(i).isEmpty() || truth.get(i).lastKey() < end).as(context).isTrue();
      if (isOneEnough) {
        // Otherwise a replica that was down during the deletion may lead, as the last one with all
        // committed records.
        assertThat(leader(i).log().logStartOffset())
            .as("%s: deleted records of partition %d are back", context, i)
            .isGreaterThanOrEqualTo(deletedTo[i]);
      }
    }
  }

  private Replica leader(int index) {
    return replica(controller.partition(names.get(index)).leader(), index);
  }

  private Replica replica(int broker, int index) {
    SimulatedBroker.Incarnation process = brokers.get(broker).process;
    if (process == null) {
      throw new AssertionError(context + ": broker " + broker + " is down");
    }
    return Objects.requireNonNull(process.hosted.get(names.get(index)), context);
  }

  private boolean isLevel() {
    for (int i = 0; i < PARTITIONS; i++) {
      PartitionRegistration now = controller.partition(names.get(i));
      SimulatedBroker.Incarnation leads =
          now.leader() < 0 ? null : brokers.get(now.leader()).process;
      if (now.isr().size() < BROKERS || leads == null || !leads.hosted.containsKey(names.get(i))) {
        return false;
      }
      for (SimulatedBroker broker : brokers) {
        SimulatedBroker.Incarnation process = broker.process;
        Replica replica = process == null ? null : process.hosted.get(names.get(i));
        if (replica == null
            || replica.log().logEndOffset() != leader(i).log().logEndOffset()
            || replica.highWatermark() != replica.log().logEndOffset()) {
          return false;
        }
      }
    }
    return true;
  }

  private String describe() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < PARTITIONS; i++) {
      text.append('\n').append(controller.partition(names.get(i)));
      for (SimulatedBroker broker : brokers) {
        SimulatedBroker.Incarnation process = broker.process;
        Replica replica = process == null ? null : process.hosted.get(names.get(i));
        text.append("\n  broker ").append(broker.id).append(": ");
        if (replica != null) {
          text.append("high watermark ")
              .append(replica.highWatermark())
              .append(", flushed ")
              .append(replica.log().flushedOffset())
              .append(", start ")
              .append(replica.log().logStartOffset())
              .append(", end ")
              .append(replica.log().logEndOffset());
        }
      }
    }
    return text.toString();
  }
}
