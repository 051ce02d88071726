package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Client;
import io.millrace.host.Tasks;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class ResentDeleteTest {
  /// The broker sends the request to the next controller, which may have the deletion already.
  @Test
  void aDeleteSucceedsWheneverTheControllerChanges() {
    try (ClusterFixture test = new ClusterFixture(3)) {
      for (int micros = 0; micros < 15_000; micros += 250) {
        String topic = "t" + micros;
        test.simulation.runUntil(test.cluster::isWhole, ClusterFixture.LIMIT);
        test.create(topic, 1, 1, Map.of());
        assertThat(test.cluster.image().topic(topic)).isPresent();
        test.run(
            (Client client) -> test.await(topic, () -> !client.admin().topics().list().isEmpty()));
        Tasks.Task delete =
            test.host
                .tasks()
                .start(
                    "delete",
                    () -> {
                      try (Client client = test.connect()) {
                        client.admin().topics().delete(topic);
                      }
                    });
        test.simulation.runFor(Duration.ofNanos(micros * 1_000L));
        test.cluster.quorum().deposeLeader();
        test.simulation.runUntil(delete::isDone, ClusterFixture.LIMIT);
        assertThat(test.cluster.image().topic(topic)).isEmpty();
        test.simulation.runFor(Duration.ofSeconds(1));
      }
    }
  }
}
