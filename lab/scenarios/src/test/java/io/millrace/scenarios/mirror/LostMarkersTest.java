package io.millrace.scenarios.mirror;

import static io.millrace.scenarios.mirror.MirrorSite.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.client.Client;
import io.millrace.client.Transactions;
import io.millrace.client.internal.access.Machinery;
import io.millrace.host.StoreAddress;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.SimulatedStore;
import io.millrace.simulator.StoreFaults;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The source loses the marker of a transaction that is open in the copy.
final class LostMarkersTest extends TwoSites {
  /// Opens a transaction with one record, and returns what ends it.
  private Runnable begin(String id, boolean commits) {
    SimulatedHost host = simulation.host("writer-" + id);
    AtomicBoolean mayEnd = new AtomicBoolean();
    var _ =
        host.tasks()
            .start(
                "transaction",
                () -> {
                  try (Client client = east.connect(host);
                      Transactions transactions = client.transactions(id, Duration.ofMinutes(10))) {
                    Throwable failure =
                        catchThrowable(
                            () ->
                                transactions.run(
                                    transaction -> {
                                      transaction.send(client.topic("a"), id, id).join();
                                      while (!mayEnd.get()) {
                                        host.clock().sleep(Duration.ofMillis(100));
                                      }
                                      if (!commits) {
                                        throw new IOException("aborted");
                                      }
                                    }));
                    assertThat(failure == null).isEqualTo(commits);
                  }
                });
    pass(3);
    return () -> {
      mayEnd.set(true);
      pass(3);
    };
  }

  private void startWithStore() {
    start(
        new MirrorSite(simulation, "east", 1, MirrorSite.store(simulation, "east")),
        new MirrorSite(simulation, "west", 1));
    east.set(
        "a", "remote.storage.enable", "true", "local.retention.bytes", "0", "segment.ms", "1000");
    mirror();
  }

  private SimulatedStore store() {
    return simulation.store(StoreAddress.parse("s3://east/logs"));
  }

  /// Puts what `step` writes, and a record, into one extent.
  private void writeExtent(String value, Runnable step) {
    store().faults().set(StoreFaults.Fault.DOWN);
    pass(3);
    step.run();
    east.write("a", value);
    store().faults().heal();
    pass(30);
  }

  private void loseExtentAndResume() {

    pass(60);
    store().keys().stream()
        .filter(
            key -> new String(store().read(key), StandardCharsets.ISO_8859_1).contains("doomed"))
        .forEach(store()::remove);
    east.cluster.node(1).kill();
    east.cluster.node(1).restart();
    pass(10);
    east.run(
        client ->
            assertThat(
                    new ClusterOperations(Machinery.of(client)).backup().skipLost(List.of(), false))
                .anyMatch(each -> each.contains("transactions from offset 2")));
    west.order(command("resume"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheTransactionThatEndedInALostExtentGetsAMarker(boolean commits) {
    startWithStore();
    List<Runnable> ends = new ArrayList<>();
    writeExtent(
        "before",
        () ->
            ends.addAll(
                List.of(
                    begin("p", true), begin("q", true), begin("r", true), begin("s", commits))));
    west.order(command("pause"));
    writeExtent("doomed", ends.removeLast());
    writeExtent("z", () -> ends.forEach(Runnable::run));
    loseExtentAndResume();
    west.awaitCopied();
    assertThat(west.read("a")).isEqualTo(east.read("a")).contains("4=r", "12=z");
    assertThat(west.read("a").contains("5=s")).isEqualTo(commits);
  }

  @Test
  void aCopyThatHasPassedTheReplacedMarkerHalts() {
    startWithStore();
    Runnable end = begin("p", true);
    writeExtent(
        "after",
        () -> {
          east.write("a", "doomed");
          pass(2);
          west.order(command("pause"));
          end.run();
        });
    loseExtentAndResume();
    east.write("a", "z");
    awaitHalted("a");
    west.order(command("resume").truncates(true));
    west.awaitCopied();
    assertThat(west.read("a")).isEqualTo(east.read("a")).contains("2=p", "6=z");
  }
}
