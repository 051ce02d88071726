package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum.Voter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Random histories: appends, some of them pipelined, while voters are killed, started and
/// partitioned. Acknowledged records keep their offsets, and all nodes end with the same log. The
/// engine has its own timing, so a seed reproduces the actions, not their results.
@Timeout(300)
@Tag("slow")
class HistoryTest {
  private static final int STEPS = 60;
  private static final List<Voter> VOTERS = TestQuorum.voters(1, 2, 3);

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void whatWasAcknowledgedStays(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    TreeMap<Long, String> acknowledged = new TreeMap<>();
    try (TestQuorum quorum = new TestQuorum(directory, 15)) {
      quorum.startAll(1, 2, 3);
      int count = 0;
      for (int step = 0; step < STEPS; step++) {
        int node = 1 + random.nextInt(3);
        switch (random.nextInt(10)) {
          case 0 -> toggle(quorum, node);
          case 1 -> quorum.network.isolate(node, List.of(node % 3 + 1, (node + 1) % 3 + 1));
          case 2 -> quorum.network.cut(node, node % 3 + 1);
          case 3 -> quorum.network.heal();
          default -> count = append(quorum, count, 1 + random.nextInt(10), acknowledged);
        }
      }
      quorum.network.heal();
      for (int id = 1; id <= 3; id++) {
        if (!quorum.nodes.containsKey(id)) {
          quorum.start(id, VOTERS);
        }
      }
      quorum.commit("last");
      quorum.assertAllEqual();
      List<String> names = quorum.node(1).recorder().names();
      acknowledged.forEach(
          (offset, name) ->
              assertThat(names.get(offset.intValue()))
                  .as("seed %d, offset %d", seed, offset)
                  .isEqualTo(name));
      assertThat(names).as("seed %d", seed).doesNotHaveDuplicates();
    }
  }

  /// Kills or restarts a node, so that two are always running.
  private static void toggle(TestQuorum quorum, int node) throws Exception {
    if (!quorum.nodes.containsKey(node)) {
      quorum.start(node, VOTERS);
    } else if (quorum.nodes.size() == 3) {
      quorum.kill(node);
    }
  }

  /// Appends to every node that considers itself the leader, then records what was committed. There
  /// may be no leader at the moment.
  private static int append(
      TestQuorum quorum, int first, int entries, Map<Long, String> acknowledged) throws Exception {
    int count = first;
    for (TestQuorum.Node node : quorum.nodes.values()) {
      int epoch = node.recorder().leadingEpoch();
      if (epoch < 0) {
        continue;
      }
      TreeMap<Long, String> appended = new TreeMap<>();
      try {
        for (int i = 0; i < entries; i++) {
          String name = "r" + count++;
          appended.put(node.log().append(epoch, List.of(Recorder.record(name))), name);
        }
      } catch (MetadataLog.NotLeaderException e) {
        // Leadership was lost while appending: earlier appends may still be committed.
      }
      for (Map.Entry<Long, String> each : appended.entrySet()) {
        long offset = each.getKey();
        if (node.recorder().awaitCommitted(offset, epoch)) {
          String name = each.getValue();
          if (name.equals(node.recorder().names().get((int) offset))) {
            acknowledged.put(offset, name);
          } else {
            // Another leader's record: this node had lost leadership, and must know it.
            assertThat(node.recorder().leadingEpoch()).isNotEqualTo(epoch);
          }
        }
      }
    }
    return count;
  }
}
