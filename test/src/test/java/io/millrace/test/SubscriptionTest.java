package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.record.Format;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Subscriptions with several topics, and with manual commits.
@MillraceTest
@Timeout(60)
final class SubscriptionTest {
  @Test
  void oneMemberReadsSeveralTopicsInTheirFormats(TestBroker broker) {
    Client client = broker.client();
    client.topic("news").send("key", "text");
    client.topic("sizes").send("key", "text");
    Format<String> size = Format.of(_ -> new byte[0], bytes -> bytes.length + " bytes");
    var topics = List.of(client.topic("news"), client.topic("sizes", Format.text(), size));
    List<String> handled = new CopyOnWriteArrayList<>();
    try (Subscription _ =
        client
            .consume("readers", topics)
            .start(record -> handled.add(record.topic() + ": " + record.value()))) {
      broker.awaitCommitted("readers", "news");
      broker.awaitCommitted("readers", "sizes");
      assertThat(client.admin().groups().describe("readers").members()).hasSize(1);
    }
    assertThat(handled).containsExactlyInAnyOrder("news: text", "sizes: 4 bytes");
  }

  @Test
  void topicsAreNamedOnce(TestBroker broker) {
    Client client = broker.client();
    assertThatIllegalArgumentException().isThrownBy(() -> client.consume("readers", List.of()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.consume("readers", List.of(client.topic("a"), client.topic("a"))))
        .withMessageContaining("twice");
  }
}
