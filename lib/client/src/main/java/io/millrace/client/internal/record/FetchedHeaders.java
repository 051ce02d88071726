package io.millrace.client.internal.record;

import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.Uuid;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The headers of a fetched record, together with the id of its topic. [StoredRecord] cannot get a
/// component for the id, because that would break the record patterns in applications.
public final class FetchedHeaders extends AbstractList<Header> implements RandomAccess {
  private record Source(@Nullable String clusterId, String topic, Uuid topicId) {}

  private final Source source;
  private final List<Header> headers;

  private FetchedHeaders(Source source, List<Header> headers) {
    this.source = source;
    this.headers = headers;
  }

  /// Returns a function that wraps the headers of a chunk's records. Those without share one list.
  public static UnaryOperator<List<Header>> marking(
      @Nullable String clusterId, String topic, Uuid topicId) {
    Source source = new Source(clusterId, topic, topicId);
    FetchedHeaders none = new FetchedHeaders(source, List.of());
    return headers -> headers.isEmpty() ? none : new FetchedHeaders(source, headers);
  }

  /// Returns the id of the record's topic. It is zero unless the record was fetched from this
  /// cluster: an application may build records, or keep offsets in another cluster.
  public static Uuid topicId(StoredRecord<?, ?> record, @Nullable String clusterId) {
    return record.headers() instanceof FetchedHeaders fetched
            && fetched.source.topic().equals(record.topic())
            && Objects.equals(fetched.source.clusterId(), clusterId)
        ? fetched.source.topicId()
        : Uuid.ZERO;
  }

  @Override
  public int size() {
    return headers.size();
  }

  @Override
  public Header get(int index) {
    return headers.get(index);
  }

  @Override
  public Header set(int index, Header header) {
    return headers.set(index, header);
  }

  @Override
  public void add(int index, Header header) {
    headers.add(index, header);
  }

  @Override
  public Header remove(int index) {
    return headers.remove(index);
  }
}
