package io.millrace.mirror.sync;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Tasks;
import io.millrace.mirror.state.Steps;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class StepsTest {
  @Test
  void aFailureDoesNotHideAnInterruption() {
    Tasks.Body failing =
        () -> {
          throw new IOException("second");
        };

    assertThatThrownBy(
            () ->
                Steps.both(
                    () -> {
                      throw new InterruptedException();
                    },
                    failing))
        .isInstanceOf(InterruptedException.class);
    assertThatThrownBy(
            () ->
                Steps.both(
                    () -> {
                      throw new IOException("first");
                    },
                    failing))
        .hasMessage("second");
  }
}
