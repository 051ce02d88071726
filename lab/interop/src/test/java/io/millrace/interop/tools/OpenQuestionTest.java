package io.millrace.interop.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.Shell;
import io.millrace.interop.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A command acts only on what its question has described, however long the question stays open.
@Tag("interop")
final class OpenQuestionTest {
  @RegisterExtension
  private static final TestCluster CLUSTER = TestCluster.millrace().nodes(1).extension();

  private Shell shell;

  @BeforeEach
  void openShell(@TempDir Path folder) {
    shell = new Shell(folder, CLUSTER.bootstrap());
  }

  @ParameterizedTest
  @CsvSource({
    "trimmed, topic trim trimmed --all",
    "purged, topic delete purged --purge",
    "deleted, topic delete deleted",
    "sought, group seek billing --topics sought --to end"
  })
  void sparesATopicThatTakesTheName(String topic, String command) throws Exception {
    create(topic, "old");

    Shell.Result refused =
        Question.confirmAfter(
            shell,
            command,
            () -> {
              run("topic delete %s --yes".formatted(topic));
              return create(topic, "new");
            });

    assertRefused(refused, "'" + topic + "'");
    assertThat(run("consume " + topic)).contains("new");
    assertThat(
            CLUSTER
                .admin()
                .listConsumerGroupOffsets("billing")
                .partitionsToOffsetAndMetadata()
                .get())
        .isEmpty();
  }

  @Test
  void purgeSparesATopicThatIsUndeleted() throws Exception {
    String id = create("orders", "kept");
    for (String option : new String[] {"", " --id=" + id}) {
      run("topic delete orders --yes");

      assertRefused(
          Question.confirmAfter(
              shell, "topic delete orders --purge" + option, () -> run("topic undelete orders")),
          "'orders'");
      assertThat(run("consume orders")).contains("kept");
    }
  }

  @Test
  void seekSparesAGroupThatHasMoved() throws Exception {
    create("events", "first");
    run("group seek audit --topics events --to start --yes");

    assertRefused(
        Question.confirmAfter(
            shell, "group seek audit --to start", () -> run("group seek audit --to end --yes")),
        "group 'audit'");
  }

  @Test
  void otherTopicsAndNewRecordsDoNotStopACommand() throws Exception {
    create("logs", "first");

    Shell.Result trimmed =
        Question.confirmAfter(shell, "topic trim logs --all", () -> run("produce logs <<< second"));
    assertThat(trimmed.exitCode()).as("%s", trimmed).isZero();
    assertThat(run("consume logs")).contains("second").doesNotContain("first");

    Shell.Result purged =
        Question.confirmAfter(shell, "topic delete log\\* --purge", () -> create("logs-2", "kept"));
    assertThat(purged.exitCode()).as("%s", purged).isZero();
    assertThat(CLUSTER.admin().listTopics().names().get())
        .contains("logs-2")
        .doesNotContain("logs");
  }

  /// Creates a topic with one record, and returns its id.
  private String create(String topic, String value) throws Exception {
    run("topic create %s -p 1".formatted(topic));
    run("produce %s <<< %s".formatted(topic, value));
    return CLUSTER.admin().listTopics().namesToListings().get().entrySet().stream()
        .filter(each -> each.getKey().equals(topic))
        .map(each -> each.getValue().topicId().toString())
        .findFirst()
        .orElseThrow();
  }

  private String run(String arguments) throws Exception {
    Shell.Result result = shell.run("millrace " + arguments);
    assertThat(result.exitCode()).as("%s", result).isZero();
    return result.out();
  }

  private static void assertRefused(Shell.Result result, String target) {
    assertThat(result.exitCode()).as("%s", result).isOne();
    assertThat(result.out()).contains(target, "has changed since the question");
  }
}
