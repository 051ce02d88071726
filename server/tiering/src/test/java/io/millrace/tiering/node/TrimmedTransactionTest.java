package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.Client;
import io.millrace.client.Transactions;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The rest of an aborted transaction stays aborted after a trim has deleted its beginning. A
/// restored cluster rewrites such extents although its local log knows none of their producers.
final class TrimmedTransactionTest {
  private static final String TOPIC = "plain";

  /// Enough records that the marker is in a later extent than the transaction's records.
  private static final int BETWEEN = 40;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void staysAbortedAfterARestore(boolean isOneBatch) {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create(TOPIC, 1, 1, Map.of("internal.segment.bytes", "4000"));
      site.run(client -> abortAfterTrim(site, client, isOneBatch));
      site.awaitBackup();
      site.replace(1);
      site.restore(-1);

      // Enough uploads that the restored extents are moved and merged.
      for (int i = BETWEEN; i < BETWEEN + 12; i++) {
        site.write(TOPIC, i, i + 1);
        site.awaitBackup();
        assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(0, i + 1));
      }
    }
  }

  private static void abortAfterTrim(StoreCluster site, Client client, boolean isOneBatch) {
    try (Transactions transactions = client.transactions("t")) {
      assertThatThrownBy(
              () ->
                  transactions.run(
                      each -> {
                        var first = each.send(client.topic(TOPIC), "k", "trimmed");
                        if (!isOneBatch) {
                          first.join();
                        }
                        each.send(client.topic(TOPIC), "k", "aborted").join();
                        StoreCluster.values(0, BETWEEN)
                            .forEach(value -> client.topic(TOPIC).send("k", value));
                        site.sleep(Duration.ofSeconds(3));
                        client.admin().topics().trim(Map.of(new TopicPartition(TOPIC, 0), 1L));
                        site.sleep(Duration.ofSeconds(3));
                        throw new IllegalStateException("abort");
                      }))
          .hasMessage("abort");
    }
  }
}
