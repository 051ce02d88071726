package io.millrace.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class DetachedOutputTest {
  private static final Duration FOREVER = Duration.ofHours(1);

  private final Semaphore reading = new Semaphore(0);
  private final ByteArrayOutputStream read = new ByteArrayOutputStream();

  private DetachedOutput start(Duration timeout) {
    var pipe =
        new PrintStream(read) {
          @Override
          public void write(byte[] bytes, int offset, int length) {
            reading.acquireUninterruptibly();
            super.write(bytes, offset, length);
            reading.release();
          }
        };
    var output = new DetachedOutput(pipe, 100, timeout);
    output.start();
    return output;
  }

  @Test
  void aLineIsOutWhenItsWriteReturns() {
    reading.release();
    PrintStream log = new PrintStream(start(FOREVER), false, UTF_8);
    StringBuilder expected = new StringBuilder();

    for (int i = 0; i < 100; i++) {
      Thread.currentThread().interrupt();
      log.print("line " + i + "\n");
      expected.append("line ").append(i).append('\n');

      assertThat(Thread.interrupted()).isTrue();
      assertThat(read.toString(UTF_8)).isEqualTo(expected.toString());
    }
  }

  @Test
  void aStalledReaderCostsLinesAndStopsNobody() {
    DetachedOutput output = start(Duration.ofMillis(1));
    PrintStream log = new PrintStream(output, false, UTF_8);

    for (int i = 0; i < 25; i++) {
      log.print("123456789\n");
    }
    reading.release();
    output.drain(FOREVER);
    log.print("again\n");
    output.drain(FOREVER);

    assertThat(read.toString(UTF_8))
        .isEqualTo(
            "123456789\n".repeat(10)
                + "\nmillrace: 150 bytes of this log were dropped, because nothing read them\nagain\n");
  }
}
