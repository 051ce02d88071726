import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// What is wrapped in a Markdown file, and what stays as it is.
final class MarkdownTest {
  private static final String LONG = "word ".repeat(25).strip();

  @Test
  void paragraphsAndItemsAreWrapped() {
    String text = LONG + "\n\n- " + LONG + "\n  more\n1. one\n";
    assertThat(Markdown.wrap(text))
        .isEqualTo(
            """
            %s
            %s

            - %s
              %s more
            1. one
            """
                .formatted(words(20), words(5), words(19), words(6)));
  }

  @Test
  void codeSpansAreNotBroken() {
    String span = "`" + LONG + "`";
    assertThat(Markdown.wrap("one " + span + ", two")).isEqualTo("one\n" + span + ",\ntwo\n");
  }

  @Test
  void linesDoNotBecomeItems() {
    assertThat(Markdown.wrap(words(20) + " - x")).isEqualTo(words(20) + " -\nx\n");
  }

  @Test
  void codeTablesAndHeadingsStay() {
    String text =
        """
        # %1$s
        ```
        %1$s
        ```
        | %1$s |

            %1$s
        """
            .formatted(LONG);
    assertThat(Markdown.wrap(text)).isEqualTo(text);
  }

  private static String words(int count) {
    return "word ".repeat(count).strip();
  }
}
