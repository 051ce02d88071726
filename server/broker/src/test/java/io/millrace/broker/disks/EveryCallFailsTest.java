package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Series;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A short life of a node runs again and again, and each time another call of its disks or sockets
/// fails ([CallFailure]). A service manager restarts the process, with the page cache as it was.
/// After a final power cut every acknowledged record is there.
@Tag("slow")
final class EveryCallFailsTest {
  private static final int SAMPLE = 24;

  static List<Arguments> cases() {
    List<Arguments> cases = new ArrayList<>();
    try (NodeLife life = new NodeLife()) {
      life.live();
      for (CallFailure how : CallFailure.values()) {
        for (int call = 1; call <= how.callsOf(life.machine()); call++) {
          cases.add(Arguments.of(how, call));
        }
      }
      life.checkAllStepsHappened();
      life.check();
    }
    Collections.shuffle(cases, new Random(1));
    return Series.sample(cases, SAMPLE);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void nothingAcknowledgedIsLost(CallFailure how, int call) {
    try (NodeLife life = new NodeLife()) {
      life.fail(how, call);
      try {
        life.live();
        life.check();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "after " + how + " " + life.machine().disk().faults().failedCall(), e);
      }
      assertThat(life.hasFailed()).isTrue();
    }
  }
}
