package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class AdmissionTest {
  private static final int ANY = Integer.MAX_VALUE;

  private final Host host = new JdkHost((_, _) -> {});

  @Test
  void onlyAddressesWithAnOverrideAreLetIn() {
    Admission admission = admission(limits(ANY, 0, " 127.0.0.1:2, [::1]:1"));
    assertThat(admission.enter("A", "127.0.0.1")).isEmpty();
    assertThat(admission.enter("A", "127.0.0.1")).isEmpty();
    assertThat(admission.enter("A", "127.0.0.1"))
        .contains("its address has 2 (max.connections.per.ip)");
    assertThat(admission.enter("A", "0:0:0:0:0:0:0:1")).isEmpty();
    assertThat(admission.enter("A", "10.0.0.1")).isPresent();
    admission.leave("A", "127.0.0.1");
    assertThat(admission.enter("A", "127.0.0.1")).isEmpty();
  }

  @Test
  void anOverrideMayNameAHostOrOneThatIsUnknown() {
    Admission admission = admission(limits(ANY, 0, "localhost:1,no-such-host.invalid:5"));
    assertThat(admission.enter("A", "127.0.0.1")).isEmpty();
    assertThat(admission.enter("A", "127.0.0.1")).isPresent();
  }

  @Test
  void otherNodesAreLetInHoweverManyClientsThereAre() {
    Admission admission = admission(limits(1, ANY, ""));
    assertThat(admission.enter("A", "10.0.0.1")).isEmpty();
    assertThat(admission.enter("A", "10.0.0.1")).contains("there are 1 (max.connections)");
    assertThat(admission.enter("CONTROLLER", "10.0.0.2")).isEmpty();
  }

  @Test
  void aListenerMayHaveALimitOfItsOwn() {
    Admission admission = admission(limits(ANY, ANY, ""));
    assertThat(admission.enter("FEW", "10.0.0.1")).isEmpty();
    assertThat(admission.enter("FEW", "10.0.0.1")).contains("its listener has 1 (max.connections)");
    assertThat(admission.enter("A", "10.0.0.1")).isEmpty();
    admission.leave("FEW", "10.0.0.1");
    assertThat(admission.enter("FEW", "10.0.0.1")).isEmpty();
  }

  private static AdmissionLimits limits(int max, int maxPerAddress, String overrides) {
    return new AdmissionLimits(
        max,
        new TreeMap<>(Map.of("FEW", 1)),
        maxPerAddress,
        AdmissionLimits.overrides(overrides),
        Set.of("CONTROLLER"));
  }

  private Admission admission(AdmissionLimits limits) {
    return new Admission(limits, Admission.addresses(host.net(), limits));
  }

  @Test
  void outgoingConnectionsTakeDescriptorsToo() {
    Admission admission = admission(limits(ANY, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(2, Long.MAX_VALUE, ANY, Set.of(), Optional.empty()));
    admission.addOutgoing("A", 2);
    assertThat(admission.enter("A", "10.0.0.1").orElseThrow()).contains("ulimit -n");
    admission.addOutgoing("A", -1);
    assertThat(admission.enter("A", "10.0.0.1")).isEmpty();
  }

  @Test
  void aFullNodeRefusesClientsAndStillLetsOtherNodesIn() {
    Admission admission = admission(limits(ANY, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(2, Long.MAX_VALUE, ANY, Set.of(), Optional.empty()));
    assertThat(admission.enter("A", "10.0.0.1")).isEmpty();
    assertThat(admission.enter("B", "10.0.0.2")).isEmpty();
    assertThat(admission.enter("A", "10.0.0.3").orElseThrow()).contains("there are 2", "ulimit -n");
    assertThat(admission.enter("CONTROLLER", "10.0.0.4")).isEmpty();

    admission.leave("CONTROLLER", "10.0.0.4");
    admission.leave("B", "10.0.0.2");
    assertThat(admission.enter("A", "10.0.0.3")).isEmpty();
  }

  @Test
  void aConnectionWithTlsTakesTheHeapOfEightWithout() {
    Admission admission = admission(limits(ANY, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(ANY, 64 << 10, ANY, Set.of("SSL"), Optional.empty()));
    assertThat(admission.enter("SSL", "10.0.0.1")).isEmpty();
    assertThat(admission.enter("A", "10.0.0.1").orElseThrow()).contains("--heap");

    admission.leave("SSL", "10.0.0.1");
    for (int i = 0; i < 8; i++) {
      assertThat(admission.enter("A", "10.0.0.1")).isEmpty();
    }
    assertThat(admission.enter("A", "10.0.0.1")).isPresent();
  }

  @Test
  void brokersHaveAReserveAndLeaveOneForTheQuorum() {
    Admission admission = admission(limits(ANY, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(1, Long.MAX_VALUE, ANY, Set.of(), Optional.of("A")));
    assertThat(admission.enter("A", "10.0.0.1")).isEmpty();
    admission.noteNode("10.0.0.1");
    for (int i = 0; i < 40; i++) {
      assertThat(admission.shortage("A")).isPresent();
      assertThat(admission.enter("A", "10.0.0.1")).isEmpty();
    }
    assertThat(admission.enter("A", "10.0.0.1")).isPresent();
    assertThat(admission.enter("CONTROLLER", "10.0.0.2")).isEmpty();
  }

  @Test
  void clientsThatRetryLeaveRoomForKnownNodes() {
    Admission admission = admission(limits(ANY, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(1, Long.MAX_VALUE, ANY, Set.of(), Optional.of("A")));
    admission.noteNode("10.0.0.2");
    for (int i = 0; i < 100; i++) {
      var _ = admission.enter("A", "10.0.0.1");
    }
    assertThat(admission.enter("A", "10.0.0.3")).isPresent();
    assertThat(admission.enter("A", "10.0.0.2")).isEmpty();
  }

  @Test
  void forwardedRequestsLeaveRoomForKnownNodes() {
    Admission admission = admission(limits(ANY, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(1, Long.MAX_VALUE, ANY, Set.of(), Optional.of("A")));
    admission.noteNode("10.0.0.2");
    for (String listener : List.of("A", "CONTROLLER", "A")) {
      for (int i = 0; i < 100; i++) {
        var _ = admission.enter(listener, "10.0.0.1");
      }
    }
    assertThat(admission.enter("A", "10.0.0.2")).isEmpty();
  }

  @Test
  void maxConnectionsLeavesTheReserveToo() {
    Admission admission = admission(limits(1, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(ANY, Long.MAX_VALUE, ANY, Set.of(), Optional.of("A")));
    assertThat(admission.enter("A", "10.0.0.1")).isEmpty();
    assertThat(admission.shortage("A")).contains("there are 1 (max.connections)");
    assertThat(admission.enter("B", "10.0.0.1")).isPresent();
    assertThat(admission.enter("A", "10.0.0.2")).isEmpty();
  }

  @Test
  void brokersWithTlsLeaveRoomForAQuorumWithout() {
    Admission admission = admission(limits(ANY, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(ANY, 1 << 20, ANY, Set.of("SSL"), Optional.of("SSL")));
    while (admission.enter("SSL", "10.0.0.1").isEmpty()) {
      // until clients have taken the places of brokers, too
    }
    for (int i = 0; i < 24; i++) {
      assertThat(admission.enter("CONTROLLER", "10.0.0.2")).isEmpty();
    }
  }

  @Test
  void theLimitOfTheBrokersListenerLeavesTheReserveToo() {
    Admission admission = admission(limits(ANY, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(ANY, Long.MAX_VALUE, ANY, Set.of(), Optional.of("FEW")));
    assertThat(admission.enter("FEW", "10.0.0.1")).isEmpty();
    assertThat(admission.shortage("FEW")).contains("its listener has 1 (max.connections)");
    assertThat(admission.enter("FEW", "10.0.0.2")).isEmpty();
  }

  @Test
  void clientsOnTheHostOfABrokerDoNotCountAgainstItsHeartbeats() {
    Admission admission = admission(limits(ANY, 1, ""));
    admission.noteNodeListener("CONTROLLER");
    assertThat(admission.enter("A", "10.0.0.1")).isEmpty();
    assertThat(admission.enter("CONTROLLER", "10.0.0.1")).isEmpty();
    assertThat(admission.enter("CONTROLLER", "10.0.0.1")).isPresent();
  }

  @Test
  void clientsThatRetryLeaveTheLastPlacesOfTheController() {
    Admission admission = admission(limits(ANY, ANY, ""));
    admission.setCapacity(
        new ConnectionCapacity(1, Long.MAX_VALUE, ANY, Set.of(), Optional.of("A")));
    while (admission.lastPlaces("CONTROLLER").isEmpty()) {
      assertThat(admission.enter("CONTROLLER", "10.0.0.2")).isEmpty();
    }
    for (int i = 0; i < 100; i++) {
      var _ = admission.enter("A", "10.0.0.1");
    }
    for (int i = 0; i < 16; i++) {
      assertThat(admission.enter("CONTROLLER", "10.0.0.2")).isEmpty();
    }
    assertThat(admission.enter("CONTROLLER", "10.0.0.2")).isPresent();
  }
}
