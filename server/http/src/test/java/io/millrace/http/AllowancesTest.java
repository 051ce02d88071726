package io.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.host.jdk.JdkHost;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class AllowancesTest {
  @Test
  void ofBodiesThatWaitForEachOtherOneIsRefusedAndTheOtherGoesOn() throws InterruptedException {
    Host host = new JdkHost((_, _) -> {});
    Allowances allowances = new Allowances(host.clock(), new HttpLimits(10, 100, 100, 1000));
    AtomicInteger stored = new AtomicInteger();
    allowances.take(50, 0);
    allowances.take(50, 0);
    Tasks.Body body =
        () -> {
          try {
            allowances.take(10, 50);
            stored.incrementAndGet();
          } catch (HttpError e) {
            allowances.release(50);
          }
        };

    Tasks.Task first = host.tasks().start("first", body);
    host.tasks().start("second", body).join();
    first.join();

    assertThat(stored).hasValue(1);
  }
}
