package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The engine has a log appender for a node that is not in its configuration.
@Timeout(300)
@Tag("slow")
final class StaleAppenderTest {
  @Test
  void theNodeIsAddedInTheNextTerm(@TempDir Path directory) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.electAfter(Duration.ofSeconds(3));
      Quorum.Voter second = TestQuorum.voter(2);
      RatisMetadataLog log = quorum.start(1, TestQuorum.voters(1)).log();
      Quorum leader = log.quorum();
      quorum.commit("before");
      TestQuorum.Node joining = quorum.open(2, List.of());
      plantAppender(log, second);

      assertThatExceptionOfType(CommandFailedException.class)
          .isThrownBy(() -> leader.addVoter(second, Deadline.NEVER))
          .withMessageContaining("has resigned");
      quorum.commit("after");
      joining.log().follow(joining.recorder());
      leader.addVoter(second, Deadline.NEVER);

      assertThat(leader.describe().voters()).hasSize(2);
    }
  }

  @Test
  void theNodeBecomesAnObserverInTheNextTerm(@TempDir Path directory) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.electAfter(Duration.ofSeconds(3));
      Quorum.Voter second = TestQuorum.voter(2);
      RatisMetadataLog log = quorum.start(1, TestQuorum.voters(1)).log();
      quorum.commit("before");
      plantAppender(log, second);
      TestQuorum.Node joining = quorum.start(2, List.of());

      while (log.quorum().describe().observers().isEmpty()) {
        var _ = log.answer(RpcMessage.of(RpcMessage.OBSERVE, Peers.encode(second)));
        quorum.host.clock().sleep(QuorumRpc.RETRY_PAUSE);
      }

      quorum.commit("after");
      quorum.assertAllEqual();
      assertThat(joining.recorder().names()).contains("before", "after");
    }
  }

  /// Otherwise only a rare race inside the engine leads to this state.
  private static void plantAppender(RatisMetadataLog leader, Quorum.Voter node) throws Exception {
    Object role = field(((RunningEngine) field(leader, "running")).division(), "role");
    Object state = Objects.requireNonNull(((AtomicReference<?>) field(role, "leaderState")).get());
    Method add = state.getClass().getDeclaredMethod("addAndStartSenders", Collection.class);
    add.setAccessible(true);
    add.invoke(state, Peers.peers(List.of(node)));
  }

  static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
