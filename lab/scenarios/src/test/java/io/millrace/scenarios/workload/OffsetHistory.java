package io.millrace.scenarios.workload;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterErrors;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.checker.Action;
import io.millrace.checker.Action.Commit;
import io.millrace.checker.Action.EndOffsets;
import io.millrace.checker.Action.FetchOffsets;
import io.millrace.checker.Action.KeyOffset;
import io.millrace.checker.Event;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitResponse;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchResponse;
import java.util.ArrayList;
import java.util.List;

/// Records commits, fetches of committed offsets, and queries for log end offsets.
///
/// Each request is its own operation. A client call is not: an attempt without a response can take
/// effect after the call has returned.
///
/// A deposed leader that does not know it yet returns stale offsets, as in Kafka. So a response
/// counts only if its sender still leads.
public final class OffsetHistory implements Tap {
  private static final long END = -1;

  private final ClusterHistory history;
  private final SimulatedCluster cluster;

  public OffsetHistory(ClusterHistory history, SimulatedCluster cluster) {
    this.history = history;
    this.cluster = cluster;
  }

  @Override
  public void sending(Exchange exchange) {
    switch (exchange.request()) {
      case OffsetCommitRequest commit -> commit(exchange, commit);
      case OffsetFetchRequest fetch -> fetch(exchange, fetch.groups().getFirst().groupId());
      case ListOffsetsRequest list
          when list.topics().getFirst().partitions().getFirst().timestamp() == END ->
          ends(exchange, list.isolationLevel() != 0);
      default -> {}
    }
  }

  private void commit(Exchange exchange, OffsetCommitRequest request) {
    List<KeyOffset> offsets = new ArrayList<>();
    for (var topic : request.topics()) {
      String name =
          topic.topicId().isZero()
              ? topic.name()
              : cluster.image().topic(topic.topicId()).orElseThrow().name();
      for (var each : topic.partitions()) {
        offsets.add(
            new KeyOffset(history.key(name, each.partitionIndex()), each.committedOffset()));
      }
    }
    Commit commit = new Commit(request.groupId(), offsets);
    int process = invoke(commit);
    exchange.onAnswer(
        OffsetCommitResponse.class, answer -> history.complete(process, outcome(answer), commit));
  }

  private static Event.Type outcome(OffsetCommitResponse answer) {
    ErrorCode error =
        ErrorCode.forCode(answer.topics().getFirst().partitions().getFirst().errorCode());
    return switch (error) {
      case COORDINATOR_LOAD_IN_PROGRESS,
          UNKNOWN_MEMBER_ID,
          ILLEGAL_GENERATION,
          STALE_MEMBER_EPOCH,
          FENCED_MEMBER_EPOCH,
          REBALANCE_IN_PROGRESS ->
          Event.Type.FAIL;
      default -> succeeded("OffsetCommit", error.code()) ? Event.Type.OK : Event.Type.INFO;
    };
  }

  private void fetch(Exchange exchange, String group) {
    int process = invoke(new FetchOffsets(group, List.of()));
    exchange.onAnswer(
        OffsetFetchResponse.class,
        answer -> {
          var found = answer.groups().getFirst();
          boolean counts =
              succeeded("OffsetFetch", found.errorCode())
                  && cluster.leads(exchange.node(), stateOf(group));
          List<KeyOffset> offsets = new ArrayList<>();
          for (var topic : found.topics()) {
            for (var each : topic.partitions()) {
              if (succeeded("OffsetFetch", each.errorCode()) && counts) {
                String name =
                    cluster.image().topic(topic.topicId()).map(Topic::name).orElse(topic.name());
                int key = history.key(name, each.partitionIndex());
                offsets.add(new KeyOffset(key, each.committedOffset()));
              }
            }
          }
          history.complete(process, okIfAny(offsets), new FetchOffsets(group, offsets));
        });
  }

  /// The partition that holds the state of a group.
  private static TopicPartition stateOf(String group) {
    int index = (group.hashCode() & Integer.MAX_VALUE) % SimulatedCluster.STATE_PARTITIONS;
    return new TopicPartition(StateTopics.OFFSETS, index);
  }

  private void ends(Exchange exchange, boolean isCommitted) {
    int process = invoke(new EndOffsets(List.of(), isCommitted));
    exchange.onAnswer(
        ListOffsetsResponse.class,
        answer -> {
          List<KeyOffset> ends = new ArrayList<>();
          for (var topic : answer.topics()) {
            for (var each : topic.partitions()) {
              int key = history.key(topic.name(), each.partitionIndex());
              if (succeeded("ListOffsets", each.errorCode())
                  && cluster.leads(exchange.node(), history.partition(key))) {
                ends.add(new KeyOffset(key, each.offset()));
              }
            }
          }
          history.complete(process, okIfAny(ends), new EndOffsets(ends, isCommitted));
        });
  }

  private int invoke(Action action) {
    int process = history.newProcess();
    history.invoke(process, action);
    return process;
  }

  private static Event.Type okIfAny(List<KeyOffset> offsets) {
    return offsets.isEmpty() ? Event.Type.FAIL : Event.Type.OK;
  }

  private static boolean succeeded(String api, short errorCode) {
    ErrorCode error = ErrorCode.forCode(errorCode);
    if (error != ErrorCode.NONE) {
      ClusterErrors.requireTemporary(api, error);
    }
    return error == ErrorCode.NONE;
  }
}
