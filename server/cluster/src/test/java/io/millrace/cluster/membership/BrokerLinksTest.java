package io.millrace.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Both sides of the check, joined by the heartbeats of broker 5.
@Timeout(300)
final class BrokerLinksTest {
  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");
  private final BrokerLinks links = new BrokerLinks(host.clock());
  private final Set<Integer> refusing = new HashSet<>();
  private long incarnation;
  private List<String> hosts = List.of("host");
  private final List<Integer> running = new ArrayList<>(List.of(5));
  private final ControllerChannel controller =
      (_, _, request, _) ->
          BrokerHeartbeatResponse.builder()
              .candidate(links.onHeartbeat((BrokerHeartbeatRequest) request).orElse(null))
              .build();
  private final VoterProbe probe =
      new VoterProbe(
          host.tasks(),
          controller,
          candidate -> {
            if (refusing.contains(candidate.nodeId()) || candidate.host().equals("closed")) {
              throw new IOException("denied");
            }
          });

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void aVoterWaitsUntilItAcceptsTheBroker() {
    refusing.add(2);
    run(
        probe,
        1,
        () -> {
          assertThat(add(2)).contains("broker 5 cannot use it at host:9093 (denied)");
          refusing.clear();
          assertThat(add(2)).isEmpty();
          refusing.add(2);
          assertThat(add(2)).contains("denied");
        });
  }

  @Test
  void theAdvertisedAddressIsTriedToo() {
    hosts = List.of("host", "closed");
    run(probe, 1, () -> assertThat(add(2)).contains("cannot use it at closed:9093"));
  }

  @Test
  void aRestartedVoterIsTriedAgain() {
    running.add(6);
    run(
        probe,
        1,
        () -> {
          assertThat(add(2)).contains("the brokers [6] have not tried");
          running.removeLast();
          refusing.add(2);
          incarnation++;
          assertThat(add(2)).contains("denied");
        });
  }

  @Test
  void refusingVotersDoNotHoldUpAnother() {
    refusing.addAll(List.of(2, 3));
    run(
        probe,
        1,
        () -> {
          assertThat(add(2)).contains("denied");
          assertThat(add(3)).contains("denied");
          assertThat(add(4)).isEmpty();
        });
  }

  @Test
  void aRepeatedRequestContinuesTheCheck() {
    run(
        probe,
        10,
        () -> {
          assertThat(add(2)).contains("the brokers [5] have not tried");
          assertThat(List.of(add(2), add(2))).contains("");
        });
  }

  @Test
  void aSilentBrokerCountsUntilItIsFenced() {
    running.add(6);
    run(
        probe,
        1,
        () -> {
          assertThat(add(2)).contains("the brokers [6] have not tried");
          running.removeLast();
          assertThat(add(2)).isEmpty();
        });
  }

  @Test
  void aBrokerOfAnEarlierVersionIsNotAsked() {
    run(controller, 1, () -> assertThat(add(2)).isEmpty());
  }

  /// Returns the error, or nothing.
  private String add(int id) throws InterruptedException {
    try {
      links.await(
          hosts.stream()
              .map(each -> new Quorum.Voter(id, Uuid.ZERO, "CONTROLLER", each, 9093))
              .toList(),
          incarnation,
          () -> running,
          host.clock().deadlineIn(Duration.ofSeconds(9)));
      return "";
    } catch (CommandFailedException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private void run(ControllerChannel channel, int heartbeatSeconds, Tasks.Body test) {
    simulation.run(
        host,
        "test",
        () -> {
          Tasks.Task heartbeats =
              host.tasks().start("heartbeats", () -> beat(channel, heartbeatSeconds));
          test.run();
          heartbeats.cancel();
        });
  }

  private void beat(ControllerChannel channel, int seconds) throws InterruptedException {
    BrokerHeartbeatRequest request = BrokerHeartbeatRequest.builder().brokerId(5).build();
    try {
      while (true) {
        var _ = channel.send(ApiKey.BROKER_HEARTBEAT, (short) 1, request, Deadline.NEVER);
        host.clock().sleep(Duration.ofSeconds(seconds));
      }
    } catch (ControllerUnavailableException e) {
      throw new AssertionError(e);
    }
  }
}
