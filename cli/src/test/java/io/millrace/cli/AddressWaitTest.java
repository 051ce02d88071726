package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.BrokerConfig;
import io.millrace.config.Listener;
import io.millrace.config.Machine;
import io.millrace.config.ServerProperties;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.host.Net.Endpoint;
import io.millrace.host.jdk.JdkHost;
import java.io.IOException;
import java.net.BindException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AddressWaitTest {
  private static final String LATE = "late.example";

  private final Net real = new JdkHost((_, _) -> {}).net();
  private long nowNanos;

  /// Time passes only by sleeping.
  private final Clock clock =
      new Clock() {
        @Override
        public long wallMs() {
          return nowNanos / 1_000_000;
        }

        @Override
        public long nanos() {
          return nowNanos;
        }

        @Override
        public void sleep(Duration duration) {
          nowNanos += duration.toNanos();
        }

        @Override
        public boolean await(Lock lock, Condition condition, Deadline deadline) {
          throw new UnsupportedOperationException();
        }
      };

  /// Waits on a machine that gets the name [#LATE] after 2 s, and its address after `delay`.
  private void await(Duration delay, String... settings) throws Exception {
    Net net =
        new Net() {
          @Override
          public Listener listen(Endpoint endpoint) throws IOException {
            if (clock.wallMs() < 2_000) {
              throw new UnknownHostException(endpoint.host());
            }
            if (nowNanos < delay.toNanos()) {
              throw new BindException("Cannot assign requested address");
            }
            return real.listen(new Endpoint("127.0.0.1", endpoint.port()));
          }

          @Override
          public Connection connect(Endpoint endpoint, Deadline deadline) {
            throw new UnsupportedOperationException();
          }
        };
    ServerProperties.Builder properties = ServerProperties.builder().put("log.dirs", "/d", "test");
    List.of(settings).forEach(properties::set);
    Machine machine = new Machine(() -> LATE, _ -> false, 1 << 28);
    new AddressWait(net, clock).await(BrokerConfig.of(properties.build(), machine).network());
  }

  @ParameterizedTest
  @ValueSource(strings = {"listeners=PLAINTEXT://", "http.listeners=http://"})
  void aLateAddressIsWaitedFor(String setting) throws Exception {
    await(Duration.ofSeconds(20), setting + LATE + ":9092");
    assertThat(clock.wallMs()).isEqualTo(20_000);
  }

  @Test
  void anAddressThatDoesNotComeEndsTheStartSoThatItIsTriedAgain() {
    assertThatThrownBy(() -> await(Duration.ofDays(1), "listeners=PLAINTEXT://" + LATE + ":9092"))
        .hasMessageContaining(LATE)
        .matches(failure -> StartFailure.mayPass(failure, false));
  }

  @Test
  void aNodeStartsWithoutItsHttpAddress() throws Exception {
    await(Duration.ofDays(1), "http.listeners=http://" + LATE + ":9404");
    assertThat(clock.wallMs()).isEqualTo(AddressWait.LIMIT.toMillis());
  }
}
