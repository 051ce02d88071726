package io.millrace.schema.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JsonLineTest {
  @Test
  void writesEveryKindOfValue() {
    JsonLine line =
        new JsonLine()
            .put("text", "a/\"\\\n")
            .put("none", (String) null)
            .put("number", -1)
            .put("flag", true)
            .put("bytes", ByteBuffer.wrap(new byte[] {-1}))
            .put("list", List.of("1", "[]"))
            .raw("raw", "1.10");
    assertThat(line.toString().replace('"', '\''))
        .isEqualTo(
            "{'text':'a/\\'\\\\\\u000a','none':null,'number':-1,'flag':true,"
                + "'bytes':{'base64':'/w=='},'list':[1,[]],'raw':1.10}");
  }

  /// The text is long enough for surrogate pairs to straddle the generator's buffers.
  @Test
  void escapesExactlyTheUnsafeCharacters() {
    StringBuilder text = new StringBuilder();
    StringBuilder expected = new StringBuilder("\"");
    for (int code = 0; code <= Character.MAX_CODE_POINT; code += code < 0x20000 ? 1 : 61) {
      text.appendCodePoint(code).append('.');
      if (Printable.isHarmless(code)) {
        expected.append(code == '"' || code == '\\' ? "\\" : "").appendCodePoint(code);
      } else {
        for (char unit : Character.toChars(code)) {
          expected.append("\\u%04x".formatted((int) unit));
        }
      }
      expected.append('.');
    }
    assertThat(JsonLine.quoted(text.toString())).isEqualTo(expected + "\"");
  }
}
