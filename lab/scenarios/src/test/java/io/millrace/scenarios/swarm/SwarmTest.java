package io.millrace.scenarios.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedJvm;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Position;
import io.millrace.protocol.message.WriteTablesRequest;
import io.millrace.scenarios.oracle.Excuses;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class SwarmTest {
  private static final int SEEDS = Series.count(3, 50);

  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void allFeaturesAreRightTogether(TestReporter reporter) throws Exception {
    List<String> summaries = SimulatedSeeds.check(SwarmRun.class, SEEDS, SwarmRun::run);
    reporter.publishEntry("records that the swarm has excused", Excuses.total(summaries));
    if (System.getProperty("seeds") == null) {
      assertThat(summaries)
          .anySatisfy(
              each ->
                  assertThat(each)
                      .contains(
                          "group audit",
                          "queue audit",
                          "schema audit",
                          "mirror audit",
                          "table audit"));
    }
  }

  /// The libraries of tables could bring their own randomness, or the order of a hash table, into
  /// the files. The other JVM gives all objects the same hash code.
  @Test
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void aMirrorAndTablesFollowAndDoTheSameInAnotherJvm() throws Exception {
    for (int seed : Series.sample(List.of(0, Features.ALL_EVERY, 2 * Features.ALL_EVERY), 1)) {
      List<String> usual = runInOwnJvm(seed, "-XX:hashCode=5");
      assertThat(usual).singleElement().asString().contains("mirror audit", "table audit");
      assertThat(runInOwnJvm(seed, "-XX:hashCode=2")).isEqualTo(usual);
    }
  }

  /// In this JVM, a parallel simulation may hold a static lock, which changes the order of tasks.
  private static List<String> runInOwnJvm(int seed, String flag) throws Exception {
    List<String> flags = new ArrayList<>(SimulatedJvm.SHORT_LIVED);
    flags.addAll(List.of("-XX:+UnlockExperimentalVMOptions", flag));
    return new SimulatedJvm(flags, null, SwarmRun.class, List.of(Integer.toString(seed))).call();
  }

  /// Changes the commits of tables on their way to a controller on another node.
  private static void assertFound(String anomaly, UnaryOperator<TableRecord> bug) {
    Tap tap =
        exchange -> {
          if (exchange.request() instanceof WriteTablesRequest request) {
            var changes =
                request.changes().stream()
                    .map(
                        each ->
                            bug.apply((TableRecord) RecordFrame.unframe(each.frame().duplicate())))
                    .map(
                        each ->
                            WriteTablesRequest.TableChange.builder()
                                .frame(RecordFrame.frame(each))
                                .build())
                    .toList();
            exchange.changeRequest(request.toBuilder().changes(changes).build());
          }
        };
    assertThat(
            LongStream.range(0, 100)
                .filter(seed -> Features.of(seed).contains(Features.TABLES))
                .mapToObj(seed -> catchThrowable(() -> SwarmRun.run(seed, List.of(tap))))
                .anyMatch(failure -> String.valueOf(failure).contains(anomaly)))
        .as("a seed finds '%s'", anomaly)
        .isTrue();
  }

  @Test
  @Tag("long")
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void filesThatAreCommittedWithoutTheirPositionsAreFound() {
    assertFound("is in its table twice", table -> withEnds(table, -1));
  }

  @Test
  @Tag("long")
  @Timeout(SimulatedSeeds.LIMIT_SECONDS)
  void positionsBeyondTheCommittedFilesAreFound() {
    assertFound("is in its topic, but its table has null", table -> withEnds(table, 3));
  }

  /// Shifts the positions of every other commit.
  private static TableRecord withEnds(TableRecord table, int shift) {
    return table.version() % 2 == 0
        ? table
        : table.toBuilder()
            .partitions(
                table.partitions().stream()
                    .map(
                        each ->
                            Position.of(each)
                                .after(
                                    each.epochs().getLast().epoch(),
                                    each.epochs().getLast().endOffset() + shift)
                                .toRecord(each.index()))
                    .toList())
            .build();
  }
}
