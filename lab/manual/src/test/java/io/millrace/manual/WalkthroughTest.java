package io.millrace.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows on small pages that mistakes are found. They need only bash, and take milliseconds.
@Timeout(300)
final class WalkthroughTest {
  @TempDir Path folder;

  @Test
  void commandsShareVariablesAndTheDirectory() throws Exception {
    follow(
        page(
            """
            ```sh
            mkdir basket && cd basket
            fruit=plum   # a comment
            cat > color <<'END'
            blue
            END
            echo $fruit \\
              is
            cat ../basket/color
            ```

            ```
            plum is
            blue
            ```
            """));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "false",
        "false | cat",
        "false && true",
        "false; true",
        "(false; true)",
        "echo $(false)",
        "echo $(false) && true",
        "echo $(false && true)"
      })
  void aFailingCommandIsFound(String command) {
    assertFails(page("```sh\ntrue\n" + command + "\n```"), "page.md:3: " + command, "exit code 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a\nb\nc", "b\na", "a\n b", ""})
  void aWrongOutputIsFound(String shown) {
    assertFails(
        page("```sh\necho a\necho b\n```\n\n```\n" + shown + "\n```"), "page.md:7: the page shows");
  }

  @Test
  void eachCommandOfATranscriptIsCompared() {
    assertFails(page("```\n$ echo a\na\n$ echo b\nc\n```"), "page.md:5: the page shows");
  }

  @Test
  void spansAndBlocksInListsAreRun() {
    assertFails(page("A `name`,\nand `bin/millrace absent`."), "page.md:2", "exit code 127");
    assertFails(page("- Try:\n  ```sh\n  false\n  ```"), "page.md:3: false");
  }

  @Test
  void javaThatDoesNotCompileIsFound() {
    assertFails(page("```java\nint a = ;\n```"), "page.md:2", "does not compile");
  }

  @Test
  void onlyTheNamedValueMayVary() throws Exception {
    follow(withVaryingSeconds("3 records in 17 s", "3 records in 2 s"));
    assertFails(withVaryingSeconds("4 records in 17 s", "3 records in 2 s"), "the page shows");
    assertFails(withVaryingSeconds("3 records in NaN s", "3 records in 2 s"), "the page shows");
    assertFails(withVaryingSeconds("3 records", "3 records"), "Remove that rule");
  }

  @Test
  void aPromisedTextMustBePrinted() {
    Plan page = page("```sh\necho plum\n```");
    page.step("echo").prints("pear");
    assertFails(page, "page.md:2", "pear");
  }

  @Test
  void aBlockThatCannotBeRunNeedsAnExemption() throws Exception {
    Plan page = page("```\na -> b\n```");
    assertFails(page, "page.md:2", "exempt it");
    page.step("a -> b").exempt("a picture");
    follow(page);
  }

  @Test
  void indentedAndQuotedBlocksAreNotOverlooked() {
    assertFails(page("Then:\n\n    true"), "page.md:3", "exempt it");
    assertFails(page("> ```sh\n> true\n> ```"), "page.md:1", "exempt it");
  }

  @Test
  void anExemptionMustFitExactlyOneStep() {
    Plan page = page("```sh\necho a\necho b\n```");
    assertThatThrownBy(() -> page.step("echo c").exempt("gone")).hasMessageContaining("fits []");
    assertThatThrownBy(() -> page.step("echo").exempt("wide"))
        .hasMessageContaining("fits [page.md:2, page.md:3]");
    assertThatThrownBy(() -> page.exemptSection("Gone", "gone"))
        .hasMessageContaining("Remove its exemption");
  }

  @Test
  void noProcessIsLeft() throws Exception {
    Plan page =
        page(
            """
            ```sh
            sleep 1000 & echo $! >> pids
            bash -c 'echo $$ >> pids; echo started; exec sleep 1000'
            ```
            """);
    page.step("started").runsUntil("started");
    follow(page);
    assertThat(Files.readAllLines(folder.resolve("pids"))).hasSize(2);
    for (String pid : Files.readAllLines(folder.resolve("pids"))) {
      // A zombie counts as alive, but has no command.
      while (ProcessHandle.of(Long.parseLong(pid)).flatMap(p -> p.info().command()).isPresent()) {
        Thread.sleep(10);
      }
    }
  }

  private static Plan withVaryingSeconds(String printed, String shown) {
    Plan page = page("```\n$ echo " + printed + "\n" + shown + "\n```");
    page.step("echo").varies("in \\d+ s");
    return page;
  }

  private static Plan page(String markdown) {
    return Plan.ofBlocksAndSpans("page.md", markdown);
  }

  private void assertFails(Plan page, String... message) {
    assertThatThrownBy(() -> follow(page))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(message);
  }

  private void follow(Plan page) throws Exception {
    var examples = new JavaExamples("", Files.createTempDirectory(folder, "jars"), folder);
    try (var shell = new Shell(folder, System.getenv(), folder)) {
      new Walkthrough(shell, new Server(shell), examples).follow(page);
    }
  }
}
