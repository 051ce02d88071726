package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.quorum.append.AppendAssembler;
import io.millrace.quorum.append.AppendPart;
import io.millrace.quorum.engine.Followers;
import io.millrace.quorum.engine.SnapshotOverlap;
import io.millrace.quorum.engine.SnapshotVoters;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.AbstractMessage;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.Timestamp;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends and receives the engine's messages over a [QuorumTransport]. Each outgoing request or
/// response waits until [VoteShadow] holds the term and vote on which it may depend. No message is
/// sent or accepted before the log was checked.
final class QuorumRpc implements RaftServerRpc {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumRpc.class);

  /// The backoff after a failure that the engine would retry immediately.
  static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  /// A request gets one more timeout for each such part. A voter that catches up behind a slow link
  /// would otherwise be sent the same megabytes for ever.
  private static final int BYTES_PER_TIMEOUT = 512 << 10;

  /// The backoff while a new snapshot replaces damaged files.
  private static final Duration DAMAGE_PAUSE = Duration.ofSeconds(2);

  /// The interval of heartbeats to a node whose next entry is held back.
  private static final Duration HOLD_PAUSE = Duration.ofMillis(10);

  private final RaftServer server;
  private final Wiring wiring;
  private final AppendAssembler assembler = new AppendAssembler(2 * EngineSettings.LARGEST_CONTENT);
  private final ConcurrentMap<RaftPeerId, Voter> voters = new ConcurrentHashMap<>();

  /// Completed when no more requests are answered.
  private final CompletableFuture<AppendEntriesReplyProto> stopped = new CompletableFuture<>();

  /// Held until the entries of a request, or a chunk of a snapshot, are stored. With the last chunk
  /// the engine drops the writes that are pending, and it stores the configuration of each chunk
  /// through one temporary file, without a lock.
  private final ReentrantLock appending = new ReentrantLock();

  private volatile @Nullable Declined declined;

  /// The transfer of a snapshot to a node whose log is newer.
  private record Declined(String transferId, InstallSnapshotReplyProto reply) {}

  /// The dependencies of this class. They cannot be parameters, because the engine creates it.
  interface Wiring {
    QuorumTransport transport();

    Clock clock();

    Followers followers();

    Witnesses witnesses();

    /// Called when this log has everything that its leader has committed.
    void onCaughtUp() throws IOException;

    ElectionTimeout electionTimeout();

    boolean isOpen();

    /// Called when a follower of this node in `term` has a later term. If the follower is a voter,
    /// this node steps down and the result is true. A node that is still being added is ignored.
    boolean resignIfOverruled(RaftPeerId by, long term) throws IOException;

    /// Whether a node counts for a majority, before or after a change that is in progress.
    boolean isVoter(RaftPeerId id) throws IOException;

    /// Makes this node step down in `epoch`, without waiting.
    void resign(int epoch);

    /// Throws if the snapshot up to the entry `index` is damaged, and has another one written.
    void verifySnapshot(long index) throws IOException;

    /// The same for the entries that a voter gets next, from `index` on. The engine would try to
    /// read them for ever, in silence.
    void verifyEntries(long index) throws IOException;

    /// Throws if a request would replace an entry that this node knows to be committed.
    void checkKeepsCommitted(AppendEntriesRequestProto request) throws IOException;

    /// Waits until the committed entries are applied, and throws if a snapshot contradicts one.
    /// Otherwise copies what it will replace.
    void beforeSnapshot(InstallSnapshotRequestProto request) throws IOException;

    /// See [Membership#whileVotersChange].
    <T> T whileVotersChange(CheckedSupplier<T, IOException> call) throws IOException;

    /// Called when another voter reports that this node is no longer a voter.
    void onForgotten();

    /// Called before the engine gets a request for its vote.
    void beforeVote(RaftPeerId candidate) throws IOException;

    /// See [Votes#tryVoteForNewVoter].
    boolean tryVoteForNewVoter(RaftPeerId candidate, RequestVoteRequestProto request)
        throws IOException;

    /// See [Followers#allowedFor].
    List<LogEntryProto> allowedFor(RaftPeerId follower, List<LogEntryProto> entries)
        throws IOException;

    /// Returns when the vote is durable.
    void keepVote() throws IOException;

    /// Returns when this vote is durable. Throws if the node has voted otherwise, or is in a later
    /// term.
    void castVote(long term, RaftPeerId candidate) throws IOException;

    /// Registers the handler of incoming messages.
    void setRpc(QuorumRpc rpc);
  }

  QuorumRpc(RaftServer server, Wiring wiring) {
    this.server = server;
    this.wiring = wiring;
    wiring.setRpc(this);
  }

  @Override
  public RpcType getRpcType() {
    return QuorumRpcType.INSTANCE;
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    peers.forEach(peer -> voters.put(peer.getId(), Peers.voter(peer)));
  }

  @Override
  public void start() {}

  @Override
  public void close() {
    stop();
  }

  /// Aborts all waits for responses, because a closed engine may never send them.
  void stop() {
    stopped.completeExceptionally(new ServerNotReadyException("the quorum is closed"));
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return InetSocketAddress.createUnresolved("localhost", 0);
  }

  @Override
  public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

  /// Hides from the engine the instruction to shut down because this node is no longer a voter. The
  /// node becomes an observer instead.
  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    long began = wiring.clock().nanos();
    checkCandidacy(request);
    if (!request.getPreVote()) {
      wiring.electionTimeout().noteElection(request.getCandidateTerm());
      wiring.castVote(request.getCandidateTerm(), server.getId());
    }
    RequestVoteReplyProto reply =
        RequestVoteReplyProto.parseFrom(
            call(RpcMessage.REQUEST_VOTE, request.getServerRequest(), request));
    noteRequest(began, -1);
    if (!reply.getShouldShutdown()) {
      return reply;
    }
    wiring.onForgotten();
    return reply.toBuilder().setShouldShutdown(false).build();
  }

  private void noteRequest(long beganNanos, long leaderTerm) {
    wiring.electionTimeout().noteRequest(beganNanos, wiring.clock().nanos(), leaderTerm);
  }

  private void checkCandidacy(RequestVoteRequestProto request) throws IOException {
    Voter voter = addressee(request.getServerRequest());
    checkOpen();
    try {
      wiring.witnesses().compare(voter);
    } catch (SocketTimeoutException e) {
      throw new TimeoutIOException("voter " + voter.nodeId() + " did not answer in time", e);
    } catch (InterruptedException e) {
      throw IOUtils.toInterruptedIOException("interrupted before a request for a vote", e);
    }
    wiring
        .witnesses()
        .checkElection(voter.nodeId(), TermIndex.valueOf(request.getCandidateLastEntry()));
  }

  private Voter addressee(RaftRpcRequestProto header) throws IOException {
    RaftPeerId to = RaftPeerId.valueOf(header.getReplyId());
    @Nullable Voter voter = voters.get(to);
    if (voter == null) {
      throw new IOException("voter " + to + " is not known");
    }
    return voter;
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    long acknowledged =
        wiring.followers().info(addresseeId(request)).map(FollowerInfo::getMatchIndex).orElse(-1L);
    long began = wiring.clock().nanos();
    AppendEntriesReplyProto reply = sendAllowedEntries(AppendPart.shorten(request));
    checkTerm(request.getServerRequest(), request.getLeaderTerm(), reply.getTerm());
    noteRequest(began, request.getLeaderTerm());
    checkKeepsEntries(request, reply, acknowledged);
    if (reply.getResult() == AppendEntriesReplyProto.AppendResult.INCONSISTENCY) {
      pauseIfFails(() -> wiring.verifyEntries(reply.getNextIndex()));
    }
    return reply;
  }

  /// Holds back the entries that the node must not have yet. The engine then sends them again.
  private AppendEntriesReplyProto sendAllowedEntries(AppendEntriesRequestProto request)
      throws IOException {
    List<LogEntryProto> allowed = wiring.allowedFor(addresseeId(request), request.getEntriesList());
    if (allowed.size() == request.getEntriesCount()) {
      return sendAppend(request);
    }
    AppendEntriesReplyProto reply =
        sendAppend(request.toBuilder().clearEntries().addAllEntries(allowed).build());
    if (!allowed.isEmpty() || reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS) {
      return reply;
    }
    pause(HOLD_PAUSE);
    // The response to a heartbeat has the end of the log, which the engine would take as matching.
    return reply.toBuilder().setNextIndex(request.getEntries(0).getIndex()).build();
  }

  private AppendEntriesReplyProto sendAppend(AppendEntriesRequestProto request) throws IOException {
    RaftRpcRequestProto header = request.getServerRequest();
    Optional<FollowerInfo> follower = wiring.followers().info(addresseeId(request));
    for (AppendPart part : AppendPart.split(request)) {
      if (follower.isEmpty() || !follower.equals(wiring.followers().info(addresseeId(request)))) {
        // The heartbeats of a former leader would delay the election.
        throw new IOException("this node no longer replicates to voter " + addresseeId(request));
      }
      Timestamp sent = Timestamp.currentTime();
      ByteBuffer response =
          exchange(
              header,
              RpcMessage.of(RpcMessage.APPEND_PART, part.encode()),
              part.isLast() ? part.size() : part.bytes().size());
      if (RpcMessage.isUnknownKind(response)) {
        break; // An earlier version gets the append in one message.
      }
      var reply = AppendEntriesReplyProto.parseFrom(RpcMessage.answered(response));
      if (part.isLast() || reply.getResult() == AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
        return reply;
      }
      follower.get().updateLastRpcResponseTime();
      follower.get().updateLastRespondedAppendEntriesSendTime(sent);
    }
    return AppendEntriesReplyProto.parseFrom(call(RpcMessage.APPEND_ENTRIES, header, request));
  }

  /// Starts a new term if a voter asks for entries that it has already acknowledged, which means
  /// that it was restored from a backup. Within a term the engine assumes that the voter still has
  /// them, and rewinds by at most one step, which may not be enough for the voter to catch up.
  ///
  /// No commit depends on what another node has acknowledged, such as a removed voter whose
  /// directory was then replaced. The leader just forgets that.
  private void checkKeepsEntries(
      AppendEntriesRequestProto request, AppendEntriesReplyProto reply, long acknowledged)
      throws IOException {
    if (reply.getResult() == AppendEntriesReplyProto.AppendResult.INCONSISTENCY
        && reply.getNextIndex() <= acknowledged) {
      if (!wiring.isVoter(addresseeId(request))) {
        wiring.followers().forgetProgress(addresseeId(request));
        return;
      }
      String problem =
          "voter %d had acknowledged index %d of the metadata log, and now asks for %d"
              .formatted(Peers.nodeId(addresseeId(request)), acknowledged, reply.getNextIndex());
      LOG.warn("Starting a new election: {}. Its directory has gone back in time", problem);
      wiring.resign(Math.toIntExact(request.getLeaderTerm()));
      pause(RETRY_PAUSE);
      throw new IOException(problem);
    }
  }

  private static RaftPeerId addresseeId(AppendEntriesRequestProto request) {
    return RaftPeerId.valueOf(request.getServerRequest().getReplyId());
  }

  /// Backs off after a failure. The engine does so only when it sends entries: it would reread and
  /// resend a snapshot immediately, for as long as the voter is down.
  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    // The engine would send all of it, and no entries meanwhile, to a node that it adds again.
    Declined last = declined;
    if (last != null && last.transferId.equals(request.getSnapshotChunk().getRequestId())) {
      return last.reply;
    }
    if (request.getSnapshotChunk().getDone()) {
      // With it, a voter replaces its own snapshot. It could not start from a damaged one.
      pauseIfFails(
          () -> wiring.verifySnapshot(request.getSnapshotChunk().getTermIndex().getIndex()));
    }
    ByteBuffer answer;
    try {
      answer = call(RpcMessage.INSTALL_SNAPSHOT, request.getServerRequest(), request);
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      pause(RETRY_PAUSE);
      throw e;
    }
    InstallSnapshotReplyProto reply = InstallSnapshotReplyProto.parseFrom(answer);
    checkTerm(request.getServerRequest(), request.getLeaderTerm(), reply.getTerm());
    if (reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED) {
      declined = new Declined(request.getSnapshotChunk().getRequestId(), reply);
    }
    return reply;
  }

  private interface Verification {
    void run() throws IOException;
  }

  private void pauseIfFails(Verification verification) throws IOException {
    try {
      verification.run();
    } catch (IOException e) {
      pause(DAMAGE_PAUSE);
      throw e;
    }
  }

  private void pause(Duration duration) throws InterruptedIOException {
    try {
      wiring.clock().sleep(duration);
    } catch (InterruptedException e) {
      throw IOUtils.toInterruptedIOException("interrupted before the next attempt", e);
    }
  }

  /// Makes this node step down if a voter responds with a later term. The engine would do so too,
  /// but it takes its server lock for that on this thread, which replicates the log. The holder of
  /// that lock may be waiting for this thread to end. It gives up after 5 s, and until then the
  /// node neither votes nor follows.
  private void checkTerm(RaftRpcRequestProto header, long term, long answeredTerm)
      throws IOException {
    RaftPeerId from = RaftPeerId.valueOf(header.getReplyId());
    if (answeredTerm > term && wiring.resignIfOverruled(from, term)) {
      throw new IOException("voter " + from + " is in term " + answeredTerm + " already");
    }
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return StartLeaderElectionReplyProto.parseFrom(
        call(RpcMessage.START_LEADER_ELECTION, request.getServerRequest(), request));
  }

  private ByteBuffer call(byte kind, RaftRpcRequestProto header, AbstractMessage request)
      throws IOException {
    return RpcMessage.answered(
        exchange(header, RpcMessage.request(kind, request), request.getSerializedSize()));
  }

  /// @param size the bytes that the voter handles before it responds
  private ByteBuffer exchange(RaftRpcRequestProto header, ByteBuffer message, int size)
      throws IOException {
    RaftPeerId to = RaftPeerId.valueOf(header.getReplyId());
    Voter voter = addressee(header);
    checkOpen();
    wiring.keepVote();
    byte kind = RpcMessage.kind(message);
    Duration timeout =
        EngineSettings.requestTimeout(wiring.electionTimeout().current())
            .multipliedBy(kind == RpcMessage.INSTALL_SNAPSHOT ? 10 : 1 + size / BYTES_PER_TIMEOUT);
    try {
      return wiring.transport().call(voter, message, wiring.clock().deadlineIn(timeout));
    } catch (SocketTimeoutException e) {
      if (size >= AppendPart.MAX_BYTES / 2) {
        LOG.warn(
            "Voter {} has not taken {} bytes of metadata in {} ms, and gets them again. If its link is that slow, raise controller.quorum.election.timeout.ms",
            voter.nodeId(),
            size,
            timeout.toMillis());
      }
      // In Java this exception is an InterruptedIOException, which the engine mistakes for its own
      // cancellation of the call. It would then replace this voter's appender with one that does
      // not notice a later term of the voter.
      throw new TimeoutIOException("voter " + to + " did not answer in time", e);
    } catch (InterruptedException e) {
      throw IOUtils.toInterruptedIOException("interrupted while voter " + to + " was called", e);
    }
  }

  /// Gives the engine the entries of one request at a time. While it stores some, it takes any
  /// request that begins at the same index for a repetition, and acknowledges all its entries
  /// without storing them. A leader that has given up on a slow request may send more entries, or
  /// others.
  private AppendEntriesReplyProto appendInTurn(AppendEntriesRequestProto request)
      throws IOException {
    if (request.getEntriesCount() == 0) {
      return appendOrStop(request);
    }
    appending.lock();
    try {
      wiring.checkKeepsCommitted(request);
      return appendOrStop(request);
    } finally {
      appending.unlock();
    }
  }

  private InstallSnapshotReplyProto receiveSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    appending.lock();
    try {
      RaftServer.Division division = division(request.getServerRequest());
      SnapshotOverlap.commitIfMatching(division, request);
      if (request.hasSnapshotChunk() && request.getSnapshotChunk().getRequestIndex() == 0) {
        wiring.beforeSnapshot(request);
      }
      SnapshotOverlap.truncateIfConflicting(division, request);
      List<InstallSnapshotRequestProto> steps = SnapshotVoters.requestsFor(division, request);
      return wiring.whileVotersChange(() -> install(steps));
    } finally {
      appending.unlock();
    }
  }

  private InstallSnapshotReplyProto install(List<InstallSnapshotRequestProto> steps)
      throws IOException {
    for (InstallSnapshotRequestProto step : steps.subList(0, steps.size() - 1)) {
      var _ = server.installSnapshot(step);
    }
    return server.installSnapshot(steps.getLast());
  }

  private AppendEntriesReplyProto appendOrStop(AppendEntriesRequestProto request)
      throws IOException {
    CompletableFuture<AppendEntriesReplyProto> appended =
        mayChangeVoters(request)
            ? wiring.whileVotersChange(() -> server.appendEntriesAsync(request))
            : server.appendEntriesAsync(request);
    AppendEntriesReplyProto reply =
        (AppendEntriesReplyProto) CompletableFuture.anyOf(appended, stopped).join();
    if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS && isComplete(request)) {
      wiring.onCaughtUp();
    }
    return reply;
  }

  /// Whether a request has a configuration, or replaces the entry of the newest one.
  private boolean mayChangeVoters(AppendEntriesRequestProto request) throws IOException {
    long newest = division(request.getServerRequest()).getRaftConf().getLogEntryIndex();
    return request.getEntriesList().stream()
        .anyMatch(each -> each.hasConfigurationEntry() || each.getIndex() <= newest);
  }

  private RaftServer.Division division(RaftRpcRequestProto header) throws IOException {
    return server.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
  }

  /// Whether a log that has accepted this request has every committed entry. A leader knows the
  /// commit index only once an entry of its own term is committed.
  private static boolean isComplete(AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    TermIndex last =
        count == 0
            ? TermIndex.valueOf(request.getPreviousLog())
            : TermIndex.valueOf(request.getEntries(count - 1));
    return last.getTerm() == request.getLeaderTerm()
        && last.getIndex() >= request.getLeaderCommit();
  }

  /// A request without a previous entry verifies only its own entries, but the engine counts one
  /// more as committed. That entry may be left over from a failed leader, for example as the first
  /// one of a new quorum. It could then never be replaced, and this node would never follow again.
  private static AppendEntriesRequestProto withVerifiedCommit(AppendEntriesRequestProto request) {
    long verified = request.getEntriesCount() - 1L;
    return request.hasPreviousLog() || request.getLeaderCommit() <= verified
        ? request
        : request.toBuilder().setLeaderCommit(verified).build();
  }

  private void checkOpen() throws IOException {
    if (!wiring.isOpen()) {
      throw new ServerNotReadyException("the quorum is starting or closed");
    }
  }

  /// The leader may have a wrong id or address for a new voter. A node that follows under another
  /// node's id would be counted as that node.
  private void checkAddressee(RaftRpcRequestProto header) throws IOException {
    RaftPeerId meant = RaftPeerId.valueOf(header.getReplyId());
    if (!meant.equals(server.getId())) {
      throw new IOException("this is voter " + server.getId() + " and not " + meant);
    }
  }

  private RequestVoteReplyProto vote(RaftPeerId candidate, RequestVoteRequestProto request)
      throws IOException {
    RequestVoteReplyProto reply = server.requestVote(request);
    if (reply.getServerReply().getSuccess() || !wiring.tryVoteForNewVoter(candidate, request)) {
      return reply;
    }
    return reply.toBuilder()
        .setServerReply(reply.getServerReply().toBuilder().setSuccess(true))
        .setTerm(request.getPreVote() ? reply.getTerm() : request.getCandidateTerm())
        .build();
  }

  /// Handles a message from another voter. Errors are returned as responses, except failures of
  /// this node's disk.
  ByteBuffer answer(ByteBuffer message) throws IOException {
    AbstractMessage answer;
    long began = wiring.clock().nanos();
    try {
      checkOpen();
      ByteBuffer content = RpcMessage.content(message);
      answer =
          switch (RpcMessage.kind(message)) {
            case RpcMessage.REQUEST_VOTE -> {
              RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(content);
              checkAddressee(request.getServerRequest());
              RaftPeerId candidate =
                  RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
              wiring
                  .witnesses()
                  .checkElection(
                      Peers.nodeId(candidate), TermIndex.valueOf(request.getCandidateLastEntry()));
              wiring.beforeVote(candidate);
              RequestVoteReplyProto reply = vote(candidate, request);
              if (reply.getServerReply().getSuccess() && !request.getPreVote()) {
                wiring.electionTimeout().noteElection(request.getCandidateTerm());
                wiring.castVote(request.getCandidateTerm(), candidate);
                noteRequest(began, -1);
              }
              yield reply;
            }
            case RpcMessage.APPEND_ENTRIES, RpcMessage.APPEND_PART -> {
              AppendEntriesRequestProto request =
                  RpcMessage.kind(message) == RpcMessage.APPEND_PART
                      ? assembler.add(AppendPart.decode(content))
                      : AppendEntriesRequestProto.parseFrom(content);
              checkAddressee(request.getServerRequest());
              AppendEntriesReplyProto reply = appendInTurn(withVerifiedCommit(request));
              noteRequest(began, request.getLeaderTerm());
              yield reply;
            }
            case RpcMessage.INSTALL_SNAPSHOT -> {
              InstallSnapshotRequestProto request = InstallSnapshotRequestProto.parseFrom(content);
              checkAddressee(request.getServerRequest());
              yield receiveSnapshot(request);
            }
            case RpcMessage.START_LEADER_ELECTION ->
                server.startLeaderElection(StartLeaderElectionRequestProto.parseFrom(content));
            default -> throw new IOException(RpcMessage.UNKNOWN_KIND);
          };
    } catch (CompletionException e) {
      return RpcMessage.error(e.getCause() == null ? e : e.getCause());
    } catch (IOException | IllegalStateException e) {
      return RpcMessage.error(e);
    }
    wiring.keepVote();
    return RpcMessage.answer(answer);
  }
}
