package io.millrace.scenarios.mirror;

import static io.millrace.scenarios.mirror.MirrorSite.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.client.Client;
import io.millrace.client.Transactions;
import io.millrace.simulator.SimulatedHost;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The source removes the marker of a transaction that is open in the copy.
final class MissedMarkersTest extends TwoSites {
  /// Ends a transaction while the mirror is paused, and commits another of the same producer.
  private void missMarker(boolean commits, String... changedSettings) {
    mirror();
    SimulatedHost host = simulation.host("writer");
    AtomicBoolean mayEnd = new AtomicBoolean();
    var _ =
        host.tasks()
            .start(
                "transactions",
                () -> {
                  try (Client client = east.connect(host);
                      Transactions transactions = client.transactions("t")) {
                    var _ =
                        catchThrowable(
                            () ->
                                transactions.run(
                                    transaction -> {
                                      transaction.send(client.topic("a"), "open", "open").join();
                                      while (!mayEnd.get()) {
                                        host.clock().sleep(Duration.ofMillis(100));
                                      }
                                      if (!commits) {
                                        throw new IOException("aborted");
                                      }
                                    }));
                    assertThat(
                            catchThrowable(
                                () ->
                                    transactions.run(
                                        transaction ->
                                            transaction
                                                .send(client.topic("a"), "next", "next")
                                                .join())))
                        .isNull();
                  }
                });
    pass(5);
    assertThat(west.status("a").ends()).containsExactly(3L);
    west.order(command("pause"));
    if (changedSettings.length > 0) {
      east.set("a", changedSettings);
    }
    mayEnd.set(true);
    for (int i = 0; i < 4; i++) {
      pass(5);
      east.write("a", "z");
    }
    pass(10);
  }

  private void startCompacted() {
    start();
    east.set(
        "a",
        "cleanup.policy",
        "compact",
        "delete.retention.ms",
        "1000",
        "segment.ms",
        "1000",
        "min.cleanable.dirty.ratio",
        "0");
  }

  private void assertCopied() {
    west.awaitCopied();
    assertThat(west.read("a")).contains("4=next").isEqualTo(east.read("a"));
  }

  @Test
  void aTransactionThatTheSourceStillHasIsNoReasonToHalt() {
    startCompacted();
    missMarker(true);
    west.order(command("resume"));

    assertCopied();
  }

  @Test
  void aCommitWhoseRecordsWereReplacedIsNoReasonToHalt() {
    startCompacted();
    east.set("a", "delete.retention.ms", "86400000");
    missMarker(true);
    east.write("a", "open");
    pass(20);
    west.losePower();
    west.order(command("resume"));
    west.awaitCopied();

    assertThat(east.read("a")).doesNotContain("2=open");
    assertThat(west.read("a")).containsAll(east.read("a"));
  }

  @Test
  void aRetentionThatWasLoweredMeanwhileCounts() {
    startCompacted();
    east.set("a", "delete.retention.ms", "86400000");
    missMarker(false, "delete.retention.ms", "1000");
    west.order(command("resume"));

    awaitHalted("a");
  }

  @Test
  void anAbortMarkerThatOutlivesItsRecordsIsNoReasonToHalt() {
    startCompacted();
    east.set("a", "delete.retention.ms", "86400000");
    missMarker(false);
    west.order(command("resume"));

    assertCopied();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyATruncationPassesACompactedMarker(boolean restarts) {
    startCompacted();
    missMarker(false);
    east.set("a", "delete.retention.ms", "86400000");

    if (restarts) {
      west.losePower();
    }
    west.order(command("resume"));
    awaitHalted("a");
    assertThat(west.status("a").problem()).contains("open here from offset 2");
    assertThat(catchThrowable(() -> west.order(command("resume"))))
        .hasMessageContaining("--truncate");
    if (restarts) {
      west.losePower();
    }

    assertThat(west.order(command("resume").truncates(true))).contains("copied again");
    assertCopied();
  }

  @Test
  void aCopyContinuesAfterRetentionHasDeletedItsOpenTransaction() {
    start();
    east.set("a", "retention.ms", "8000");
    missMarker(false);
    west.order(command("resume"));
    awaitHalted("a");
    west.order(command("resume").truncates(true));
    east.write("a", "last");
    west.awaitCopied();

    assertThat(west.read("a")).containsExactly("10=last");
  }
}
