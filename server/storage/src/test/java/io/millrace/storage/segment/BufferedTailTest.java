package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.file.WriteBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A file with its tail against an array. Appends and reads also happen in the middle of a drain,
/// and writes fail half-way.
final class BufferedTailTest {
  private static final int CHUNKS = 24;

  private final WriteBuffers buffers = new WriteBuffers(CHUNKS * WriteBuffers.CHUNK_BYTES);
  private final byte[] expected = new byte[12 << 20];
  private final SplittableRandom random = new SplittableRandom(1);
  private final FailingFile file = new FailingFile();
  private int size;
  private int holds;
  private int directWrites;
  private int directOpens;
  private boolean hasDirectIo;
  private CacheUse use = CacheUse.PAGE_CACHE;

  private final BufferedTail tail =
      new BufferedTail(
          new BufferedTail.Target() {
            @Override
            public Disk.File hold() {
              holds++;
              return file;
            }

            @Override
            public void release() {
              holds--;
            }

            @Override
            public Disk.File openDirect() throws IOException {
              if (!hasDirectIo) {
                throw new IOException("Invalid argument");
              }
              directOpens++;
              holds++;
              return new DirectFile();
            }

            @Override
            public void forceIfOpen() {
              tail.beginForce().run();
            }
          },
          buffers);

  private final class FailingFile implements Disk.File {
    private final ByteBuffer bytes = ByteBuffer.allocate(expected.length);
    private int end;
    private boolean isBusy = true;

    @Override
    public int read(ByteBuffer target, long position) {
      int count = (int) Math.min(target.remaining(), end - position);
      if (count <= 0) {
        return -1;
      }
      target.put(bytes.slice((int) position, count));
      return count;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      assertThat(position).as("a hole").isLessThanOrEqualTo(end);
      boolean isFull = isBusy && random.nextInt(10) == 0;
      int count = isFull ? source.remaining() / 2 : source.remaining();
      bytes.put((int) position, source, source.position(), count);
      end = Math.max(end, (int) position + count);
      if (isBusy) {
        append();
        checkRead();
      }
      if (isFull) {
        throw new DiskFullException("full");
      }
    }

    @Override
    public long size() {
      return end;
    }

    @Override
    public void truncate(long newSize) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void force() {}

    @Override
    public void close() {}
  }

  /// A second handle of the file, with the demands of direct IO.
  private final class DirectFile extends MemoryFile {
    DirectFile() {
      super(ByteBuffer.allocate(0));
    }

    @Override
    public void write(List<ByteBuffer> sources, long position) throws IOException {
      directWrites++;
      for (ByteBuffer source : sources) {
        assertThat((position | source.remaining()) % Disk.DIRECT_BLOCK_BYTES).isZero();
        assertThat(source.alignmentOffset(source.position(), Disk.DIRECT_BLOCK_BYTES)).isZero();
      }
      file.write(sources, position);
    }

    @Override
    public void close() {
      holds--;
    }
  }

  private void append() throws IOException {
    int count = random.nextInt(1, random.nextBoolean() ? 100 : 33_000);
    if (size + count <= expected.length
        && tail.append(ByteBuffer.wrap(expected, size, count), size, use) > 0) {
      size += count;
    }
  }

  private void checkRead() throws IOException {
    int position = random.nextInt(Math.max(0, size - 120_000), size + 1);
    ByteBuffer found = ByteBuffer.allocate(random.nextInt(1, 80_000));
    int wanted = Math.min(found.capacity(), size - position);

    assertThat(new TailedFile(file, () -> tail).read(found, position))
        .isEqualTo(wanted == 0 ? -1 : wanted);
    assertThat(found.flip()).isEqualTo(ByteBuffer.wrap(expected, position, wanted));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readersNeverNoticeTheBorder(boolean hasDirectIo) throws IOException {
    this.hasDirectIo = hasDirectIo;
    random.nextBytes(expected);

    int failedDrains = 0;
    while (size < expected.length - 40_000) {
      append();
      checkRead();
      try {
        if (random.nextInt(4) == 0) {
          tail.write(List.of(BufferedTail.Goal.values()).get(random.nextInt(3)));
          if (random.nextBoolean()) {
            tail.beginForce().run();
          }
          use =
              random.nextInt(5) == 0
                  ? List.of(CacheUse.PAGE_CACHE, CacheUse.TAIL, CacheUse.NONE)
                      .get(random.nextInt(3))
                  : use;
          assertThat(Math.min(tail.wholeEnd(), size)).isLessThanOrEqualTo(file.end);
        }
      } catch (DiskFullException e) {
        failedDrains++;
      }
    }
    file.isBusy = false;
    tail.write(BufferedTail.Goal.EMPTY);
    assertThat(directWrites > 10).isEqualTo(hasDirectIo);

    assertThat(directOpens < directWrites).as("handles are reused").isEqualTo(hasDirectIo);
    assertThat(failedDrains).isPositive();
    assertThat(file.bytes.limit(file.end)).isEqualTo(ByteBuffer.wrap(expected, 0, size));
    assertThat(buffers.usedBytes()).isZero();
    assertThat(holds).isZero();
  }
}
