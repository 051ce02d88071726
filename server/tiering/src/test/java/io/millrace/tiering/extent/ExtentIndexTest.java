package io.millrace.tiering.extent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The stored format of an extent's index. Every later version has to read these bytes.
final class ExtentIndexTest {
  private static final String GOLDEN =
      """
      0000
      00000002
      0000000000000009 0000018bcfe56800 00000000 00000100 cafebabe
      0000000100000000 ffffffffffffffff 00000100 00000050 00000001
      00000002
      0000000000000007 0000000000000002 0000000000000005 0000018bcfe56801 01
      0000000000000008 0000000000000003 0000000000000006 0000018bcfe56802 00
      010203
      """;

  private static final ExtentIndex INDEX =
      new ExtentIndex(
          List.of(
              new ExtentIndex.Block(9, 1_700_000_000_000L, 0, 256, 0xcafebabe),
              new ExtentIndex.Block(1L << 32, -1, 256, 80, 1)),
          List.of(
              new ExtentIndex.Transaction(7, 2, 5, 1_700_000_000_001L, true),
              new ExtentIndex.Transaction(8, 3, 6, 1_700_000_000_002L, false)),
          bytes("010203"));

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replaceAll("\\s", "")));
  }

  @Test
  void anIndexHasItsGoldenBytes() throws IOException {
    assertThat(INDEX.encode()).isEqualTo(bytes(GOLDEN));
    assertThat(ExtentIndex.decode(bytes(GOLDEN))).isEqualTo(INDEX);
  }

  @Test
  void anEmptyIndexHasOnlyItsVersionAndCounts() throws IOException {
    ExtentIndex empty = new ExtentIndex(List.of(), List.of(), bytes(""));

    assertThat(empty.encode()).isEqualTo(bytes("0000 00000000 00000000"));
    assertThat(ExtentIndex.decode(empty.encode())).isEqualTo(empty);
  }

  /// The input is "123456789", whose checksum the definition of CRC32C gives.
  @Test
  void theChecksumIsCrc32c() {
    assertThat(ExtentIndex.checksum(bytes("313233343536373839"))).isEqualTo(0xe3069283);
  }

  @Test
  void aLaterFormatIsRefused() {
    assertThatThrownBy(() -> ExtentIndex.decode(bytes(GOLDEN).putShort(0, (short) 1)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("format 1");
  }

  @Test
  void anOffsetIsInTheFirstBlockThatReachesIt() {
    assertThat(LongStream.of(0, 9, 10, 1L << 32, (1L << 32) + 1).mapToObj(INDEX::blockOf))
        .containsExactly(0, 0, 1, 1, 2);
  }
}
