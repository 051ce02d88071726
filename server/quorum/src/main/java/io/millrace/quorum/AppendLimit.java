package io.millrace.quorum;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/// Shortens the engine's appends, whose own limit has to admit the largest entry. The engine takes
/// a node for dead while a long append is under way. It would give up adding a node behind a slow
/// link, and begin at the first entry each time.
final class AppendLimit {
  static final int MAX_BYTES = 256 << 10;

  private AppendLimit() {}

  /// Keeps at least one entry. The engine continues at the index in the response.
  static AppendEntriesRequestProto shorten(AppendEntriesRequestProto request) {
    long bytes = 0;
    for (int i = 0; i < request.getEntriesCount(); i++) {
      bytes += request.getEntries(i).getSerializedSize();
      if (i > 0 && bytes > MAX_BYTES) {
        return request.toBuilder()
            .clearEntries()
            .addAllEntries(request.getEntriesList().subList(0, i))
            .build();
      }
    }
    return request;
  }
}
