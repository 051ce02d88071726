package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connection.NoResponseException;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class RetriesTest {
  private final StringWriter err = new StringWriter();

  private String sendAfter(IOException... failures) throws Exception {
    Queue<IOException> left = new ArrayDeque<>(List.of(failures));
    return new Retries(new PrintWriter(err))
        .despiteLostNodes(
            () -> {
              if (!left.isEmpty()) {
                throw left.remove();
              }
              return "response";
            });
  }

  @Test
  void aRequestIsRepeatedAfterANodeHasDiedOrHung() throws Exception {
    assertThat(sendAfter(new EOFException("closed"), new NoResponseException("silent")))
        .isEqualTo("response");
    assertThat(err.toString().lines())
        .containsExactly("millrace: closed; trying again", "millrace: silent; trying again");
  }

  @Test
  void theThirdLostNodeEndsIt() {
    IOException lost = new EOFException("closed");
    assertThatThrownBy(() -> sendAfter(lost, lost, lost)).isSameAs(lost);
  }

  @Test
  void aRefusedConnectionEndsItAtOnce() {
    assertThatThrownBy(() -> sendAfter(new ConnectException("refused"))).hasMessage("refused");
    assertThat(err.toString()).isEmpty();
  }
}
