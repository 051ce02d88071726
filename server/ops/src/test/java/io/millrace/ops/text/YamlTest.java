package io.millrace.ops.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.schema.text.JsonLine;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

final class YamlTest {
  private static String yaml(String... values) {
    StringWriter out = new StringWriter();
    Yaml.list(List.of(values), new PrintWriter(out));
    return out.toString();
  }

  @Test
  void objectsAndListsAreBlocks() {
    assertThat(yaml()).isEqualTo("[]\n");
    assertThat(yaml("{\"a\":1,\"b\":{\"c\":null,\"d\":[]},\"e\":[[\"k\",true],{}]}", "{\"a\":2}"))
        .isEqualTo(
            """
            - a: 1
              b:
                c: null
                d: []
              e:
                - - k
                  - true
                - {}
            - a: 2
            """);
  }

  @Test
  void textStaysText() {
    String texts = "|7|-1|0x1f|1e3|e3|1:30|.inf|~|null|No|y|TRUE|2026-12-24|a: b|a #b|- a|*a| a|<<";
    for (String text : texts.split("\\|", -1)) {
      String quoted = JsonLine.quoted(text);
      assertThat(yaml("{" + quoted + ":" + quoted + "}"))
          .isEqualTo("- " + quoted + ": " + quoted + "\n");
    }
    assertThat(yaml("\"orders-eu.v1\"")).isEqualTo("- orders-eu.v1\n");
  }

  @Test
  void whatATerminalWouldObeyIsEscaped() {
    assertThat(yaml(JsonLine.quoted("a\n\033\205\"\\é" + Character.toString(0xe0001))))
        .isEqualTo("- \"a\\n\\u001b\\u0085\\\"\\\\é\\U000e0001\"\n");
    assertThat(yaml(JsonLine.quoted("true\n"))).isEqualTo("- \"true\\n\"\n");
  }

  @Test
  void numbersStayNumbers() {
    assertThat(yaml("1e3", "1.5E-7", "0.10")).isEqualTo("- 1.0e+3\n- 1.5e-7\n- 0.10\n");
  }

  @Test
  void aLongKeyIsMarkedAsOne() {
    String key = "k".repeat(2000);
    assertThat(yaml("{\"" + key + "\":1}")).isEqualTo("- ? " + key + "\n  : 1\n");
  }
}
