package io.millrace.interop.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The commands for topics, records and groups, as people and scripts use them.
@Timeout(600)
@Tag("interop")
final class CommandsTest {
  @RegisterExtension static final BrokerProcessExtension BROKER = BrokerProcessExtension.with();

  @TempDir Path folder;

  @BeforeAll
  static void createSource() throws Exception {
    BROKER.clients().createTopic("src", 1);
  }

  private Shell.Result sh(String line) throws Exception {
    return new Shell(folder, BROKER.bootstrap()).run(line);
  }

  /// JSON lines hold the whole record, so they can copy a topic.
  @Test
  void linesOfJsonCopyATopic() throws Exception {
    sh("millrace topic create full copy -p 3").good();
    Files.write(
        folder.resolve("latin"), "gr\u00fcn:caf\u00e9\r\n".getBytes(StandardCharsets.ISO_8859_1));
    sh("millrace produce full -s : latin").good();
    sh("printf 'a:1\\nb:2\\na:' | millrace produce full -s : --null -H h=1 -H h=2 --at 2024-01-02T03:04:05Z")
        .good();
    sh("millrace consume full -o jsonl > lines && millrace produce copy -i jsonl lines").good();
    String fields = "-o '%p %o %x %d %h\\n'";
    String copied = sh("millrace consume copy " + fields + " | sort").good();
    assertThat(copied)
        .isEqualTo(sh("millrace consume full " + fields + " | sort").good())
        .contains("636166e9", "2024-01-02T03:04:05Z h=1,h=2");
    assertThat(copied.lines()).hasSize(4);
  }

