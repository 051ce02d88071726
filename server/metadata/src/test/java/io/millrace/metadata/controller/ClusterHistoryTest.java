package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.node.BeginControlledShutdown;
import io.millrace.metadata.controller.node.FinishControlledShutdown;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.partition.AlterPartition;
import io.millrace.metadata.controller.partition.AlterPartition.IsrMember;
import io.millrace.metadata.controller.partition.AlterPartition.IsrProposal;
import io.millrace.metadata.controller.partition.AlterPartitionReassignments;
import io.millrace.metadata.controller.partition.AlterPartitionReassignments.ReassignPartition;
import io.millrace.metadata.controller.partition.BalanceLeaders;
import io.millrace.metadata.controller.partition.ElectLeaders;
import io.millrace.metadata.controller.partition.ElectLeaders.ElectionType;
import io.millrace.metadata.controller.partition.RetryElections;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random histories of clusters whose brokers join, leave, crash, lose unflushed data, are fenced
/// spuriously, hand over, and receive reassignments. Every cleanly elected leader must have all
/// committed records.
@Tag("slow")
class ClusterHistoryTest {
  private static final int SEEDS = 30 * Integer.getInteger("millrace.rounds", 1);
  private static final int STEPS = 250;
  private static final int BROKERS = 5;

  @Test
  void whoeverLeadsHasWhatWasCommitted() {
    for (long seed = 0; seed < SEEDS; seed++) {
      new History(seed).run();
    }
  }

  /// One history. The seed determines all its parameters.
  private static final class History {
    private final long seed;
    private final SplittableRandom random;
    private final boolean isFsync;
    private final boolean reassigns;
    private final boolean changesMinIsr;
    private final boolean isUnclean;
    private final TestController controller = new TestController(Clusters.DEFAULTS);
    private final List<MetadataRecord> history = new ArrayList<>();
    private final TreeMap<TopicPartition, ReplicaModel> models = new TreeMap<>();
    private final TreeSet<Integer> up = new TreeSet<>();
    private final HashSet<Integer> crashed = new HashSet<>();
    private final TreeMap<Integer, Long> provenEpochs = new TreeMap<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private long incarnations;
    private String where = "";

    History(long seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.isFsync = random.nextBoolean();
      this.reassigns = random.nextInt(3) == 0;
      this.changesMinIsr = random.nextInt(3) == 0;
      this.isUnclean = random.nextInt(8) == 0;
    }

    void run() {
      for (int broker = 0; broker < BROKERS; broker++) {
        start(broker);
        heartbeat(broker);
      }
      for (int factor = 1; factor <= 4; factor++) {
        submit(
            Clusters.create(
                Clusters.topic(
                    "t" + factor,
                    2,
                    factor,
                    new Setting("min.insync.replicas", Integer.toString(random.nextInt(1, 4))),
                    new Setting("unclean.leader.election.enable", Boolean.toString(isUnclean)),
                    new Setting("durability", isFsync ? "fsync" : "replicated"))));
      }
      for (int step = 0; step < STEPS; step++) {
        step();
      }
      checkReplay();
    }

    private void step() {
      int broker = random.nextInt(BROKERS);
      switch (random.nextInt(22)) {
        case 0 -> crash(broker);
        case 1 -> stop(broker);
        case 2, 3, 4 -> start(broker);
        case 5, 6, 7 -> heartbeat(broker);
        case 8 -> fence(broker, !up.contains(broker) || random.nextInt(4) == 0);
        case 9 -> submit(new BalanceLeaders(random.nextInt(1, 10)));
        case 10 -> submit(new RetryElections(random.nextInt(1, 10)));
        case 11 -> submit(new ElectLeaders(ElectionType.PREFERRED, null));
        case 12 -> reassign();
        case 13 -> changeMinIsr();
        case 14 -> {
          if (isUnclean) {
            submit(new ElectLeaders(ElectionType.UNCLEAN, null));
          }
        }
        default -> serve();
      }
    }

    /// One partition is written to, replicated, committed, and its ISR proposed.
    private void serve() {
      Topic topic = image.topic("t" + random.nextInt(1, 5)).orElseThrow();
      int index = random.nextInt(2);
      Partition partition = Clusters.partition(image, topic.name(), index);
      int leader = partition.leader();
      if (!partition.hasLeader() || !up.contains(leader) || crashed.contains(leader)) {
        return;
      }
      ReplicaModel model = model(topic.name(), index);
      if (partition.recovering()) {
        propose(topic, index, partition, List.of(leader));
        return;
      }
      model.append(leader);
      for (int follower : partition.replicas()) {
        if (follower != leader && up.contains(follower) && random.nextInt(4) > 0) {
          model.replicate(leader, follower, random);
        }
      }
      model.commit(partition, minIsr(topic));
      List<Integer> isr = new ArrayList<>();
      for (int replica : partition.replicas()) {
        boolean isInSync = partition.isr().contains(replica);
        boolean stays = replica == leader || (isInSync && random.nextInt(10) > 0);
        boolean joins = !isInSync && up.contains(replica) && model.isCaughtUp(leader, replica);
        if (stays || joins) {
          isr.add(replica);
        }
      }
      propose(topic, index, partition, isr);
    }

