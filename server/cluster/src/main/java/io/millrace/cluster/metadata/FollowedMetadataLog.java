package io.millrace.cluster.metadata;

import io.millrace.connection.NoResponseException;
import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.UnsupportedVersionException;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import io.millrace.protocol.message.FollowMetadataResponse.FramedRecord;
import io.millrace.protocol.message.FollowMetadataResponse.MetadataBatch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metadata log of a node that does not store it. Fetches new records from a node that stores
/// the log, and switches to the next such node if one does not respond or knows no leader. After a
/// restart, it fetches everything again. This node never leads.
///
/// The configured addresses are only for bootstrapping. Each response lists the voters, so all of
/// them can be replaced while this node runs.
public final class FollowedMetadataLog implements MetadataLog, Quorum {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedMetadataLog.class);

  /// How long a node may wait for new records before it responds. Each response also names the
  /// leader, so this bounds how late a leader change is noticed.
  private static final Duration POLL = Duration.ofMillis(500);

  /// The initial timeout for a large response, on top of the wait. It doubles each time a node
  /// accepts the request and does not respond in time: all metadata of a large cluster may take
  /// longer, over a slow link or while many nodes start.
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final Duration LONGEST_PATIENCE = Duration.ofSeconds(30);

  /// The timeout for a response, on top of the wait, while this node is caught up. A node that
  /// takes longer is probably partitioned away, and cannot name a new leader.
  private static final Duration SHORT_PATIENCE = Duration.ofMillis(500);

  /// A former voter holds no elections, so it names a leader even when it is cut off. Its silence
  /// is trusted only for so many polls.
  private static final int MAX_IDLE_POLLS = 10;

  /// Small enough that a broker behind a slow link makes progress before it counts as stalled.
  private static final int MAX_BYTES = 1 << 20;

  private static final Backoff.Pauses PAUSES =
      new Backoff.Pauses(Duration.ofMillis(50), Duration.ofSeconds(1));

  /// The number of failures in a row between two warnings.
  private static final int FAILURES_PER_WARNING = 20;

  private final Clock clock;
  private final Tasks tasks;
  private final List<Net.Endpoint> bootstrap;
  private final Feed feed;

  private final StopSignal stop;

  private volatile @Nullable String clusterId;
  private volatile Description description =
      new Description(NOBODY, 0, 0, List.of(), List.of(), List.of());
  private Tasks.@Nullable Task task;

  // Used only by the task that follows the log.
  private List<Net.Endpoint> controllers;
  private final Set<Net.Endpoint> refusing = new LinkedHashSet<>();
  private int current;
  private long offset;
  private int lastEpoch;
  private long lastChecksum = -1;
  private int failures;
  private int idlePolls;
  private boolean isUpToDate;
  private final ArrivingSnapshot snapshot = new ArrivingSnapshot();
  private Duration patience = PATIENCE;

  /// Sends requests to the nodes that keep the log.
  @FunctionalInterface
  public interface Feed {
    /// Throws `IOException` if the node cannot be reached or does not respond by the deadline.
    FollowMetadataResponse poll(
        Net.Endpoint controller, FollowMetadataRequest request, Deadline deadline)
        throws IOException, InterruptedException;
  }

  /// @param clusterId the cluster that this node belongs to; null if the first response decides
  /// @param bootstrap the first nodes to ask, at least one
  public FollowedMetadataLog(
      Host host, @Nullable String clusterId, List<Net.Endpoint> bootstrap, Feed feed) {
    if (bootstrap.isEmpty()) {
      throw new IllegalArgumentException("there is no node to follow");
    }
    this.clock = host.clock();
    this.tasks = host.tasks();
    this.clusterId = clusterId;
    this.bootstrap = List.copyOf(bootstrap);
    this.controllers = this.bootstrap;
    this.feed = feed;
    this.stop = new StopSignal(host.clock());
  }

  /// The id of the cluster. Known once [#follow] has returned.
  public Optional<String> clusterId() {
    return Optional.ofNullable(clusterId);
  }

  /// Waits until a node that knows the leader responds, however long that takes.
  ///
  /// Throws `IOException` if the node belongs to another cluster, or if [#close] was called.
  @Override
  public void follow(Follower follower) throws IOException {
    try {
      for (int attempt = 1; !tryCatchUp(follower); attempt++) {
        if (stop.await(PAUSES.after(attempt))) {
          throw new IOException("closed before any controller responded");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for a controller");
    }
    task = tasks.startDedicated("metadata follower", () -> followOn(follower));
  }

  /// Fetches everything that a node has. Returns whether that succeeded and the node knows a
  /// leader.
  private boolean tryCatchUp(Follower follower) throws IOException, InterruptedException {
    while (true) {
      Optional<FollowMetadataResponse> answer = poll(Duration.ZERO);
      if (answer.isEmpty()) {
        return false;
      }
      FollowMetadataResponse response = answer.get();
      if (isForeign(response)) {
        throw new IOException(foreign(response));
      }
      if (response.errorCode() != ErrorCode.NONE.code()) {
        // A removed controller may not know this node's user. The start fails only if all refuse.
        refusing.add(controllers.get(current));
        if (!refusing.containsAll(controllers)) {
          fail(controllers.get(current) + " returned " + ErrorCode.forCode(response.errorCode()));
          return false;
        }
      }
      boolean isNew = take(response, follower);
      if (response.leaderId() == NOBODY) {
        tryNext();
        return false;
      }
      if (offset > response.committedOffset() || !isNew) {
        return offset > response.committedOffset();
      }
    }
  }

  private void followOn(Follower follower) throws InterruptedException {
    int pauses = 0;
    while (true) {
      if (followOnce(follower)) {
        pauses = 0;
      } else if (stop.await(PAUSES.after(++pauses))) {
        return;
      }
    }
  }

  /// Fetches once. Returns whether the next fetch may follow at once.
  private boolean followOnce(Follower follower) throws InterruptedException {
    Optional<FollowMetadataResponse> answer = poll(POLL);
    if (answer.isEmpty()) {
      return false;
    }
    FollowMetadataResponse response = answer.get();
    if (isForeign(response)) {
      fail(foreign(response));
      return false;
    }
    try {
      isUpToDate = !take(response, follower);
      if (isUpToDate) {
        patience = PATIENCE; // the next part of a snapshot takes as long as the last one
      }
      if (isUpToDate && response.leaderId() == NOBODY) {
        // The node may be cut off from the others.
        tryNext();
        return false;
      }
      idlePolls = isUpToDate && !isAtVoter() ? idlePolls + 1 : 0;
      if (idlePolls == MAX_IDLE_POLLS) {
        idlePolls = 0;
        tryNext();
      }
      return !stop.isGiven();
    } catch (IOException e) {
      fail(String.valueOf(e.getMessage()));
      return false;
    }
  }

  private Optional<FollowMetadataResponse> poll(Duration wait) throws InterruptedException {
    FollowMetadataRequest.Builder request =
        FollowMetadataRequest.builder()
            .clusterId(clusterId)
            .offset(offset)
            .lastEpoch(lastEpoch)
            .lastChecksum(lastChecksum)
            .maxWaitMs((int) wait.toMillis())
            .maxBytes(MAX_BYTES);
    snapshot.askWith(request);
    try {
      FollowMetadataResponse response =
          feed.poll(
              controllers.get(current),
              request.build(),
              clock.deadlineIn(wait.plus(isUpToDate ? SHORT_PATIENCE : patience)));
      failures = 0;
      return Optional.of(response);
    } catch (IOException e) {
      if (e instanceof NoResponseException && !isUpToDate) {
        patience = new Backoff.Pauses(patience, LONGEST_PATIENCE).after(2);
      }
      fail(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  private void fail(String problem) {
    isUpToDate = false;
    if (stop.isGiven()) {
      return; // the request was cancelled
    }
    if (failures++ % FAILURES_PER_WARNING == 0) {
      LOG.warn("Cannot follow the metadata, trying another controller: {}", problem);
    }
    tryNext();
  }

  private boolean isAtVoter() {
    Net.Endpoint asked = controllers.get(current);
    return description.voters().stream()
        .anyMatch(voter -> voter.host().equals(asked.host()) && voter.port() == asked.port());
  }

  private void tryNext() {
    current = (current + 1) % controllers.size();
  }

  private boolean isForeign(FollowMetadataResponse response) {
    String ours = clusterId;
    return response.errorCode() == ErrorCode.INCONSISTENT_CLUSTER_ID.code()
        || (response.errorCode() == ErrorCode.NONE.code()
            && ours != null
            && !ours.equals(response.clusterId()));
  }

  private String foreign(FollowMetadataResponse response) {
    return "the controller belongs to cluster %s and this node to cluster %s: correct controller.quorum.bootstrap.servers or controller.quorum.voters, or give this node an empty data directory"
        .formatted(response.clusterId(), clusterId);
  }

  /// Hands the records of a response to the follower. Returns whether there were any.
  private boolean take(FollowMetadataResponse response, Follower follower) throws IOException {
    if (response.errorCode() != ErrorCode.NONE.code()) {
      throw new IOException("the controller returned " + ErrorCode.forCode(response.errorCode()));
    }
    clusterId = response.clusterId();
    // A node that lags behind may not know the newest leader.
    if (response.leaderEpoch() >= description.leaderEpoch()) {
      description = describe(response);
      learnControllers(description.voters());
    }
    if (response.snapshotEndOffset() >= 0) {
      List<MetadataRecord> records = new ArrayList<>();
      for (MetadataBatch batch : response.batches()) {
        records.addAll(unframe(batch));
      }
      Optional<List<MetadataRecord>> all = snapshot.add(response, records);
      if (all.isPresent()) {
        follower.onSnapshot(response.snapshotEndOffset(), response.snapshotEpoch(), all.get());
        offset = response.snapshotEndOffset() + 1;
        lastEpoch = response.snapshotEpoch();
        lastChecksum = -1;
      }
      return true;
    }
    snapshot.forget();
    for (MetadataBatch batch : response.batches()) {
      if (batch.baseOffset() != offset) {
        throw new IOException(
            "the controller returned records from offset %d instead of %d"
                .formatted(batch.baseOffset(), offset));
      }
      List<MetadataRecord> records = unframe(batch);
      follower.onCommitted(batch.baseOffset(), batch.epoch(), records);
      offset += records.size();
      lastEpoch = batch.epoch();
      lastChecksum = records.isEmpty() ? lastChecksum : MetadataFeed.checksum(records.getLast());
    }
    return !response.batches().isEmpty();
  }

  private static List<MetadataRecord> unframe(MetadataBatch batch) throws IOException {
    List<MetadataRecord> records = new ArrayList<>(batch.records().size());
    try {
      for (FramedRecord record : batch.records()) {
        records.add(RecordFrame.unframe(record.frame()));
      }
      return records;
    } catch (MalformedMessageException | UnsupportedVersionException e) {
      throw new IOException(
          "the metadata at offset %d cannot be understood: %s. The controller is probably of a later version; update this node"
              .formatted(batch.baseOffset(), e.getMessage()),
          e);
    }
  }

  /// Throws `IOException` if the log belongs to a single node that accepts no requests for changes.
  private static Description describe(FollowMetadataResponse response) throws IOException {
    List<Voter> voters = new ArrayList<>();
    for (FollowMetadataResponse.Voter voter : response.voters()) {
      if (voter.host().isEmpty()) {
        throw new IOException(
            "node %d keeps the metadata for itself alone. Start it with its address in controller.quorum.voters, so that others can follow"
                .formatted(voter.nodeId()));
      }
      voters.add(new Voter(voter.nodeId(), Uuid.ZERO, "", voter.host(), voter.port()));
    }
    return new Description(
        response.leaderId(),
        response.leaderEpoch(),
        response.committedOffset() + 1,
        voters,
        List.of(),
        List.of());
  }

  private void learnControllers(List<Voter> voters) {
    Net.Endpoint answering = controllers.get(current);
    Set<Net.Endpoint> known = new LinkedHashSet<>();
    voters.forEach(voter -> known.add(new Net.Endpoint(voter.host(), voter.port())));
    known.addAll(bootstrap);
    known.add(answering);
    controllers = List.copyOf(known);
    current = controllers.indexOf(answering);
  }

  @Override
  public Quorum quorum() {
    return this;
  }

  /// The description in the last response.
  @Override
  public Description describe() {
    return description;
  }

  @Override
  public boolean hasLeaderLease() {
    return false;
  }

  @Override
  public void addVoter(Voter voter, Deadline deadline) throws CommandFailedException {
    throw notController();
  }

  @Override
  public void removeVoter(int voterId, Uuid directoryId, Deadline deadline)
      throws CommandFailedException {
    throw notController();
  }

  private static CommandFailedException notController() {
    return new CommandFailedException(
        ErrorCode.NOT_CONTROLLER, "This node follows the metadata log and does not keep it");
  }

  @Override
  public long append(int epoch, List<MetadataRecord> records) throws NotLeaderException {
    throw new NotLeaderException("This node follows the metadata log and does not keep it");
  }

  @Override
  public void close() {
    stop.give();
    Tasks.@Nullable Task running = task;
    if (running != null) {
      running.cancel();
      try {
        running.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
