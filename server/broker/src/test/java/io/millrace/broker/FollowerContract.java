package io.millrace.broker;

import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.record.MetadataRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Sits between a log and its follower, and fails when the log violates the port's contract.
final class FollowerContract implements MetadataLog {
  private final MetadataLog log;
  private final Seen seen = new Seen();
  private final List<Appended> appends = new ArrayList<>();
  private long handedOver = -1;
  private int newestEpoch;
  private int leadingEpoch = -1;
  private boolean isInside;

  /// Event counts.
  static final class Seen {
    int snapshots;
    int leaderships;
    int committedBeforeReturn;
    int committedAfterReturn;
    int neverCommitted;
    int committedAlthoughThrown;

    void add(Seen other) {
      snapshots += other.snapshots;
      leaderships += other.leaderships;
      committedBeforeReturn += other.committedBeforeReturn;
      committedAfterReturn += other.committedAfterReturn;
      neverCommitted += other.neverCommitted;
      committedAlthoughThrown += other.committedAlthoughThrown;
    }
  }

  /// An appended entry and its known state.
  private static final class Appended {
    final List<MetadataRecord> records;
    boolean isCommitted;
    boolean isReturned;
    boolean isThrown;

    Appended(List<MetadataRecord> records) {
      this.records = records;
    }
  }

  FollowerContract(MetadataLog log) {
    this.log = log;
  }

  /// The event counts so far.
  Seen seen() {
    for (Appended append : appends) {
      if (append.isReturned && !append.isCommitted) {
        seen.neverCommitted++;
      }
      if (append.isThrown && append.isCommitted) {
        seen.committedAlthoughThrown++;
      }
    }
    return seen;
  }

  @Override
  public void follow(Follower follower) throws IOException {
    log.follow(new Checked(follower));
  }

  @Override
  public long append(int epoch, List<MetadataRecord> records)
      throws IOException, NotLeaderException {
    Appended append = new Appended(List.copyOf(records));
    appends.add(append);
    try {
      long offset = log.append(epoch, records);
      append.isReturned = true;
      if (append.isCommitted) {
        seen.committedBeforeReturn++;
      }
      return offset;
    } catch (NotLeaderException e) {
      append.isThrown = true;
      throw e;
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

  private final class Checked implements Follower {
    private final Follower follower;

    Checked(Follower follower) {
      this.follower = follower;
    }

    private void inside(Runnable call) {
      require(!isInside, "the follower is called by two tasks");
      isInside = true;
      call.run();
      isInside = false;
    }

    @Override
    public void onSnapshot(long offset, int epoch, List<MetadataRecord> records) {
      require(offset > handedOver, "a snapshot goes back");
      require(leadingEpoch < 0, "a leader gets a snapshot");
      seen.snapshots++;
      handedOver = offset;
      newestEpoch = epoch;
      inside(() -> follower.onSnapshot(offset, epoch, records));
    }

    @Override
    public void onCommitted(long baseOffset, int epoch, List<MetadataRecord> records) {
      require(baseOffset == handedOver + 1, "records are missing or come twice");
      require(epoch >= newestEpoch, "epochs go back");
      require(leadingEpoch < 0 || epoch == leadingEpoch, "a leader gets what others decided");
      for (Appended append : appends) {
        if (!append.isCommitted && append.records.equals(records)) {
          append.isCommitted = true;
          if (append.isReturned) {
            seen.committedAfterReturn++;
          }
        }
      }
      handedOver = baseOffset + records.size() - 1;
      newestEpoch = epoch;
      inside(() -> follower.onCommitted(baseOffset, epoch, records));
    }

    @Override
    public void onLeading(int epoch) {
      require(leadingEpoch < 0, "a leader is told to lead again");
      require(epoch > newestEpoch, "an epoch is led that has records");
      seen.leaderships++;
      leadingEpoch = epoch;
      inside(() -> follower.onLeading(epoch));
    }

    @Override
    public void onNotLeading() {
      require(leadingEpoch >= 0, "who does not lead is told not to");
      leadingEpoch = -1;
      inside(follower::onNotLeading);
    }

    @Override
    public Snapshot snapshot() {
      Snapshot made = follower.snapshot();
      require(made.offset() == handedOver, "the follower is not where it was handed to");
      return made;
    }
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new IllegalStateException("the metadata log breaks its promise: " + what);
    }
  }
}
