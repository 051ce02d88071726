package io.millrace.interop.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.Shell;
import io.millrace.interop.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `topic delete --purge` destroys only what its question has listed.
@Tag("interop")
final class PurgeQuestionTest {
  @TempDir private Path folder;

  @Test
  void purgeSparesATopicThatIsUndeletedWhileItAsks() throws Exception {
    try (TestCluster cluster = TestCluster.millrace().nodes(1).create(folder)) {
      cluster.start();
      Shell shell = new Shell(folder, cluster.bootstrap());
      shell.run("millrace topic create orders").good();
      assertThat(shell.run("echo kept | millrace produce orders").exitCode()).isZero();
      String id =
          cluster.admin().listTopics().listings().get().stream()
              .filter(topic -> topic.name().equals("orders"))
              .findFirst()
              .orElseThrow()
              .topicId()
              .toString();

      for (String option : new String[] {"", " --id=" + id}) {
        shell.run("millrace topic delete orders --yes").good();
        Shell.Result refused =
            Question.confirmAfter(
                shell,
                "topic delete orders --purge" + option,
                () -> shell.run("millrace topic undelete orders").good());

        assertThat(refused.exitCode()).as("%s", refused).isNotZero();
        assertThat(refused.out())
            .contains(option.isEmpty() ? "did not list orders" : "no deleted topic 'orders'");
        assertThat(shell.run("millrace consume orders").out()).contains("kept");
      }

      Shell.Result purged =
          Question.confirmAfter(
              shell,
              "topic delete ord\\* --purge",
              () -> shell.run("millrace topic create orders-2").good());
      assertThat(purged.exitCode()).as("%s", purged).isZero();
      assertThat(cluster.admin().listTopics().names().get()).containsExactly("orders-2");
    }
  }
}
