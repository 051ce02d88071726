package io.millrace.interop.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.TestCluster;
import io.millrace.interop.Web;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The metrics of a cluster of three processes, as dashboards query them.
@Timeout(600)
@Tag("interop")
final class DashboardTest {
  /// What the dashboards and alerts of Strimzi and Grafana's dashboard 7589 query, with the labels
  /// that they group by.
  private static final List<String> QUERIED =
      List.of(
          "jvm_gc_collection_seconds_count",
          "jvm_gc_collection_seconds_sum",
          "jvm_memory_used_bytes",
          "jvm_threads_current",
          "kafka_broker_info",
          "kafka_cluster_partition_atminisr topic",
          "kafka_cluster_partition_replicascount",
          "kafka_cluster_partition_underminisr topic",
          "kafka_consumergroup_current_offset consumergroup topic",
          "kafka_consumergroup_lag consumergroup topic",
          "kafka_controller_controllerstats_uncleanleaderelections_total",
          "kafka_controller_kafkacontroller_activecontrollercount",
          "kafka_controller_kafkacontroller_offlinepartitionscount",
          "kafka_log_log_size partition topic",
          "kafka_log_logmanager_offlinelogdirectorycount",
          "kafka_network_socketserver_networkprocessoravgidle_percent",
          "kafka_server_brokertopicmetrics_bytesin_total topic",
          "kafka_server_brokertopicmetrics_bytesout_total topic",
          "kafka_server_brokertopicmetrics_failedfetchrequests_total topic",
          "kafka_server_brokertopicmetrics_failedproducerequests_total topic",
          "kafka_server_brokertopicmetrics_messagesin_total topic",
          "kafka_server_brokertopicmetrics_totalfetchrequests_total topic",
          "kafka_server_brokertopicmetrics_totalproducerequests_total topic",
          "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
          "kafka_server_kafkaserver_linux_disk_read_bytes",
          "kafka_server_kafkaserver_linux_disk_write_bytes",
          "kafka_server_replicamanager_leadercount",
          "kafka_server_replicamanager_partitioncount",
          "kafka_server_replicamanager_underminisrpartitioncount",
          "kafka_server_replicamanager_underreplicatedpartitions",
          "kafka_server_socket_server_metrics_connection_count",
          "kafka_topic_partition_current_offset topic",
          "kafka_topic_partition_in_sync_replica topic",
          "kafka_topic_partition_leader_is_preferred topic",
          "kafka_topic_partition_oldest_offset topic",
          "kafka_topic_partition_replicas topic",
          "kafka_topic_partition_under_replicated_partition topic",
          "kafka_topic_partitions topic",
          "process_open_fds");

  private static final int PARTITIONS = 6;
  private static final int RECORDS = 600;

  @RegisterExtension
  static final TestCluster CLUSTER =
      TestCluster.millrace()
          .http("http")
          .settings(BrokerProcessExtension.kind().settings())
          .extension();

  /// The topic has one replica, so the coordinator of the group has to ask the other brokers.
  @Test
  void dashboardsFindWhatTheyAskFor() throws Exception {
    Map<String, Object> client = Map.of("bootstrap.servers", CLUSTER.bootstrap());
    try (Admin admin = Admin.create(client);
        var producer =
            new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic("orders", PARTITIONS, (short) 1))).all().get();
      for (int i = 0; i < RECORDS; i++) {
        var _ = producer.send(new ProducerRecord<>("orders", i % PARTITIONS, null, "value"));
      }
      producer.flush();
      Map<TopicPartition, OffsetAndMetadata> offsets = new TreeMap<>(byNumber());
      IntStream.range(0, PARTITIONS)
          .forEach(i -> offsets.put(new TopicPartition("orders", i), new OffsetAndMetadata(i)));
      admin.alterConsumerGroupOffsets("packers", offsets).all().get();
    }
    List<String> lines = scrape();
    for (String query : QUERIED) {
      String[] words = query.split(" ", -1);
      assertThat(lines)
          .as(query)
          .anyMatch(
              line ->
                  line.matches(words[0] + "[{ ].*")
                      && List.of(words).subList(1, words.length).stream()
                          .allMatch(label -> line.matches(".*[{,]" + label + "=\".*")));
    }
    assertThat(sum(lines, "kafka_topic_partitions{topic=\"orders\"}")).isEqualTo(PARTITIONS);
    assertThat(sum(lines, "kafka_brokers")).isEqualTo(3);
    assertThat(sum(lines, "kafka_controller_kafkacontroller_activecontrollercount")).isOne();
    assertThat(sum(lines, "kafka_server_brokertopicmetrics_messagesin_total{topic=\"orders\"}"))
        .isEqualTo(RECORDS);
    assertThat(
            sum(lines, "kafka_consumergroup_lag_sum{consumergroup=\"packers\",topic=\"orders\"}"))
        .isEqualTo(RECORDS - IntStream.range(0, PARTITIONS).sum());
  }

  private static Comparator<TopicPartition> byNumber() {
    return Comparator.comparingInt(TopicPartition::partition);
  }

  /// The samples of all nodes.
  private static List<String> scrape() throws Exception {
    List<String> lines = new ArrayList<>();
    for (Web web : CLUSTER.webs()) {
      web.send("GET", "/metrics", "")
          .body()
          .lines()
          .filter(line -> !line.startsWith("#"))
          .forEach(lines::add);
    }
    return lines;
  }

  private static double sum(List<String> lines, String sample) {
    return lines.stream()
        .filter(line -> line.startsWith(sample + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(sample.length())))
        .sum();
  }
}