    private void propose(Topic topic, int index, Partition partition, List<Integer> isr) {
      long epoch = image.broker(partition.leader()).map(Broker::epoch).orElse(-1L);
      submit(
          new AlterPartition(
              partition.leader(),
              epoch,
              List.of(
                  new IsrProposal(
                      topic.id(),
                      index,
                      partition.leaderEpoch(),
                      partition.partitionEpoch(),
                      isr.stream().map(id -> new IsrMember(id, -1)).toList(),
                      false))));
    }

    private void crash(int broker) {
      if (up.remove(broker) && !isFsync) {
        crashed.add(broker);
        models.values().forEach(model -> model.loseSome(broker, random));
      }
    }

    private void stop(int broker) {
      if (up.contains(broker)) {
        long epoch = image.broker(broker).orElseThrow().epoch();
        submit(new BeginControlledShutdown(broker, epoch));
        if (random.nextBoolean()) {
          submit(new FinishControlledShutdown(broker, epoch));
          up.remove(broker);
          provenEpochs.put(broker, epoch);
        }
      }
    }

    private void start(int broker) {
      if (!up.add(broker)) {
        return;
      }
      RegisterBroker base = Clusters.broker(broker, "");
      // A crashed broker cannot prove a clean shutdown.
      long proven = provenEpochs.getOrDefault(broker, -1L);
      provenEpochs.remove(broker);
      crashed.remove(broker);
      submit(
          new RegisterBroker(
              broker,
              new Uuid(77, ++incarnations),
              base.endpoints(),
              base.rack(),
              base.logDirs(),
              base.features(),
              proven));
    }

    private void heartbeat(int broker) {
      if (up.contains(broker)) {
        submit(Clusters.unfence(image, broker));
      }
    }

    private void fence(int broker, boolean reallyDoes) {
      if (reallyDoes && image.broker(broker).isPresent()) {
        submit(Clusters.fence(image, broker));
      }
    }

    private void reassign() {
      if (!reassigns) {
        return;
      }
      List<Integer> brokers = new ArrayList<>(List.of(0, 1, 2, 3, 4));
      List<Integer> target = new ArrayList<>();
      for (int i = random.nextInt(1, 4); i > 0; i--) {
        Integer chosen = brokers.get(random.nextInt(brokers.size()));
        target.add(chosen);
        brokers.removeIf(chosen::equals);
      }
      submit(
          new AlterPartitionReassignments(
              List.of(
                  new ReassignPartition(
                      "t" + random.nextInt(1, 5),
                      random.nextInt(2),
                      random.nextInt(3) == 0 ? null : target)),
              true));
    }

    private void changeMinIsr() {
      if (changesMinIsr) {
        submit(
            new IncrementalAlterConfigs(
                List.of(
                    new IncrementalAlterConfigs.ConfigChange(
                        ConfigResource.topic("t" + random.nextInt(1, 5)),
                        List.of(
                            new IncrementalAlterConfigs.Edit(
                                "min.insync.replicas",
                                IncrementalAlterConfigs.EditKind.SET,
                                Integer.toString(random.nextInt(1, 4)))))),
                false));
      }
    }

    private void submit(Command<?> command) {
      where = "seed %d, command %d: %s".formatted(seed, history.size(), command);
      ClusterImage before = image;
      List<MetadataRecord> records =
          controller.decide(before, command, new SeededEntropy(random.nextLong())).records();
      ImageDelta delta = ImageDelta.of(before, before.offset() + 1, 1, records);
      image = delta.after();
      history.addAll(records);
      ImageDelta compared = ImageDelta.between(before, image);
      assertThat(delta.changedTopics()).as(where).containsAll(compared.changedTopics());
      assertThat(delta.changedBrokers()).as(where).containsAll(compared.changedBrokers());
      checkPartitions(before);
    }

    private void checkPartitions(ClusterImage before) {
      for (Topic topic : image.topics().all()) {
        for (Map.Entry<Integer, Partition> entry : topic.partitions().entrySet()) {
          @Nullable Partition earlier =
              before.topic(topic.id()).map(each -> each.partition(entry.getKey())).orElse(null);
          Partition partition = entry.getValue();
          ReplicaModel.checkShape(image, earlier, partition, where);
          // Records that no other replica has are either lost or kept: no election can get that
          // wrong.
          boolean isChoice = isFsync || (partition.replicas().size() > 1 && !reassigns);
          if (isChoice) {
            boolean keepsEnough = isFsync && !reassigns && !changesMinIsr;
            model(topic.name(), entry.getKey())
                .check(
                    earlier,
                    partition,
                    new ReplicaModel.Trust(crashed, minIsr(topic), keepsEnough),
                    where);
          }
        }
      }
    }

    private ReplicaModel model(String topic, int index) {
      return models.computeIfAbsent(new TopicPartition(topic, index), _ -> new ReplicaModel());
    }

    private int minIsr(Topic topic) {
      return Integer.parseInt(
          image
              .config(ConfigResource.topic(topic.name()))
              .getOrDefault("min.insync.replicas", "1"));
    }

    private void checkReplay() {
      List<MetadataRecord> stored =
          history.stream().map(RecordFrame::frame).map(RecordFrame::unframe).toList();
      assertThat(stored).as("stored records, seed %d", seed).isEqualTo(history);
      assertThat(Clusters.apply(ClusterImage.EMPTY, stored))
          .as("replay, seed %d", seed)
          .isEqualTo(image);
      assertThat(ClusterImage.of(image.offset(), image.epoch(), image.toRecords()))
          .as("snapshot, seed %d", seed)
          .isEqualTo(image);
    }
  }
}
