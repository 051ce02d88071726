package io.millrace.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.internal.access.Machinery;
import io.millrace.http.HttpReply;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import java.util.List;

/// The routes of Confluent's REST Proxy that describe the cluster and its topics.
final class Descriptions {
  private Descriptions() {}

  static HttpReply clusters(RestCall call) {
    ObjectNode list = RestCall.object().put("kind", "KafkaClusterList");
    list.putArray("data")
        .addObject()
        .put("kind", "KafkaCluster")
        .put("cluster_id", call.lease().clusterId());
    return RestCall.json(list);
  }

  static HttpReply brokers(RestCall call) {
    ObjectNode body = RestCall.object();
    ArrayNode ids = body.putArray("brokers");
    call.client().nodes().forEach(node -> ids.add(node.id()));
    return v2(body);
  }

  static HttpReply topics(RestCall call) {
    ArrayNode names = JsonNodeFactory.instance.arrayNode();
    Machinery.of(call.client()).partitionCounts(null).keySet().forEach(names::add);
    return v2(names);
  }

  static HttpReply topic(RestCall call) {
    TopicView topic = call.topic();
    ObjectNode body = RestCall.object().put("name", topic.name());
    ObjectNode configs = body.putObject("configs");
    for (Setting setting : call.client().admin().settings().of(SettingsOf.TOPIC, topic.name())) {
      configs.put(setting.name(), setting.value());
    }
    return v2(body.set("partitions", all(topic)));
  }

  static HttpReply partitions(RestCall call) {
    return v2(all(call.topic()));
  }

  static HttpReply partition(RestCall call) {
    TopicView topic = call.topic();
    return v2(one(topic, call.partition(topic).partition()));
  }

  static HttpReply offsets(RestCall call) {
    TopicPartition partition = call.partition(call.topic());
    Offsets offsets = call.client().admin().offsets();
    return v2(
        RestCall.object()
            .put("beginning_offset", offsets.start(List.of(partition)).get(partition))
            .put("end_offset", offsets.end(List.of(partition)).get(partition)));
  }

  private static ArrayNode all(TopicView topic) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    Partitions.of(topic).forEach(each -> all.add(one(topic, each.partition())));
    return all;
  }

  private static ObjectNode one(TopicView topic, int index) {
    TopicView.Partition partition = topic.partition(index);
    ObjectNode json = RestCall.object().put("partition", index).put("leader", partition.leader());
    ArrayNode replicas = json.putArray("replicas");
    for (int broker : partition.replicas()) {
      replicas
          .addObject()
          .put("broker", broker)
          .put("leader", broker == partition.leader())
          .put("in_sync", partition.inSync().contains(broker));
    }
    return json;
  }

  private static HttpReply v2(JsonNode body) {
    return HttpReply.of(HttpReply.OK, ProduceV2.CONTENT_TYPE, body.toString());
  }
}
