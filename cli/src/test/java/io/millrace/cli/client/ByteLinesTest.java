package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ByteLinesTest {
  private static InputStream of(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> all(String text) throws IOException {
    ByteLines lines = new ByteLines(of(text));
    List<String> all = new ArrayList<>();
    for (byte[] line = lines.next(); line != null; line = lines.next()) {
      all.add(new String(line, StandardCharsets.UTF_8));
    }
    return all;
  }

  @Test
  void linesEndAsOnAnySystem() throws Exception {
    assertThat(all("\ufeffa\r\n\nb\rc\n\u00fc")).containsExactly("a", "", "b\rc", "\u00fc");
    assertThat(all("")).isEmpty();
    assertThat(all("\n")).containsExactly("");
  }

  /// With interactive input, the first record would otherwise wait for the second.
  @Test
  void aShortLineDoesNotWaitForTheNext() throws Exception {
    InputStream nothingMore =
        new InputStream() {
          @Override
          public int read() {
            throw new AssertionError("it has waited for more");
          }

          @Override
          public int read(byte[] bytes, int offset, int length) {
            return read();
          }
        };
    ByteLines lines = new ByteLines(new SequenceInputStream(of("a\n"), nothingMore));
    assertThat(lines.next()).containsExactly('a');
  }
}
