package io.millrace.client.fetch;

import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.FetchResponse.AbortedTransaction;
import java.util.AbstractList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The aborted transactions of a [Chunk], together with the topic that it was fetched from. Its
/// feed may have moved on to a successor, and a further component would break record patterns.
final class FetchedAborts extends AbstractList<AbortedTransaction> {
  /// Null if unknown.
  final @Nullable String clusterId;

  /// Zero if unknown.
  final Uuid topicId;

  private final List<AbortedTransaction> aborted;

  FetchedAborts(List<AbortedTransaction> aborted, @Nullable String clusterId, Uuid topicId) {
    this.aborted = aborted;
    this.clusterId = clusterId;
    this.topicId = topicId;
  }

  static FetchedAborts of(Chunk chunk) {
    return chunk.aborted() instanceof FetchedAborts fetched
        ? fetched
        : new FetchedAborts(chunk.aborted(), null, Uuid.ZERO);
  }

  @Override
  public int size() {
    return aborted.size();
  }

  @Override
  public AbortedTransaction get(int index) {
    return aborted.get(index);
  }
}
