package io.millrace.protocol.record;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdCompressCtx;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The codec is the oracle for the bound on its output.
final class ZstandardBlocksTest {
  private static final int BLOCK_BYTES = 128 << 10;
  private static final byte[] SKIPPABLE = HexFormat.of().parseHex("532a4d1802000000ffff");

  @Test
  void theBoundIsWithinABlockOfEachFrame() {
    for (int seed = 0; seed < 40; seed++) {
      Random random = new Random(seed);
      ByteArrayOutputStream frames = new ByteArrayOutputStream();
      int count = 1 + random.nextInt(3);
      long size = 0;
      for (int i = 0; i < count; i++) {
        byte[] content = content(random);
        size += content.length;
        frames.writeBytes(random.nextBoolean() ? SKIPPABLE : new byte[0]);
        frames.writeBytes(frame(content, random));
      }
      assertThat(ZstandardBlocks.boundsOf(ByteBuffer.wrap(frames.toByteArray())).outputBytes())
          .as("seed %d", seed)
          .isBetween(size, size + (long) count * BLOCK_BYTES);
    }
  }

  @Test
  void malformedFramesHaveABoundToo() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      byte[] frame = frame(new byte[random.nextInt(300)], random);
      frame[random.nextInt(frame.length)] = (byte) random.nextInt();
      byte[] cut = Arrays.copyOf(frame, 1 + random.nextInt(frame.length));
      assertThat(ZstandardBlocks.boundsOf(ByteBuffer.wrap(cut)).windowBytes())
          .as("seed %d", seed)
          .isNotNegative();
    }
  }

  @ParameterizedTest
  @CsvSource({"17, false, 128", "21, false, 2048", "21, true, 2048", "27, true, 5120"})
  void theWindowIsTheDeclaredOneOrTheOutput(int windowLog, boolean hasSize, long kibibytes) {
    try (ZstdCompressCtx codec = new ZstdCompressCtx()) {
      byte[] frame =
          codec.setWindowLog(windowLog).setContentSize(hasSize).compress(new byte[5 << 20]);
      assertThat(ZstandardBlocks.boundsOf(ByteBuffer.wrap(frame)).windowBytes())
          .isEqualTo(kibibytes << 10);
    }
  }

  /// Zeros, noise or text, which give the three types of block.
  private static byte[] content(Random random) {
    byte[] content = new byte[random.nextInt(1 << (1 + random.nextInt(19)))];
    int letters = new int[] {1, 256, 8}[random.nextInt(3)];
    for (int i = 0; i < content.length; i++) {
      content[i] = (byte) random.nextInt(letters);
    }
    return content;
  }

  private static byte[] frame(byte[] content, Random random) {
    try (ZstdCompressCtx codec = new ZstdCompressCtx()) {
      return codec
          .setLevel(1)
          .setChecksum(random.nextBoolean())
          .setContentSize(random.nextBoolean())
          .compress(content);
    }
  }
}
