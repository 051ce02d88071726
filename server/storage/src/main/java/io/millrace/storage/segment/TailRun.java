package io.millrace.storage.segment;

import static io.millrace.host.Disk.DIRECT_BLOCK_BYTES;
import static io.millrace.storage.file.WriteBuffers.CHUNK_BYTES;

import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The chunks of a [BufferedTail] at one moment. Appends do not change the bytes below `end`.
///
/// @param base the position in the file of the first byte of the first chunk, which begins a block
record TailRun(List<ByteBuffer> chunks, int base, int end) {
  private static final int MAX_WRITE_BYTES = 1 << 20;

  static int blockStart(int position) {
    return position - position % DIRECT_BLOCK_BYTES;
  }

  /// Writes a range from the chunks themselves. Direct IO accepts them if it has whole blocks.
  void write(Disk.File file, int from, int to) throws IOException {
    for (int position = from; position < to; ) {
      int stop = position + Math.min(to - position, MAX_WRITE_BYTES);
      List<ByteBuffer> pieces = new ArrayList<>();
      for (int next = position; next < stop; next += pieces.getLast().remaining()) {
        pieces.add(piece(next, stop));
      }
      file.write(pieces, position);
      position = stop;
    }
  }

  private ByteBuffer piece(int position, int to) {
    int at = position - base;
    int count = Math.min(to - position, CHUNK_BYTES - at % CHUNK_BYTES);
    return chunks.get(at / CHUNK_BYTES).slice(at % CHUNK_BYTES, count);
  }
}
