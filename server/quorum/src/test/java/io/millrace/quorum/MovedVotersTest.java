package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.Uuid;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MovedVotersTest {
  private static final Voter KNOWN = new Voter(1, new Uuid(1, 1), "CONTROLLER", "known", 9093);
  private static final Voter MOVED = new Voter(1, new Uuid(1, 1), "CONTROLLER", "moved", 9093);

  private final Set<Voter> reachable = new HashSet<>(Set.of(KNOWN, MOVED));

  private boolean mayBeCopy;
  private final QuorumTransport voters =
      Addresses.redirect(
          (to, message, _) -> {
            assertThat(message.get()).isEqualTo((byte) 7);
            if (!reachable.contains(to)) {
              throw new ConnectException(to.host());
            }
            return ByteBuffer.wrap(to.host().getBytes(java.nio.charset.StandardCharsets.US_ASCII));
          },
          _ -> MOVED,
          _ -> !mayBeCopy);

  private String call() throws Exception {
    ByteBuffer answer = voters.call(KNOWN, ByteBuffer.wrap(new byte[] {7}), Deadline.NEVER);
    return new String(answer.array(), java.nio.charset.StandardCharsets.US_ASCII);
  }

  @Test
  void whereNobodyAnswersTheAddressOfTheQuorumIsTried() throws Exception {
    assertThat(call()).isEqualTo("moved");
    reachable.remove(MOVED);
    assertThat(call()).isEqualTo("known");
    reachable.clear();
    assertThatThrownBy(this::call).isInstanceOf(ConnectException.class).hasMessage("known");
  }

  @Test
  void aCopyOfAClusterDoesNotCallTheOriginal() {
    mayBeCopy = true;
    reachable.remove(MOVED);
    assertThatThrownBy(this::call).isInstanceOf(ConnectException.class).hasMessage("moved");
  }
}
