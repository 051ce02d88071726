package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PropertiesTextTest {
  private static final String TEXT = "# Größe\nbroker.rack=München\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aFileIsReadWithAndWithoutAByteOrderMark(String charset) {
    assertThat(decode(TEXT, Charset.forName(charset))).isEqualTo(TEXT);
    assertThat(decode("\uFEFF" + TEXT, Charset.forName(charset))).isEqualTo(TEXT);
  }

  @Test
  void aCodePageIsReadAsFarAsItDoesNotMatter() {
    assertThat(decode("# Größe\nnum.partitions=3", StandardCharsets.ISO_8859_1))
        .endsWith("\nnum.partitions=3");
    assertThatThrownBy(() -> decode(TEXT, StandardCharsets.ISO_8859_1))
        .hasMessageContaining("save the file as UTF-8")
        .hasMessageEndingWith("(f:2)");
  }

  @Test
  void anEmptyFileIsEmpty() {
    assertThat(decode("", StandardCharsets.UTF_8)).isEmpty();
    assertThat(decode("\uFEFF", StandardCharsets.UTF_8)).isEmpty();
  }

  private static String decode(String text, Charset charset) {
    return PropertiesText.decode("f", text.getBytes(charset));
  }
}
