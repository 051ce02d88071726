package io.millrace.rest;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.client.Client;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.VersionedRequest;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.Target;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// A request whose user and route are known.
///
/// @param lease lasts until the handler returns
/// @param leases gives a streaming response a lease of its own
record RestCall(
    HttpRequest request,
    Map<String, String> variables,
    UserClients.Lease lease,
    Supplier<UserClients.Lease> leases) {
  Client client() {
    return lease.client();
  }

  Target target() {
    return request.target();
  }

  String variable(String name) {
    return Objects.requireNonNull(variables.get(name), name);
  }

  /// The topic in the path.
  TopicView topic() {
    return client().describe(variable("topic"));
  }

  /// The topic in the path, which is created if the cluster creates topics on first use.
  TopicView topicToWrite() {
    try {
      return topic();
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
    }
    MetadataRequest creation =
        MetadataRequest.builder()
            .topics(
                List.of(
                    MetadataRequest.MetadataRequestTopic.builder().name(variable("topic")).build()))
            .allowAutoTopicCreation(true)
            .build();
    var _ =
        Machinery.of(client())
            .atAny(
                "creating topic '" + variable("topic") + "'",
                VersionedRequest.of(ApiKey.METADATA, 13, creation),
                MetadataResponse.class,
                Cluster::wholeError);
    return topic();
  }

  /// The partition in the path.
  TopicPartition partition(TopicView topic) {
    String text = variable("partition");
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) >= topic.partitions().size()) {
      throw new HttpError(
          40402,
          "The topic '%s' has the partitions 0 to %d, not '%s'."
              .formatted(topic.name(), topic.partitions().size() - 1, text));
    }
    return topic.named(Integer.parseInt(text));
  }

  /// The partition of the parameter `partition`, or else all.
  List<TopicPartition> partitions(TopicView topic) {
    int index = target().number("partition", -1, 0, topic.partitions().size() - 1);
    return index < 0 ? Partitions.of(topic) : List.of(topic.named(index));
  }

  /// The parameter `wait`, in seconds.
  Duration waitLimit() {
    return Duration.ofSeconds(target().number("wait", 0, 0, 60));
  }

  /// Refuses a misspelled parameter, which would otherwise have no effect.
  void allowParameters(String... names) {
    for (String given : target().query().keySet()) {
      if (!List.of(names).contains(given)) {
        throw new HttpError(
            HttpReply.BAD_REQUEST,
            "There is no parameter '%s'. This route takes %s.".formatted(given, List.of(names)));
      }
    }
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static HttpReply json(Object json) {
    return HttpReply.of(HttpReply.OK, HttpReply.JSON, json + "\n");
  }
}
