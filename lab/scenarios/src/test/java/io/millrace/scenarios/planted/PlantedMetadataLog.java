package io.millrace.scenarios.planted;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionChangeRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// A metadata log that delivers other decisions than were made.
final class PlantedMetadataLog implements MetadataLog {
  private static final int UNCHANGED = -2;

  private final MetadataLog log;
  private final PlantedBug bug;
  private final SplittableRandom random;
  private final Supplier<ClusterImage> image;

  PlantedMetadataLog(
      MetadataLog log, PlantedBug bug, SplittableRandom random, Supplier<ClusterImage> image) {
    this.log = log;
    this.bug = bug;
    this.random = random;
    this.image = image;
  }

  @Override
  public void follow(Follower follower) throws IOException {
    log.follow(bug == PlantedBug.SKIPS_METADATA ? new Skipping(follower) : follower);
  }

  @Override
  public long append(int epoch, List<MetadataRecord> records)
      throws IOException, NotLeaderException {
    if (bug == PlantedBug.ACKNOWLEDGES_UNWRITTEN_METADATA && random.nextInt(8) == 0) {
      return image.get().offset();
    }
    return log.append(epoch, records.stream().map(this::changed).toList());
  }

  private MetadataRecord changed(MetadataRecord record) {
    return record instanceof PartitionChangeRecord change ? changed(change) : record;
  }

  @SuppressWarnings("RefactorSwitch") // one bug per case, each with steps of its own
  private MetadataRecord changed(PartitionChangeRecord change) {
    Optional<Partition> found =
        image.get().topic(change.topicId()).map(topic -> topic.partition(change.partitionId()));
    if (found.isEmpty()) {
      return change;
    }
    Partition partition = found.get();
    List<Integer> isr = change.isr();
    switch (bug) {
      case KEEPS_THE_FENCED_IN_SYNC -> {
        return isr != null && isr.size() < partition.isr().size()
            ? change.toBuilder().isr(null).build()
            : change;
      }
      case ELECTS_ANYBODY -> {
        if (change.leader() != UNCHANGED) {
          for (int id : partition.replicas()) {
            boolean isActive =
                image.get().broker(id).filter(io.millrace.metadata.Broker::isActive).isPresent();
            if (isActive && !partition.isr().contains(id)) {
              return change.toBuilder().leader(id).isr(List.of(id)).build();
            }
          }
        }
        return change;
      }
      case EVERYBODY_IS_ELIGIBLE -> {
        List<Integer> eligible = new ArrayList<>(partition.replicas());
        eligible.removeAll(isr == null ? partition.isr() : isr);
        return change.toBuilder().eligibleLeaderReplicas(eligible).build();
      }
      default -> {
        return change;
      }
    }
  }

  @Override
  public Quorum quorum() {
    return log.quorum();
  }

  @Override
  public void close() throws IOException {
    log.close();
  }

  /// Misses an entry now and then.
  private final class Skipping implements Follower {
    private final Follower follower;

    Skipping(Follower follower) {
      this.follower = follower;
    }

    @Override
    public void onSnapshot(long offset, int epoch, List<MetadataRecord> records) {
      follower.onSnapshot(offset, epoch, records);
    }

    @Override
    public void onCommitted(long baseOffset, int epoch, List<MetadataRecord> records) {
      if (random.nextInt(60) > 0) {
        follower.onCommitted(baseOffset, epoch, records);
      }
    }

    @Override
    public void onLeading(int epoch) {
      follower.onLeading(epoch);
    }

    @Override
    public void onNotLeading() {
      follower.onNotLeading();
    }

    @Override
    public Snapshot snapshot() {
      return follower.snapshot();
    }
  }
}
