package io.millrace.queue.state;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateCommand;
import io.millrace.coordinator.share.ShareStateMachine;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.partition.StateStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends commands to the share coordinators of their partitions, on this broker or on others.
public final class ShareStateClient implements StateStore {
  private static final Logger LOG = LoggerFactory.getLogger(ShareStateClient.class);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

  private final Coordinator<ShareStateMachine> local;
  private final CommittedMetadata metadata;
  private final PeerConnections peers;
  private final Clock clock;
  private final int nodeId;
  private final Duration timeout;

  /// @param peers connections reserved for share state, since responses on one keep their order
  public ShareStateClient(
      Coordinator<ShareStateMachine> local,
      CommittedMetadata metadata,
      PeerConnections peers,
      Clock clock,
      BrokerSettings settings) {
    this.local = local;
    this.metadata = metadata;
    this.peers = peers;
    this.clock = clock;
    this.nodeId = settings.nodeId();
    this.timeout = settings.started().get(BrokerKeys.SHARE_COORDINATOR_WRITE_TIMEOUT_MS);
  }

  @Override
  public StateResult summarize(SharePartitionKey key) throws InterruptedException {
    return attempt(new ShareStateCommand.Summarize(key));
  }

  @Override
  public StateResult read(SharePartitionKey key, int leaderEpoch) throws InterruptedException {
    return attempt(new ShareStateCommand.Read(key, leaderEpoch));
  }

  @Override
  public StateResult write(ShareStateCommand.Write write) throws InterruptedException {
    return attempt(write);
  }

  private StateResult attempt(ShareStateCommand command) throws InterruptedException {
    return Objects.requireNonNull(attempt(List.of(command)).get(command.key()));
  }

  /// Runs commands of one kind and one group, and retries them while their coordinators are away.
  public Map<SharePartitionKey, StateResult> run(
      List<? extends ShareStateCommand> commands, Deadline deadline) throws InterruptedException {
    Map<SharePartitionKey, StateResult> results = new TreeMap<>();
    List<ShareStateCommand> left = new ArrayList<>(commands);
    for (Duration pause = RETRY_PAUSE; ; pause = pause.plus(RETRY_PAUSE)) {
      results.putAll(attempt(left));
      left.removeIf(
          each -> !isRetriable(each.key(), Objects.requireNonNull(results.get(each.key()))));
      if (left.isEmpty() || clock.isPast(deadline)) {
        return results;
      }
      LOG.debug(
          "Retrying {} requests to share coordinators, the first for {}",
          left.size(),
          left.getFirst().key());
      clock.sleep(pause);
    }
  }

  /// Whether the cluster has the partition.
  boolean exists(SharePartitionKey key) {
    return key.existsIn(metadata.committed());
  }

  private boolean isRetriable(SharePartitionKey key, StateResult result) {
    return switch (result.error()) {
      case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> true;
      // The coordinator may not know a new topic yet.
      case UNKNOWN_TOPIC_OR_PARTITION -> exists(key);
      default -> false;
    };
  }

  private Map<SharePartitionKey, StateResult> attempt(List<ShareStateCommand> commands)
      throws InterruptedException {
    Map<SharePartitionKey, StateResult> results = new HashMap<>();
    Map<Integer, List<ShareStateCommand>> byBroker = new TreeMap<>();
    Topic topic = metadata.committed().topic(local.topic()).orElse(null);
    for (ShareStateCommand command : commands) {
      if (topic == null) {
        boolean needsNoState =
            command instanceof ShareStateCommand.Summarize
                || command instanceof ShareStateCommand.Delete;
        results.put(
            command.key(),
            needsNoState ? StateResult.DONE : unavailable("there is no " + local.topic()));
      } else {
        int index =
            Coordinator.partitionFor(command.key().coordinatorKey(), topic.partitionCount());
        int leader = Objects.requireNonNull(topic.partition(index)).leader();
        byBroker.computeIfAbsent(leader, _ -> new ArrayList<>()).add(command);
      }
    }
    for (Map.Entry<Integer, List<ShareStateCommand>> each : byBroker.entrySet()) {
      results.putAll(
          each.getKey() == nodeId
              ? submit(each.getValue()).await()
              : send(each.getKey(), each.getValue()));
    }
    return results;
  }

  /// Results of this broker's coordinator that may not be committed yet.
  @FunctionalInterface
  public interface Pending {
    Map<SharePartitionKey, StateResult> await() throws InterruptedException;
  }

  /// Submits commands to this broker's coordinator.
  public Pending submit(List<ShareStateCommand> commands) throws InterruptedException {
    Map<SharePartitionKey, StateResult> results = new LinkedHashMap<>();
    Map<SharePartitionKey, Answer<StateResult>> answers = new LinkedHashMap<>();
    for (ShareStateCommand command : commands) {
      try {
        answers.put(command.key(), local.submit(command.key().coordinatorKey(), command));
      } catch (CoordinatorException e) {
        results.put(command.key(), StateResult.failed(e.error(), e.getMessage()));
      }
    }
    Deadline deadline = clock.deadlineIn(timeout);
    return () -> {
      for (Map.Entry<SharePartitionKey, Answer<StateResult>> each : answers.entrySet()) {
        try {
          results.put(
              each.getKey(),
              each.getValue().await(Duration.ofNanos(deadline.remainingNanos(clock.nanos()))));
        } catch (CoordinatorException e) {
          results.put(each.getKey(), StateResult.failed(e.error(), e.getMessage()));
        }
      }
      return results;
    };
  }

  private Map<SharePartitionKey, StateResult> send(int broker, List<ShareStateCommand> commands)
      throws InterruptedException {
    Map<SharePartitionKey, StateResult> results = new HashMap<>();
    String failure = "a partition of " + local.topic() + " has no leader";
    if (broker != Partition.NO_LEADER) {
      ApiMessage request = StateRequests.encode(commands);
      ApiKey api = ApiKey.forId(request.apiKey()).orElseThrow();
      try {
        // The coordinator's own timeout should come first, because it keeps the connection.
        Deadline deadline = clock.deadlineIn(timeout.plusSeconds(1));
        results.putAll(
            StateResponses.decode(
                commands.getFirst().key().groupId(),
                peers.send(broker, api, api.highestStableVersion(), request, deadline)));
        failure = "broker " + broker + " has left the partition out of its response";
      } catch (IOException e) {
        failure = "broker " + broker + " does not respond: " + e.getMessage();
      }
    }
    for (ShareStateCommand command : commands) {
      results.putIfAbsent(command.key(), unavailable(failure));
    }
    return results;
  }

  private static StateResult unavailable(String reason) {
    return StateResult.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE, reason);
  }
}
