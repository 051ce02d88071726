package io.millrace.interop.console;

import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.NewRecord;
import io.millrace.connection.VersionedRequest;
import io.millrace.formats.ClusterRegistry;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.security.SecuredNodes;
import io.millrace.interop.tools.Browser;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.Registry;
import io.millrace.schema.model.SchemaType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Measures how long Chromium takes to show the lists of three nodes with ACLs. Each topic has two
/// partitions with three replicas, each group lags in two topics, and there are as many subjects as
/// groups. Arguments: the numbers of topics and groups.
final class ListTimes {
  private static final int TOPICS_PER_REQUEST = 250;

  private ListTimes() {}

  static void main(String[] arguments) throws Exception {
    int topics = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 5000;
    int groups = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 2000;
    Path folder = Files.createTempDirectory("list-times");
    try (SecuredNodes nodes = new SecuredNodes(folder, 3, "http", Map.of())) {
      for (int id = 1; id <= 3; id++) {
        nodes.cluster.node(id).launch(Map.of("MILLRACE_JAVA_OPTS", "-Xmx2g"));
      }
      for (int id = 1; id <= 3; id++) {
        nodes.cluster.node(id).awaitReady();
      }
      try (Client admin = nodes.admin()) {
        fill(admin, topics, groups);
      }
      String console = "http://127.0.0.1:" + nodes.webs.getFirst().port();
      System.out.print(Browser.play("list-times.js", console));
    } finally {
      BrokerProcessExtension.deleteRecursively(folder);
    }
  }

  private static void fill(Client admin, int topics, int groups) throws Exception {
    for (List<Integer> some :
        IntStream.range(0, topics)
            .boxed()
            .gather(Gatherers.windowFixed(TOPICS_PER_REQUEST))
            .toList()) {
      create(admin, some);
    }
    int read = Math.min(topics, 2 * groups);
    for (int i = 0; i < read * 2 * 3; i++) {
      var _ =
          admin
              .topic(topic(i % read))
              .post(NewRecord.of("key", "value").withPartition(i / read % 2));
    }
    admin.flush();
    Registry registry = ClusterRegistry.of(admin);
    for (int i = 0; i < groups; i++) {
      Map<TopicPartition, Long> offsets = new TreeMap<>();
      for (int k = 0; k < 4; k++) {
        offsets.put(new TopicPartition(topic((2 * i + k / 2) % topics), k % 2), (long) (i % 3));
      }
      admin.admin().groups().seek("service-" + i, offsets);
      String schema = "{\"type\":\"fixed\",\"name\":\"Id\",\"size\":" + (i + 1) + "}";
      var _ =
          registry.register(
              topic(i) + "-value", Registry.request(SchemaType.AVRO, schema, List.of()));
    }
  }

  private static void create(Client admin, List<Integer> indexes) {
    var topics =
        indexes.stream()
            .map(
                i ->
                    CreateTopicsRequest.CreatableTopic.builder()
                        .name(topic(i))
                        .numPartitions(2)
                        .replicationFactor((short) 3)
                        .build())
            .toList();
    var request = CreateTopicsRequest.builder().topics(topics).timeoutMs(30_000).build();
    CreateTopicsResponse response =
        Machinery.of(admin)
            .atAny(
                "creating topics",
                VersionedRequest.of(ApiKey.CREATE_TOPICS, 7, request),
                CreateTopicsResponse.class,
                _ -> ErrorCode.NONE);
    for (var each : response.topics()) {
      ClientException.Refused.ensureDone(
          "creating " + each.name(), each.errorCode(), each.errorMessage());
    }
  }

  private static String topic(int index) {
    return "team-" + index % 40 + ".events-" + index;
  }
}
