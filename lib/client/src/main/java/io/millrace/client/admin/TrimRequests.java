package io.millrace.client.admin;

import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteRecordsRequest;
import io.millrace.protocol.message.DeleteRecordsRequest.DeleteRecordsPartition;
import io.millrace.protocol.message.DeleteRecordsRequest.DeleteRecordsTopic;
import io.millrace.protocol.message.DeleteRecordsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Deletes the oldest records of partitions, with one request to each leader.
record TrimRequests(Cluster cluster) {
  private static final int NEWEST = 2;

  void trim(Map<TopicPartition, Long> offsets) {
    NavigableMap<TopicPartition, Long> left = new TreeMap<>(offsets);
    if (left.isEmpty()) {
      return;
    }
    Attempts attempts = cluster.attempts(cluster.patience(), what(left.firstKey()));
    while (true) {
      String reason = "no leader is known";
      IOException cause = null;
      for (var led : cluster.byLeader(left.keySet(), true).entrySet()) {
        try {
          reason = ask(led.getKey(), led.getValue(), left).orElse(reason);
        } catch (IOException e) {
          reason = String.valueOf(e.getMessage());
          cause = e;
        }
      }
      if (left.isEmpty()) {
        attempts.succeed();
        return;
      }
      cluster.metadata().refresh();
      attempts.waitAfter(reason, cause);
    }
  }

  private static String what(TopicPartition partition) {
    return "deleting records of " + partition;
  }

  /// Removes the partitions that are done from `left`. Returns why others have to be retried.
  private Optional<String> ask(
      Node leader, List<TopicPartition> partitions, Map<TopicPartition, Long> left)
      throws IOException {
    DeleteRecordsRequest request =
        DeleteRecordsRequest.builder()
            .topics(
                ByTopic.list(
                    partitions,
                    TopicPartition::topic,
                    each ->
                        DeleteRecordsPartition.builder()
                            .partitionIndex(each.partition())
                            .offset(Objects.requireNonNull(left.get(each)))
                            .build(),
                    (name, parts) ->
                        DeleteRecordsTopic.builder().name(name).partitions(parts).build()))
            // The leader has to give up first, or its response could not tell why.
            .timeoutMs((int) cluster.settings().requestTimeout().toMillis() / 3)
            .build();
    DeleteRecordsResponse response =
        (DeleteRecordsResponse)
            cluster.once(
                leader.endpoint(), VersionedRequest.of(ApiKey.DELETE_RECORDS, NEWEST, request));
    Optional<String> reason = Optional.empty();
    for (var topic : response.topics()) {
      for (var result : topic.partitions()) {
        TopicPartition partition = new TopicPartition(topic.name(), result.partitionIndex());
        ErrorCode error = ErrorCode.forCode(result.errorCode());
        if (error == ErrorCode.NONE) {
          left.remove(partition);
        } else if (error == ErrorCode.REQUEST_TIMED_OUT) {
          reason =
              Optional.of(
                  "not all replicas of %s have confirmed it, or the controller has not if the topic is tiered. Its records may stay or return. Repeat it when 'millrace cluster status' shows no problem (%s)"
                      .formatted(partition, error));
        } else if (error.isRetriable()) {
          reason = Optional.of(error.toString());
        } else {
          throw ClientException.Refused.because(what(partition), error, null);
        }
      }
    }
    return reason;
  }
}
