package io.millrace.client.internal.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.client.error.ClientException;
import io.millrace.host.Clock;
import io.millrace.host.jdk.JdkHost;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class BufferMemoryTest {
  private final Clock clock = new JdkHost((task, failure) -> failure.printStackTrace()).clock();

  @Test
  void whatDoesNotFitTakesNothing() {
    BufferMemory memory = new BufferMemory(clock, 100);
    assertThat(memory.tryTake(60)).isTrue();
    assertThat(memory.tryTake(60)).isFalse();
    assertThat(memory.tryTake(40)).isTrue();
    assertThatExceptionOfType(ClientException.BufferFull.class)
        .isThrownBy(() -> memory.take(1, clock.deadlineIn(Duration.ZERO)));
  }

  @Test
  void aRecordLargerThanAllMayHaveItAlone() {
    BufferMemory memory = new BufferMemory(clock, 100);
    assertThat(memory.tryTake(500)).isTrue();
    assertThat(memory.tryTake(1)).isFalse();
    memory.release(500);
    assertThat(memory.tryTake(1)).isTrue();
  }
}
