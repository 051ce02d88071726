package io.millrace.schema.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class PrintableTest {
  private static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void whatATerminalWouldObeyIsEscaped() {
    assertThat(Printable.text("Zürich 東京 🙂")).isEqualTo("Zürich 東京 🙂");
    assertThat(Printable.text("a\u001b[31m\u009b2J\u202e\r\n\\\""))
        .isEqualTo("a\\u{1b}[31m\\u{9b}2J\\u{202e}\\r\\n\\\\\\\"");
    assertThat(Printable.quoted(utf8("x\0y"))).isEqualTo("\"x\\u{0}y\"");
  }

  @Test
  void bytesThatAreNoTextAreShownOneByOne() {
    byte[] bytes = {'a', (byte) 0xff, (byte) 0xc3, (byte) 0xa4, (byte) 0xe2, (byte) 0x82, 'b'};
    assertThat(Printable.quoted(ByteBuffer.wrap(bytes))).isEqualTo("\"a\\xffä\\xe2\\x82b\"");
    assertThat(Printable.quoted(ByteBuffer.wrap(new byte[] {(byte) 0xe2, (byte) 0x82})))
        .isEqualTo("\"\\xe2\\x82\"");
    assertThat(JsonLine.of(ByteBuffer.wrap(bytes))).isEqualTo("{\"base64\":\"Yf/DpOKCYg==\"}");
    assertThat(JsonLine.of(utf8("\u001b🙂\""))).isEqualTo("\"\\u001b🙂\\\"\"");
    assertThat(JsonLine.of((ByteBuffer) null)).isEqualTo("null");
  }

  @Test
  void noBytesBringAControlCharacter() {
    for (long seed = 0; seed < 2_000; seed++) {
      byte[] bytes = new byte[50];
      new SplittableRandom(seed).nextBytes(bytes);
      for (String text :
          new String[] {
            Printable.quoted(ByteBuffer.wrap(bytes)),
            JsonLine.quoted(new String(bytes, StandardCharsets.UTF_16))
          }) {
        assertThat(text.codePoints()).as("seed %d", seed).allMatch(Printable::isHarmless);
      }
    }
  }
}
