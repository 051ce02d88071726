package io.millrace.scenarios.swarm;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.scenarios.oracle.GroupAudit;
import io.millrace.scenarios.oracle.QueueAudit;
import io.millrace.scenarios.oracle.SchemaAudit;
import io.millrace.simulator.SimulatedDisk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Damages the logs that features keep for themselves, on a single node. Random runs seldom do. The
/// audits must accept the reported loss, and still find a bug in the rest of that log.
@Tag("slow")
@Timeout(SimulatedSeeds.LIMIT_SECONDS)
final class DamagedLogTest {
  private static final int CRC_POSITION = 17;

  static Stream<Arguments> damages() {
    List<Long> seeds = Series.sample(LongStream.range(0, 12).boxed().toList(), 1);
    return seeds.stream()
        .flatMap(
            seed ->
                Stream.of(
                    Arguments.of(Features.GROUPS, GroupAudit.TOPIC, seed),
                    Arguments.of(Features.SCHEMAS, SchemaAudit.TOPIC, seed),
                    Arguments.of(Features.QUEUES, QueueAudit.STATE, seed),
                    Arguments.of(Features.QUEUES, QueueAudit.LETTERS, seed),
                    Arguments.of(Features.QUEUES, "jobs", seed),
                    Arguments.of(Features.MIRROR, "plain0", seed)));
  }

  /// The seed also chooses between all batches, the first, the last, and some.
  @ParameterizedTest
  @MethodSource("damages")
  void aReportedLossCostsOnlyItsRecords(Features feature, String topic, long seed) {
    Dice dice = new Dice(seed, "batches");
    run(
        seed,
        feature,
        topic,
        batches -> {
          List<ByteBuffer> damaged =
              switch ((int) (seed % 4)) {
                case 0 -> batches;
                case 1 -> List.of(batches.getFirst());
                case 2 -> List.of(batches.getLast());
                default -> batches.stream().filter(_ -> dice.percent(50)).toList();
              };
          damaged.forEach(DamagedLogTest::damage);
        });
  }

  /// The bug changes a text in the other batches, and gives them matching checksums.
  @ParameterizedTest
  @CsvSource({
    "GROUPS, __consumer_offsets, group, troop, has gone back",
    "SCHEMAS, _schemas, Schema, Scheme, which now gives",
    "QUEUES, dlq.jobs, (errors.partition.)\\d, $19, has its dead letter"
  })
  void aBugBesideTheLossIsFound(
      Features feature, String topic, String pattern, String replacement, String anomaly) {
    assertThatThrownBy(
            () ->
                run(
                    0,
                    feature,
                    topic,
                    batches -> {
                      batches.forEach(batch -> replace(batch, pattern, replacement));
                      damage(batches.getFirst());
                    }))
        .hasMessageContainingAll(anomaly, "reported as lost: " + topic);
  }

  private static void damage(ByteBuffer batch) {
    batch.put(batch.limit() - 2, (byte) ~batch.get(batch.limit() - 2));
  }

  private static void replace(ByteBuffer batch, String pattern, String replacement) {
    String text = StandardCharsets.ISO_8859_1.decode(batch.duplicate()).toString();
    batch.put(0, text.replaceAll(pattern, replacement).getBytes(StandardCharsets.ISO_8859_1));
    CRC32C checksum = new CRC32C();
    checksum.update(batch.duplicate().position(CRC_POSITION + Integer.BYTES));
    batch.putInt(CRC_POSITION, (int) checksum.getValue());
  }

  private static void run(
      long seed, Features feature, String topic, Consumer<List<ByteBuffer>> change) {
    var _ =
        World.simulate(
            seed,
            List.of(),
            world -> {
              SwarmRun run =
                  new SwarmRun(
                      world, EnumSet.of(Features.DAMAGE, Features.RECORDS, feature), false);
              Site site = world.build(new Site.Shape(1, false));
              world.start(site);
              world.moveTo(site);
              do {
                run.shift(false);
              } while (site.nextOffsets(topic).from() < 5);

              SimulatedCluster.Node node = site.cluster().node(1);
              node.stop();
              world.await("the node has stopped", () -> !node.host().isUp());
              changeLog(node.host().disk(), topic, change);
              world.count("damaged file");
              run.recover();
              // The scrubber finds the damage in what no client reads.
              world.await(
                  "the loss is reported", () -> world.counts().containsKey("reported loss"));
              run.audit();
              run.shift(false);
              return true;
            });
  }

  private static void changeLog(
      SimulatedDisk disk, String topic, Consumer<List<ByteBuffer>> change) {
    SortedMap<Path, byte[]> segments = new TreeMap<>();
    disk.files(Path.of("/data", topic + "-0")).stream()
        .filter(file -> file.toString().endsWith(".log"))
        .forEach(file -> segments.put(file, disk.content(file).orElseThrow()));
    List<ByteBuffer> batches = new ArrayList<>();
    for (byte[] bytes : segments.values()) {
      for (BatchCursor batch = RecordBatches.over(ByteBuffer.wrap(bytes)); batch.next(); ) {
        batches.add(ByteBuffer.wrap(bytes).slice(batch.position(), batch.sizeInBytes()));
      }
    }
    change.accept(batches);
    segments.forEach((file, bytes) -> disk.tamper(file, Optional.of(bytes)));
  }
}