  /// The command gives up on an unreachable address after 3 s, but waits for a busy broker.
  @Test
  void aBusyBrokerIsWaitedFor() throws Exception {
    BROKER.process().pause();
    Thread resuming =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    Thread.sleep(Duration.ofSeconds(6));
                    BROKER.process().resume();
                  } catch (IOException | InterruptedException e) {
                    throw new IllegalStateException(e);
                  }
                });
    assertThat(sh("millrace topic list").good()).contains("src");
    resuming.join();
  }

  /// Kafka's clients delete the topic and reuse its name. Its consumer resumes after the undelete.
  @Test
  void aDeletedTopicComesBackWithItsOffsets() throws Exception {
    KafkaClients kafka = BROKER.clients();
    kafka.createTopic("oops", 1, "retention.ms", "7200000");
    sh("seq 3 | millrace produce oops").good();
    kafka.commit("resumers", "oops", 2);
    try (var admin = kafka.admin()) {
      admin.deleteTopics(List.of("oops")).all().get();
      assertThat(kafka.hasCommitted("resumers")).isFalse();
    }
    kafka.createTopic("oops", 1);
    kafka.commit("resumers", "oops", 0);

    assertThat(
            sh("millrace topic undelete oops --as found && millrace topic describe found").good())
        .contains("undeleted oops as found", "retention.ms");

    try (var consumer = kafka.consumer("group.id", "resumers", "auto.offset.reset", "none")) {
      consumer.assign(KafkaClients.partitions("found", 1));
      assertThat(consumer.poll(Duration.ofMinutes(1))).extracting("value").containsExactly("3");
    }
    assertThat(kafka.committed("resumers", "oops")).isZero();
  }

  @Test
  void aGroupCommitsWhatWasPrinted() throws Exception {
    sh("seq 10 | millrace produce ten").good();
    assertThat(sh("millrace consume ten -g job -n 3").good()).isEqualTo("1\n2\n3\n");
    assertThat(sh("millrace group export job").good()).isEqualTo("ten\t0\t3\n");
    assertThat(sh("millrace consume ten -g job -n 2").good()).isEqualTo("4\n5\n");
    assertThat(sh("millrace group lag job").good())
        .contains("job has a lag of 5 records", "nobody consumes");
    assertThat(sh("millrace consume ten -g job").good()).isEqualTo("6\n7\n8\n9\n10\n");
    sh("millrace group seek job --to 8 --yes").good();
    assertThat(sh("millrace consume ten -g job").good()).isEqualTo("9\n10\n");
    assertThat(sh("millrace tail ten -n 2 --to end").good()).isEqualTo("9\n10\n");
    assertThat(sh("millrace consume ten --count").good()).isEqualTo("10\n");
    assertThat(sh("millrace topic list ten --sizes -o jsonl").good()).contains("\"records\":10,");
  }

  @Test
  void whoeverStopsReadingIsNoMistake() throws Exception {
    sh("seq 100000 | millrace produce many").good();
    assertThat(sh("millrace consume many | head -1").out()).isEqualTo("1\n");
    assertThat(sh("millrace consume many -g readers | head -1").err()).isEmpty();
    assertThat(sh("millrace topic list > /dev/full").exitCode()).isEqualTo(1);
  }

  /// The key is written with escapes, so that the locale of this test does not matter.
  @Test
  void theShellAndTheLocaleChangeNothing() throws Exception {
    String key = "\"$(printf 'm\\303\\274ller')\"";
    sh("cd() { echo no; }; pwd() { echo no; }; builtin() { :; }; export -f cd pwd builtin; unset LANG LC_ALL LC_CTYPE;"
            + " echo \"\" | millrace produce keys -k "
            + key
            + "; echo \"\" | LANG=xx_XX.UTF-8 millrace produce keys -k "
            + key)
        .good();
    assertThat(sh("millrace consume keys --decode hex -o '%k\\n'").good())
        .isEqualTo("6dc3bc6c6c6572\n".repeat(2));
  }

  @Test
  void aTerminalGetsEscapedTextAlsoIfInputIsAPipe() throws Exception {
    sh("printf 'a\\033[2K' | millrace produce escapes").good();
    assertThat(
            sh("script -qec 'true | \"$LAUNCHER\" consume escapes' /dev/null < /dev/null").good())
        .contains("a\\u{1b}[2K");
  }

  /// SIGTERM stands in for Ctrl-C, which a shell without a terminal hides from background jobs.
  @Test
  void aSignalAbortsATransaction() throws Exception {
    BROKER.clients().createTopic("aborted", 1);
    Shell.Result result =
        sh(
            """
            mkfifo input; "$LAUNCHER" produce aborted --transaction < input & exec 3> input; echo lost >&3
            until [ -n "$(millrace consume aborted --uncommitted)" ]; do sleep 0.1; done
            kill $!; exec 3>&-; wait $!
            """);
    assertThat(result.err()).contains("The transaction was aborted");
    assertThat(result.exitCode()).isEqualTo(143);
    sh("echo kept | millrace produce aborted").good();
    assertThat(sh("millrace consume aborted -f -n 1").good()).isEqualTo("kept\n");
  }

  /// Each is one line that says what is wrong, and changes nothing.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "consume nope | 3 | there is no such topic",
        "group lag nope | 3 | there is no such group",
        "consume src -p 7 | 3 | partition 7 does not exist",
        "consume src -g g --from start | 1 | do not go with it",
        "consume src -o xml | 1 | yaml, or a pattern with %k key",
        "copy src src | 1 | onto itself",
        "config get 9 | 1 | there is no broker 9",
        "produce src nofile | 1 | there is no file 'nofile'",
        "produce src --at tomorrow | 1 | is no time",
        "produce src --rate 0 | 1 | --rate",
        "produce src -i jsonl wrong | 1 | line 2 of wrong: 'valeu' is none of key, value",
        "topic delete src | 1 | Nothing was changed; --yes does it",
        "topic list --bootstrap '' | 1 | no address was given",
      })
  void mistakesAreOneLine(String command, int exitCode, String message) throws Exception {
    Files.writeString(folder.resolve("wrong"), "{\"value\":null}\n{\"valeu\":\"typo\"}\n");
    Shell.Result result = sh("millrace " + command);
    assertThat(result.err()).contains(message).hasLineCount(1);
    assertThat(result.exitCode()).isEqualTo(exitCode);
    assertThat(BROKER.clients().topics()).contains("src");
  }

  /// All commands share the variable that names the cluster.
  @Test
  void theClusterHasToBeNamedOnce() throws Exception {
    assertThat(sh("millrace cluster status").good()).contains(BROKER.bootstrap());
  }

  @Test
  void everyCommandHasHelp() throws Exception {
    List<String> commands = new ArrayList<>(List.of(""));
    for (String line : sh("millrace --help").good().lines().toList()) {
      if (line.matches("  [a-z]+ {2,}.*")) {
        commands.add(line.strip().split(" ", 2)[0]);
      }
    }
    assertThat(commands).contains("topic", "consume", "find", "group", "server");
    commands.removeAll(List.of("bench", "chaos"));
    for (String command : commands) {
      assertThat(sh("millrace " + command + " --help").good()).startsWith("Usage: millrace");
    }
  }
}
