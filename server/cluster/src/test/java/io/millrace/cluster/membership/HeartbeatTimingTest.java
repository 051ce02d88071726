package io.millrace.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.config.BrokerConfigs;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeartbeatTimingTest {
  @ParameterizedTest(name = "interval {0}, session {1}, controller {2}")
  @CsvSource({
    "400, 2000, 2000, 400",
    "2000, 2000, 2000, 666",
    "2000, 9000, 9000, 2000",
    "2000, 9000, 2000, 666",
    "2147483647, 2147483647, 600, 200",
    "0, 0, 0, 10",
    "-5, -5, 2000, 10"
  })
  void severalHeartbeatsFitIntoTheSessionOfTheController(
      String interval, String session, long controller, long pace) {
    HeartbeatTiming timing =
        HeartbeatTiming.of(
            BrokerConfigs.read(
                Map.of(
                    "broker.heartbeat.interval.ms", interval,
                    "broker.session.timeout.ms", session)));
    assertThat(timing.under(Duration.ofMillis(controller)).pace().toMillis()).isEqualTo(pace);
  }
}
