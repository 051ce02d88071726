package io.millrace.client.internal.work;

import io.millrace.protocol.TopicPartition;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The background work of a subscription, in a consumer group or a share group.
public interface Work extends AutoCloseable {
  /// Returns the currently assigned partitions.
  List<TopicPartition> partitions();

  /// Pauses or resumes partitions.
  ///
  /// @param partitions null for all, including those assigned later
  void setPaused(@Nullable Collection<TopicPartition> partitions, boolean isPaused);

  /// Returns the assigned partitions that are paused.
  List<TopicPartition> paused();

  /// Whether the current thread is running one of the handlers, and so must not wait for the work
  /// to end.
  boolean runsOnThisThread();

  /// Tells the cluster about the finished records, and waits for its response.
  void commitDone();

  /// The non-blocking part of [#close].
  void stopHandingOut();

  /// Finishes the records in progress, tells the cluster about them, and leaves the group.
  @Override
  void close();
}
