package io.millrace.interop.clients;

import io.millrace.interop.BrokerProcessExtension;
import java.util.Map;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Millrace's own client in a cluster like those of Kafka 3: without the newer group protocol and
/// the newer transaction protocol (KIP-890).
@Timeout(600)
@Tag("interop")
final class ClassicClientTest {
  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with("group.coordinator.rebalance.protocols", "classic");

  @Test
  void aGroupSharesTheWork() throws Exception {
    ClientContract.shareWork("shared", BROKER.bootstrap());
  }

  @Test
  void transactionsCountWholeOrNotAtAll() throws Exception {
    try (var admin = BROKER.clients().admin()) {
      admin
          .updateFeatures(
              Map.of(
                  "transaction.version",
                  new FeatureUpdate((short) 0, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)),
              new UpdateFeaturesOptions())
          .all()
          .get();
    }
    ClientContract.countTransactions(BROKER);
  }
}
