package io.millrace.client.internal.work;

import io.millrace.client.internal.group.CommitPosition;
import io.millrace.protocol.Uuid;
import org.jspecify.annotations.Nullable;

/// The topic that a task's records came from, and whether it has since been recreated or its log
/// truncated.
///
/// @param topic the id of the topic that the task's offsets belong to; zero if unknown
/// @param named the current topic id according to the metadata; zero if unknown
/// @param beginning the position at which the fetcher has restarted; null if it has not
record Origin(Uuid topic, Uuid named, @Nullable CommitPosition beginning) {
  /// Whether the metadata shows that the topic was recreated. The fetcher may not have switched
  /// yet.
  boolean isReplaced() {
    return !topic.isZero() && !named.isZero() && !named.equals(topic);
  }

  /// Whether the metadata shows the task's topic.
  boolean isNamed() {
    return !named.isZero() && named.equals(topic);
  }

  /// Whether the fetcher has switched to another topic id.
  boolean isLeft() {
    return beginning != null && !beginning.topic().equals(topic);
  }

  /// Whether the task's offsets are invalid.
  boolean isGone() {
    return isLeft() || isReplaced();
  }

  /// Caps a finished offset at the truncation point, if there is one. Only valid if the topic still
  /// exists.
  long inLog(long offset) {
    return beginning == null ? offset : Math.min(offset, beginning.offset());
  }

  /// Returns the id of the replacement topic. The fetcher's new topic may have been replaced as
  /// well, or the metadata may still show the original.
  Uuid successor() {
    return beginning != null && (named.isZero() || named.equals(topic)) ? beginning.topic() : named;
  }
}
