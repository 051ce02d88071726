package io.millrace.client.internal.work;

import io.millrace.client.internal.group.Done;
import io.millrace.protocol.Uuid;
import org.jspecify.annotations.Nullable;

/// Where the records of the work on a partition come from, and what has become of that: another
/// topic may have the name by now, and the log may have lost its end.
///
/// @param topic the id of the topic whose records the work has got; zero if it has none
/// @param named the id of the topic that has the name now, as the metadata say; zero if none is
///   known
/// @param beginning where the reader has restarted; null if it has not
record Origin(Uuid topic, Uuid named, @Nullable Done beginning) {
  /// Whether another topic has the name by now. The reader may not have come to it yet.
  boolean isReplaced() {
    return !topic.isZero() && !named.isZero() && !named.equals(topic);
  }

  /// Whether the reader has come to another topic.
  boolean isLeft() {
    return beginning != null && !beginning.topic().equals(topic);
  }

  /// Whether offsets of the work mean nothing any more.
  boolean isGone() {
    return isLeft() || isReplaced();
  }

  /// Up to where the work is done in the log as it is now, if it was done up to an offset. For a
  /// topic that is not gone.
  long inLog(long offset) {
    return beginning == null ? offset : Math.min(offset, beginning.offset());
  }

  /// The id of the topic that has taken the place. The one that the reader has come to may have
  /// been replaced, too, and the metadata may still name the first.
  Uuid successor() {
    return beginning != null && (named.isZero() || named.equals(topic)) ? beginning.topic() : named;
  }
}
