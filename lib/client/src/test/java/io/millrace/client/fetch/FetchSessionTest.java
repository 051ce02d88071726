package io.millrace.client.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.cluster.ClusterView;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class FetchSessionTest {
  private final ClusterView cluster = new ClusterView("c", 1, new TreeMap<>(), new TreeMap<>());
  private final FetchSession session = new FetchSession();

  private static PartitionFeed feed() {
    Sink sink =
        new Sink() {
          @Override
          public void take(Chunk chunk) {}

          @Override
          public void fail(ClientException reason) {}
        };
    PartitionFeed feed =
        new PartitionFeed(new TopicPartition("news", 0), 5, new ReadAhead(1 << 20, () -> {}), sink);
    feed.follow(new Uuid(1, 1));
    return feed;
  }

  /// Returns the feeds whose topic the fetch confirms.
  private List<PartitionFeed> read(PartitionFeed feed) {
    FetchRequest request = session.add(FetchRequest.builder(), List.of(feed), cluster).build();
    assertThat(request.forgottenTopicsData()).isEmpty();
    assertThat(session.accept(FetchResponse.builder().sessionId(3).build())).isTrue();
    return session.named();
  }

  /// Otherwise the new feed would not detect a later recreation of the topic.
  @Test
  void whoTakesOverAnIdlePartitionHearsThatItIsThere() {
    PartitionFeed first = feed();
    assertThat(read(first)).containsExactly(first);
    assertThat(read(first)).isEmpty();
    PartitionFeed second = feed();
    assertThat(read(second)).containsExactly(second);
  }
}
