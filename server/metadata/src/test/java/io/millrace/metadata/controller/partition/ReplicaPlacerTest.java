package io.millrace.metadata.controller.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Entropy;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.controller.Clusters;
import io.millrace.metadata.controller.SeededEntropy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReplicaPlacerTest {
  @Test
  void replicasAreOnDifferentBrokersAndRacksAndLeadersAreSpread() {
    for (long seed = 0; seed < 300; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Entropy entropy = new SeededEntropy(seed);
      int brokerCount = random.nextInt(1, 10);
      int rackCount = random.nextInt(1, 5);
      ClusterImage image = ClusterImage.EMPTY;
      for (int id = 0; id < brokerCount; id++) {
        String rack = rackCount == 1 ? "" : "r" + id % rackCount;
        image = Clusters.after(image, entropy, Clusters.broker(id, rack));
      }
      int replicas = random.nextInt(1, brokerCount + 1);
      int partitions = random.nextInt(1, 50);
      List<List<Integer>> placed = new ReplicaPlacer(image).place(partitions, replicas, entropy);

      assertThat(placed).as("seed %d", seed).hasSize(partitions);
      TreeMap<Integer, Integer> leaders = new TreeMap<>();
      for (List<Integer> each : placed) {
        assertThat(new HashSet<>(each)).as("seed %d", seed).hasSize(replicas);
        leaders.merge(each.getFirst(), 1, Integer::sum);
        List<Integer> racks = new ArrayList<>();
        each.forEach(id -> racks.add(rackCount == 1 ? 0 : id % rackCount));
        assertThat(new HashSet<>(racks).size())
            .as("racks of %s, seed %d", each, seed)
            .isEqualTo(Math.min(replicas, Math.min(rackCount, brokerCount)));
      }
      int most = Collections.max(leaders.values());
      assertThat(most)
          .as("leaders %s, seed %d", leaders, seed)
          .isLessThanOrEqualTo((partitions + brokerCount - 1) / brokerCount);
    }
  }

  @Test
  void aBrokerWithOnlyBadDisksGetsReplicasOnlyIfItMust() {
    ClusterImage image = ClusterImage.EMPTY;
    Entropy entropy = new SeededEntropy(3);
    for (int id = 0; id < 3; id++) {
      image = Clusters.after(image, entropy, Clusters.broker(id, ""));
    }
    ReplicaPlacer placer = new ReplicaPlacer(image.brokers().values(), each -> each.id() == 1);

    assertThat(placer.place(6, 2, entropy)).allSatisfy(each -> assertThat(each).containsOnly(0, 2));
    assertThat(placer.place(6, 3, entropy)).allSatisfy(each -> assertThat(each).endsWith(1));
    assertThat(new ReplicaPlacer(image.brokers().values(), _ -> true).place(3, 1, entropy))
        .containsOnly(List.of(0), List.of(1), List.of(2));
  }

  @Test
  void partitionsOfOneLeaderHaveDifferentFollowers() {
    ClusterImage image = ClusterImage.EMPTY;
    Entropy entropy = new SeededEntropy(3);
    for (int id = 0; id < 4; id++) {
      image = Clusters.after(image, entropy, Clusters.broker(id, ""));
    }
    List<List<Integer>> placed = new ReplicaPlacer(image).place(12, 2, entropy);
    assertThat(new HashSet<>(placed)).hasSize(12);
  }

  /// With racks of equal size, all brokers lead the same number of partitions and hold the same
  /// number of replicas if the partitions divide evenly, and nearly the same otherwise.
  @Test
  void leadersAndReplicasAreBalanced() {
    for (long seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Entropy entropy = new SeededEntropy(seed);
      int rackCount = random.nextInt(1, 5);
      int brokerCount = rackCount * random.nextInt(1, 4);
      ClusterImage image = ClusterImage.EMPTY;
      for (int id = 0; id < brokerCount; id++) {
        image = Clusters.after(image, entropy, Clusters.broker(id, "r" + id % rackCount));
      }
      int replicas = random.nextInt(1, brokerCount + 1);
      int rounds = random.nextInt(1, 6);
      int rest = random.nextInt(brokerCount);
      List<List<Integer>> placed =
          new ReplicaPlacer(image).place(rounds * brokerCount + rest, replicas, entropy);
      TreeMap<Integer, Integer> held = new TreeMap<>();
      TreeMap<Integer, Integer> led = new TreeMap<>();
      for (List<Integer> each : placed) {
        each.forEach(id -> held.merge(id, 1, Integer::sum));
        led.merge(each.getFirst(), 1, Integer::sum);
      }
      assertThat(Collections.max(led.values()) - Collections.min(led.values()))
          .as("leaders %s, seed %d", led, seed)
          .isLessThanOrEqualTo(rest == 0 ? 0 : 1);
      assertThat(Collections.max(held.values()) - Collections.min(held.values()))
          .as("replicas %s, seed %d", held, seed)
          .isLessThanOrEqualTo(rest == 0 ? 0 : replicas);
    }
  }
}
