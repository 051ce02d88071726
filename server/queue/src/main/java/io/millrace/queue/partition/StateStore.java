package io.millrace.queue.partition;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateCommand;
import io.millrace.coordinator.share.StateResult;

/// The share coordinator, as a partition leader uses it. Each call is one attempt, and an
/// unreachable coordinator is an error result.
public interface StateStore {
  StateResult summarize(SharePartitionKey key) throws InterruptedException;

  StateResult read(SharePartitionKey key, int leaderEpoch) throws InterruptedException;

  StateResult write(ShareStateCommand.Write write) throws InterruptedException;
}
