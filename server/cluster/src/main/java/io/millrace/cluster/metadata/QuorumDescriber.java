package io.millrace.cluster.metadata;

import io.millrace.host.Clock;
import io.millrace.metadata.Broker;
import io.millrace.metadata.controller.BrokerSessions;
import io.millrace.metadata.log.Quorum;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Describes the metadata quorum for tools. Adds the brokers that only follow the log, with the
/// offsets from their heartbeats, and always shows the leader as caught up.
public final class QuorumDescriber {
  private final Quorum quorum;
  private final BrokerSessions sessions;
  private final ClusterMetadata metadata;
  private final Clock clock;

  public QuorumDescriber(
      Quorum quorum, BrokerSessions sessions, ClusterMetadata metadata, Clock clock) {
    this.quorum = quorum;
    this.sessions = sessions;
    this.metadata = metadata;
    this.clock = clock;
  }

  public Quorum.Description describe() {
    Quorum.Description now = quorum.describe();
    List<Quorum.Replica> observers = new ArrayList<>(now.observers());
    Set<Integer> known = new HashSet<>();
    Stream.concat(now.replicas().stream(), now.observers().stream())
        .forEach(each -> known.add(each.nodeId()));
    List<Quorum.Replica> brokers = sessions.replicas();
    // A former voter that has returned as a broker alone leaves its observer behind.
    observers.replaceAll(
        observer ->
            brokers.stream()
                .filter(
                    each ->
                        each.nodeId() == observer.nodeId()
                            && each.logEndOffset() > observer.logEndOffset())
                .findFirst()
                .map(each -> each.in(observer.directoryId()))
                .orElse(observer));
    brokers.stream()
        .filter(broker -> known.add(broker.nodeId()))
        .map(this::withDirectory)
        .forEach(observers::add);
    long nowMs = clock.wallMs();
    return new Quorum.Description(
        now.leaderId(),
        now.leaderEpoch(),
        now.highWatermark(),
        now.voters(),
        now.replicas().stream()
            .map(each -> each.nodeId() == now.leaderId() ? each.seenAt(nowMs) : each)
            .toList(),
        observers);
  }

  /// Adds the id of the broker's log directory, if it has only one.
  private Quorum.Replica withDirectory(Quorum.Replica broker) {
    return metadata
        .committed()
        .broker(broker.nodeId())
        .map(Broker::logDirs)
        .filter(directories -> directories.size() == 1)
        .map(directories -> broker.in(directories.getFirst()))
        .orElse(broker);
  }
}
