package io.millrace.storage.segment;

import static io.millrace.host.Disk.DIRECT_BLOCK_BYTES;
import static io.millrace.storage.file.WriteBuffers.CHUNK_BYTES;

import io.millrace.host.Disk;
import io.millrace.storage.file.WriteBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// The chunks of a [BufferedTail] at one moment. Appends do not change the bytes below `end`.
///
/// @param base the position in the file of the first byte of the first chunk
record TailRun(List<ByteBuffer> chunks, int base, int end) {
  static int blockStart(int position) {
    return position - position % DIRECT_BLOCK_BYTES;
  }

  /// Writes a range through the page cache.
  void write(Disk.File file, int from, int to, WriteBuffers buffers) throws IOException {
    if (from >= to) {
      return;
    }
    ByteBuffer first = piece(from, to);
    if (from + first.remaining() == to) {
      file.write(first, from);
    } else {
      writeJoined(file, from, to, buffers);
    }
  }

  /// Writes a range in few calls, from memory that direct IO accepts.
  void writeJoined(Disk.File file, int from, int to, WriteBuffers buffers) throws IOException {
    ByteBuffer staging = buffers.takeStaging();
    try {
      for (int position = from; position < to; ) {
        int stop = position + Math.min(to - position, staging.clear().capacity());
        while (position + staging.position() < stop) {
          staging.put(piece(position + staging.position(), stop));
        }
        file.write(staging.flip(), position);
        position = stop;
      }
    } finally {
      buffers.releaseStaging(staging);
    }
  }

  private ByteBuffer piece(int position, int to) {
    int at = position - base;
    int count = Math.min(to - position, CHUNK_BYTES - at % CHUNK_BYTES);
    return chunks.get(at / CHUNK_BYTES).slice(at % CHUNK_BYTES, count);
  }
}
