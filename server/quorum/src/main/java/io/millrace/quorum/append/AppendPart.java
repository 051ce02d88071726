package io.millrace.quorum.append;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// A part of an append whose one entry is too large for a message. It is encoded as three INT32
/// (`size`, `position`, and the length of `heartbeat`), followed by `heartbeat` and `bytes`.
///
/// @param heartbeat the append without its entries. Its term and call id identify the append.
/// @param size the length of the whole encoded append
public record AppendPart(
    AppendEntriesRequestProto heartbeat, int size, int position, ByteString bytes) {
  /// The payload of a message. It takes 0.1 s at 10 Mbit/s.
  public static final int MAX_BYTES = 128 << 10;

  private static final int HEADER_BYTES = 3 * Integer.BYTES;

  /// Limits an append, but keeps at least one entry. The engine's own limit has to admit the
  /// largest entry. It continues at the index in the response.
  public static AppendEntriesRequestProto shorten(AppendEntriesRequestProto request) {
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

  /// Returns the parts of a shortened append, or none if it fits into one message.
  public static List<AppendPart> split(AppendEntriesRequestProto request) {
    if (request.getEntriesCount() == 0 || request.getEntries(0).getSerializedSize() <= MAX_BYTES) {
      return List.of();
    }
    AppendEntriesRequestProto heartbeat = request.toBuilder().clearEntries().build();
    ByteString whole = request.toByteString();
    List<AppendPart> parts = new ArrayList<>();
    for (int position = 0; position < whole.size(); position += MAX_BYTES) {
      int end = Math.min(position + MAX_BYTES, whole.size());
      parts.add(new AppendPart(heartbeat, whole.size(), position, whole.substring(position, end)));
    }
    return parts;
  }

  public boolean isLast() {
    return position + bytes.size() == size;
  }

  public ByteBuffer encode() {
    byte[] encoded = heartbeat.toByteArray();
    return ByteBuffer.allocate(HEADER_BYTES + encoded.length + bytes.size())
        .putInt(size)
        .putInt(position)
        .putInt(encoded.length)
        .put(encoded)
        .put(bytes.asReadOnlyByteBuffer())
        .flip();
  }

  public static AppendPart decode(ByteBuffer content) throws IOException {
    if (content.remaining() < HEADER_BYTES) {
      throw new IOException("a part of an append has only " + content.remaining() + " bytes");
    }
    int size = content.getInt();
    int position = content.getInt();
    int length = content.getInt();
    if (position < 0
        || length < 0
        || length > content.remaining()
        || (long) position + content.remaining() - length > size) {
      throw new IOException(
          "the part at byte %d of an append of %d bytes is malformed".formatted(position, size));
    }
    var heartbeat = AppendEntriesRequestProto.parseFrom(ByteString.copyFrom(content, length));
    return new AppendPart(heartbeat, size, position, ByteString.copyFrom(content));
  }
}
