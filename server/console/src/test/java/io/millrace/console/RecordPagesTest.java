package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.test.TestBroker;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RecordPagesTest {
  /// The last records that can be read are those before it.
  @Test
  void anOpenTransactionDoesNotEmptyAPage() throws Exception {
    try (TestBroker broker = TestBroker.start();
        Transactions transactions = broker.client().transactions("open")) {
      Topic<String, String> topic = broker.client().topic("open");
      topic.send("a", "done");
      transactions.run(
          transaction -> {
            transaction.send(topic, "a", "open").join();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            RecordPages.read(
                broker.client(),
                new Parameters(Map.of("topic", "open", "from", "-1")),
                new Lines(out));
            assertThat(out.toString(StandardCharsets.UTF_8)).contains("done", "\"seen\":1");
          });
    }
  }

  /// A thousand records of a megabyte each are more than a browser can hold.
  @Test
  void aPageHasNoMoreThanABrowserCanShow() throws Exception {
    try (TestBroker broker = TestBroker.start()) {
      Topic<String, String> large = broker.client().topic("large");
      String value = "x".repeat(1_000_000);
      for (int i = 0; i < 20; i++) {
        var _ = large.post("a", value);
      }
      broker.client().flush();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      RecordPages.read(broker.client(), new Parameters(Map.of("topic", "large")), new Lines(out));
      assertThat(out.size()).isBetween(16 << 20, 18 << 20);
      assertThat(out.toString(StandardCharsets.UTF_8)).endsWith("\"isCut\":true}\n");
    }
  }
}
