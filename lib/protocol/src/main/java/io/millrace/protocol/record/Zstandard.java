package io.millrace.protocol.record;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.millrace.protocol.record.CompressedInput.CorruptStreamException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/// A sequence of Zstandard frames.
///
/// The library rejects windows above 128 MiB, the maximum that its highest level uses. It only uses
/// as much of a window as there is output.
final class Zstandard implements CompressedInput {
  /// Creating a context asks the processor for its features, which traps in a virtual machine.
  private static final Queue<ZstdDecompressCtx> SPARE = new ArrayBlockingQueue<>(16);

  /// A context keeps the memory that it has used, so one that had more output is not kept.
  private static final int MAX_KEPT_BYTES = 1 << 20;

  private final ZstdDecompressCtx codec =
      Objects.requireNonNullElseGet(SPARE.poll(), ZstdDecompressCtx::new);
  private long producedBytes;

  /// The input that has not been passed to the codec yet.
  private final ByteBuffer input;

  /// The part of the input that the codec reads from. It is the whole input if that is off-heap.
  private final ByteBuffer chunk;

  /// The codec reads and writes off-heap buffers only.
  private final ByteBuffer output = ScratchMemory.take().limit(0);

  private final boolean ownsChunk;
  private boolean frameEnded;
  private boolean isClosed;

  Zstandard(ByteBuffer compressed) {
    ownsChunk = !compressed.isDirect();
    if (!ownsChunk) {
      chunk = compressed.duplicate();
      input = ByteBuffer.allocate(0);
    } else {
      chunk = ScratchMemory.take().limit(0);
      input = compressed.duplicate();
    }
  }

  @Override
  public boolean read(ByteBuffer target) throws CorruptStreamException {
    while (!output.hasRemaining()) {
      if (!decompress()) {
        return false;
      }
    }
    int count = Math.min(output.remaining(), target.remaining());
    target.put(target.position(), output, output.position(), count);
    target.position(target.position() + count);
    output.position(output.position() + count);
    return true;
  }

  private boolean decompress() throws CorruptStreamException {
    if (!chunk.hasRemaining() && input.hasRemaining()) {
      int count = Math.min(chunk.capacity(), input.remaining());
      chunk.clear().put(input.slice(input.position(), count)).flip();
      input.position(input.position() + count);
    }
    boolean inputEnded = !chunk.hasRemaining();
    if (inputEnded && frameEnded) {
      return false;
    }
    output.clear();
    try {
      frameEnded = codec.decompressDirectByteBufferStream(output, chunk);
    } catch (ZstdException e) {
      throw new CorruptStreamException(String.valueOf(e.getMessage()));
    }
    producedBytes += output.flip().remaining();
    if (inputEnded && !output.hasRemaining() && !frameEnded) {
      throw new CorruptStreamException("it ends too early");
    }
    return true;
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    codec.reset();
    if (producedBytes > MAX_KEPT_BYTES || !SPARE.offer(codec)) {
      codec.close();
    }
    ScratchMemory.giveBack(output);
    if (ownsChunk) {
      ScratchMemory.giveBack(chunk);
    }
  }

  /// Writes a single frame.
  static final class Writer implements Compressor {
    private final CompressedOutput output;
    private final ZstdCompressCtx codec = new ZstdCompressCtx();
    private final ByteBuffer raw = ScratchMemory.take();
    private final ByteBuffer compressed = ScratchMemory.take();
    private boolean isClosed;

    Writer(CompressedOutput output, int level) {
      this.output = output;
      codec.setLevel(level);
    }

    @Override
    public void write(ByteBuffer source) {
      while (source.hasRemaining()) {
        int count = Math.min(raw.capacity(), source.remaining());
        raw.clear().put(source.slice(source.position(), count)).flip();
        source.position(source.position() + count);
        while (raw.hasRemaining()) {
          step(EndDirective.CONTINUE);
        }
      }
    }

    /// Lets the codec write. Returns whether it has written everything that the directive demands.
    private boolean step(EndDirective directive) {
      boolean done = codec.compressDirectByteBufferStream(compressed.clear(), raw, directive);
      compressed.flip();
      output.room(compressed.remaining()).put(compressed);
      return done;
    }

    @Override
    public void end() {
      raw.clear().limit(0);
      boolean done = false;
      while (!done) {
        done = step(EndDirective.END);
      }
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        codec.close();
        ScratchMemory.giveBack(raw);
        ScratchMemory.giveBack(compressed);
      }
    }
  }
}
