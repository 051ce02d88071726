package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.ops.cluster.ClusterActivity;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.lag.GroupCensus;
import io.millrace.protocol.message.DescribeActivityResponse.RecentProducer;
import io.millrace.schema.Registry;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/// What belongs to a topic: its consumers, producers, schemas and ACLs, and its mask.
final class TopicLinks {
  private TopicLinks() {}

  /// Sends the topic's line of the list, and one with the fields that are masked for the user.
  static void summary(Client client, String topic, Lines lines) throws IOException {
    TopicPages.summarize(Inventory.of(client, List.of(client.describe(topic))), topic, lines);
    lines.add(
        new JsonLine()
            .put(
                "masked",
                new Masks(client).of(topic).fields().stream().map(JsonLine::quoted).toList()));
  }

  static void consumers(Client client, String topic, Lines lines) throws IOException {
    Inventory cluster = Inventory.of(client, List.of(client.describe(topic)));
    GroupPages.write(GroupCensus.ofTopic(cluster, topic), ClusterActivity.of(cluster), lines);
  }

  /// Sends the producers, and then a line that says whether they are all.
  static void producers(Client client, String topic, Lines lines) throws IOException {
    ClusterActivity activity =
        ClusterActivity.of(Inventory.of(client, List.of(client.describe(topic))), topic);
    for (RecentProducer producer : activity.topic(topic).producers()) {
      lines.add(
          new JsonLine()
              .put("client", producer.clientId())
              .put("user", producer.user())
              .put("host", producer.host())
              .put("lastMs", producer.lastMs())
              .put("records", producer.records()));
    }
    lines.add(
        new JsonLine()
            .put("hasMore", activity.topic(topic).hasMoreProducers())
            .put("gaps", activity.silent().stream().map(JsonLine::quoted).toList()));
  }

  /// Sends the subjects that Confluent's strategies derive from the topic's name.
  static void subjects(Registry registry, String topic, Lines lines) throws IOException {
    Pattern ofTopic = Pattern.compile(Pattern.quote(topic) + "-(key|value|\\w+(\\.\\w+)+)");
    SchemaPages.list(
        registry,
        "&subjectPrefix=" + Registry.encoded(topic + "-"),
        ofTopic.asMatchPredicate(),
        lines);
  }
}
