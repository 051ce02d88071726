package io.millrace.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ClusterViewTest {
  private static final Uuid OLD = new Uuid(1, 1);
  private static final Uuid NEW = new Uuid(2, 2);

  private static ClusterView view(Uuid id, int leader, int epoch) {
    TopicView topic =
        new TopicView(
            "news",
            id,
            false,
            List.of(new TopicView.Partition(leader, epoch, List.of(1, 2), List.of(1, 2))));
    ClusterView view = new ClusterView("c", 1, new TreeMap<>(), new TreeMap<>());
    view.topics().put("news", topic);
    return view;
  }

  private static int leader(ClusterView view) {
    TopicView topic = view.topic("news");
    return topic == null ? -1 : topic.partition(0).leader();
  }

  @Test
  void aNewerLeaderReplacesAnOlderOneOnly() {
    TopicPartition partition = new TopicPartition("news", 0);
    ClusterView view = view(OLD, 1, 5);
    assertThat(leader(view.withLeader(partition, OLD, 2, 6))).isEqualTo(2);
    assertThat(leader(view.withLeader(partition, OLD, 2, 5))).isEqualTo(1);
    assertThat(leader(view.with(view(OLD, 2, 4)))).isEqualTo(1);
  }

  /// A recreated topic restarts its leader epochs.
  @Test
  void aLeaderOfADeletedTopicDoesNotLeadTheNewOne() {
    ClusterView view = view(OLD, 1, 20).with(view(NEW, 1, 0));
    ClusterView later = view.withLeader(new TopicPartition("news", 0), OLD, 2, 21);
    assertThat(leader(later)).isEqualTo(1);
    assertThat(leader(later.with(view(NEW, 2, 1)))).isEqualTo(2);
    assertThat(view.withLeader(new TopicPartition("news", 7), NEW, 2, 21)).isEqualTo(view);
  }
}
