package io.millrace.quorum;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.quorum.engine.Followers;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metadata log replicated across several voters by Apache Ratis (Raft), called the engine
/// here. An epoch is a Raft term.
///
/// The engine has its own threads, files and timers. Our code runs in one task ([FollowerDelivery])
/// and on the tasks of callers. A node that was removed from the voters keeps following the log.
public final class RatisMetadataLog implements MetadataLog {
  private static final Logger LOG = LoggerFactory.getLogger(RatisMetadataLog.class);

  /// How long a leader that is being closed waits for a successor.
  private static final Duration HAND_OVER_TIME = Duration.ofMillis(500);

  private final Host host;
  private final long incarnation;
  private final QuorumSettings settings;
  private final Addresses addresses;
  private final LinkChecks links;
  private final QuorumTransport transport;
  private final VoteShadow shadow;
  private final SnapshotFiles snapshots;
  private final Founders founders;
  private final Witnesses witnesses;
  private final Followers followers = new Followers();
  private final Callbacks callbacks = new Callbacks();
  private final LeaderProbe leaderProbe;
  private final Membership membership;
  private final ProgressNotes notes;
  private final ElectionTimeout electionTimeout;

  private @Nullable FollowerDelivery handOver;
  private Tasks.@Nullable Task handOverTask;
  private Tasks.@Nullable Task noteTask;
  private Tasks.@Nullable Task witnessTask;
  private @Nullable Leader leader;
  private @Nullable RaftServer server;
  private volatile @Nullable RunningEngine running;
  private volatile @Nullable RatisQuorum quorum;
  private volatile @Nullable QuorumRpc rpc;
  private volatile Uuid logDirectoryId = Uuid.ZERO;
  private volatile BooleanSupplier isReady = () -> true;
  private volatile boolean isOpen;
  private volatile boolean isClosing;

  private RatisMetadataLog(
      Host host,
      QuorumSettings settings,
      QuorumTransport transport,
      VoteShadow shadow,
      Founders founders,
      WitnessFile witnessFile)
      throws IOException {
    this.host = host;
    this.incarnation = host.entropy().nextLong();
    this.settings = settings;

    this.links = new LinkChecks(host.clock(), transport);
    this.addresses = new Addresses(settings, host.disk(), links, incarnation);
    this.transport = redirect(transport, addresses.guard()::mayCall);
    this.shadow = shadow;
    this.snapshots = new SnapshotFiles(host);
    this.founders = founders;
    var witnessed =
        new WitnessedEngine(
            settings.self(),
            shadow,
            this::division,
            reason -> Objects.requireNonNull(handOver).fail(reason));
    this.witnesses =
        new Witnesses(
            host.clock(), settings.self().nodeId(), witnessFile, this.transport, witnessed);
    this.leaderProbe = new LeaderProbe(host, this.transport, this::division);
    this.membership =
        new Membership(
            host,
            redirect(transport, addresses.guard()::mayAskToObserve),
            addresses.guard()::mayAskToObserve,
            settings,
            incarnation,
            callbacks);
    this.notes = new ProgressNotes(host.clock(), callbacks);
    this.electionTimeout =
        new ElectionTimeout(settings.electionTimeoutMax(), this::setElectionTimeout);
  }

  private void setElectionTimeout(Duration timeout) {
    try {
      EngineSettings.setElectionTimeoutMax(division(), timeout);
    } catch (IOException closed) {
      // There are no more elections.
    }
  }

  /// Whether the node's directory was formatted.
  public static boolean isFormatted(Host host, QuorumSettings settings) throws IOException {
    return host.disk().exists(settings.directory());
  }

  /// Creates the directory of a new voter. This must not be done for a voter that has lost its
  /// directory, because the others may rely on its contents. Such a node is removed from the
  /// voters, and added with another directory id.
  public static void format(Host host, QuorumSettings settings) throws IOException {
    QuorumDirectory.create(host, settings, null, false);
  }

  /// Creates the directory of the first voter of a quorum from `image`, the metadata that it has
  /// kept as a single node until now. It is the only voter in `settings`; others are added later.
  public static void format(Host host, QuorumSettings settings, Snapshot image) throws IOException {
    QuorumDirectory.create(host, settings, image, false);
  }

  /// Opens the log, which joins the quorum when [#follow] is called.
  ///
  /// Throws [io.millrace.metadata.log.MetadataLogException] if the directory is missing, or if the
  /// votes in it were rolled back.
  public static RatisMetadataLog open(Host host, QuorumSettings settings, QuorumTransport transport)
      throws IOException {
    return new RatisMetadataLog(
        host,
        settings,
        transport,
        QuorumDirectory.open(host, settings),
        Founders.open(host, settings.directory(), settings.self().nodeId()),
        WitnessFile.open(host.disk(), settings.directory()));
  }

  /// Sets the id by which a leader recognizes the directory of a removed node.
  public void setLogDirectoryId(Uuid id) {
    logDirectoryId = id;
  }

  /// Sets the condition for which a leader waits before it gives this node a vote.
  public void setReadiness(BooleanSupplier condition) {
    isReady = condition;
  }

  private Quorum.Candidate describeSelf() {
    // The progress is stored in the background.
    boolean isEmpty = shadow.committedIndex() < 0 && quorum().describe().highWatermark() <= 0;
    return new Quorum.Candidate(isEmpty, isReady.getAsBoolean(), logDirectoryId);
  }

  private Candidates.History history() {
    long index = shadow.committedIndex();
    int id = settings.self().nodeId();
    if (index < 0) {
      boolean isFounding =
          founders.hasPeers()
              || settings.voters().stream().map(Quorum.Voter::nodeId).toList().equals(List.of(id));
      return new Candidates.History(
          isFounding && !membership.isCatchingUp(), index, Witnesses.NO_CHECKSUM, -1);
    }
    Quorum.Description now = quorum().describe();
    try {
      return isOpen
          ? new Candidates.History(
              now.leaderId() == id && now.voters().size() == 1,
              index,
              Candidates.checksum(division().getRaftLog(), index),
              Objects.requireNonNull(quorum).endOffsetAt(index))
          : Candidates.History.CLOSED;
    } catch (IOException e) {
      return Candidates.History.CLOSED;
    }
  }

  /// The callbacks for the engine's parts and ours.
  private final class Callbacks
      implements QuorumRpc.Wiring,
          LogStateMachine.Owner,
          Leader.Engine,
          Membership.Engine,
          ProgressNotes.Owner {
    @Override
    public QuorumTransport transport() {
      return transport;
    }

    @Override
    public Clock clock() {
      return host.clock();
    }

    @Override
    public Followers followers() {
      return followers;
    }

    @Override
    public Witnesses witnesses() {
      return witnesses;
    }

    @Override
    public void checkKeepsCommitted(AppendEntriesRequestProto request) throws IOException {
      CommittedEntries.checkKept(division(), shadow.committedIndex(), request);
    }

    @Override
    public void beforeSnapshot(InstallSnapshotRequestProto request) throws IOException {
      try {
        // Each configuration that is applied replaces the file with the voters, also after a start.
        FollowerDelivery delivery = Objects.requireNonNull(handOver);
        running().awaitApplied(Long.MAX_VALUE, host.clock(), () -> !isOpen || delivery.hasEnded());
      } catch (InterruptedException e) {
        throw IOUtils.toInterruptedIOException("interrupted before a snapshot", e);
      }
      if (request.getLeaderTerm() >= division().getInfo().getCurrentTerm()) {
        EngineLog.deleteUnfinishedSnapshots(
            host.disk(), settings.directory().resolve(settings.groupId().toString()));
      }
      ReplacedMetadata replaced = new ReplacedMetadata(host.disk(), settings);
      CommittedEntries.beforeSnapshot(
          division(), shadow.committedIndex(), request, replaced, this::fail);
    }

    @Override
    public ElectionTimeout electionTimeout() {
      return electionTimeout;
    }

    @Override
    public boolean isOpen() {
      return isOpen;
    }

    @Override
    public void verifySnapshot(long index) throws IOException {
      try {
        snapshots.verify(index);
      } catch (IOException e) {
        replaceBySnapshot(e);
        throw e;
      }
    }

    @Override
    public void verifyEntries(long index) throws IOException {
      RaftLog log = division().getRaftLog();
      try {
        long bytes = 0;
        for (long next = index;
            next < log.getNextIndex() && bytes <= EngineSettings.LARGEST_CONTENT;
            next++) {
          LogEntryProto entry = log.get(next);
          if (entry == null) {
            return; // The voter gets a snapshot.
          }
          bytes += entry.getSerializedSize();
        }
      } catch (RaftLogIOException e) {
        replaceBySnapshot(e);
        throw e;
      }
    }

    private void replaceBySnapshot(IOException damage) throws IOException {
      LOG.warn(
          "Another voter needs metadata that cannot be read here. It gets a new snapshot once a later change is committed: {}",
          damage.getMessage());
      RunningEngine current = running;
      if (current != null) {
        current.requestSnapshot();
      }
    }

    @Override
    public void setRpc(QuorumRpc newRpc) {
      rpc = newRpc;
    }

    @Override
    public boolean isVoter(RaftPeerId id) throws IOException {
      return division().getRaftConf().getPeer(id) != null;
    }

    @Override
    public boolean resignIfOverruled(RaftPeerId by, long term) throws IOException {
      boolean isVoter = isVoter(by);
      if (isVoter) {
        resign(Math.toIntExact(term));
      }
      return isVoter;
    }

    @Override
    public void beforeVote(RaftPeerId candidate) throws IOException {
      votes().prepareFor(candidate);
    }

    @Override
    public boolean tryVoteForNewVoter(RaftPeerId candidate, RequestVoteRequestProto request)
        throws IOException {
      return votes().tryVoteForNewVoter(candidate, request);
    }

    private Votes votes() throws IOException {
      return new Votes(running(), membership.isCatchingUp());
    }

    @Override
    public List<LogEntryProto> allowedFor(RaftPeerId follower, List<LogEntryProto> entries)
        throws IOException {
      return followers().allowedFor(follower, entries, division());
    }

    @Override
    public void keepVote() throws IOException {
      keep(false);
    }

    @Override
    public void castVote(long term, RaftPeerId candidate) throws IOException {
      cast(term, candidate);
    }

    @Override
    public int term() {
      try {
        return Math.toIntExact(division().getInfo().getCurrentTerm());
      } catch (IOException e) {
        return Integer.MAX_VALUE; // closed: it will never lead again
      }
    }

    @Override
    public void onCommitted() {
      notes.onCommitted();
    }

    @Override
    public void note() throws IOException {
      keep(true);
    }

    /// Lets [RatisQuorum] record which followers have caught up, and where voters are now.
    @Override
    public void review() throws IOException {
      RatisQuorum current = Objects.requireNonNull(quorum);
      var _ = current.describe();
      addresses.guard().check(division(), host.tasks());
      addresses.check(division().getRaftConf(), host.tasks());
      current.keepAddresses();
      running().retryFailedElection();
      membership.confirm();
      DivisionInfo info = division().getInfo();
      if (info.isLeaderReady()) {
        onCaughtUp();
      }
      if (info.getLeaderId() != null) {
        addresses.noteContact(division().getRaftConf());
      }
      addresses.explainSilence(division().getRaftConf(), info.getLeaderId() != null, host.clock());
    }

    @Override
    public void onConfiguration() throws IOException {
      membership.review();
    }

    @Override
    public <T> T whileVotersChange(CheckedSupplier<T, IOException> call) throws IOException {
      return membership.whileVotersChange(
          () -> {
            running().leaveListenerRole();
            return call.get();
          });
    }

    @Override
    public void onCaughtUp() throws IOException {
      witnesses.noteCaughtUp();
      membership.noteCaughtUp();
    }

    @Override
    public void onForgotten() {
      membership.onForgotten();
    }

    @Override
    public RaftServer.Division division() throws IOException {
      return RatisMetadataLog.this.division();
    }

    @Override
    public boolean isClosing() {
      return isClosing;
    }

    @Override
    public void fail(IOException reason) {
      Objects.requireNonNull(handOver).fail(reason);
    }

    /// A node that becomes an observer keeps its role in the engine.
    @Override
    public void standForElection(boolean allowed) throws IOException {
      running().standForElection(allowed);
    }

    @Override
    public void engineEnded() {
      if (isClosing) {
        return;
      }
      isOpen = false;
      Objects.requireNonNull(leader).end(term());
      Objects.requireNonNull(handOver)
          .fail(new IOException("the metadata quorum of this node ended because of an error"));
    }

    @Override
    public CompletableFuture<RaftClientReply> submit(ByteBuffer entry) throws IOException {
      return running().append(entry);
    }

    @Override
    public void resign(int epoch) {
      host.tasks().startDedicated("metadata-resign", () -> resignFrom(epoch));
    }
  }

  /// Makes the engine step down. A leader that commits nothing would keep the others from electing
  /// a better one, so the node exits if the engine does not step down.
  void resignFrom(int epoch) throws InterruptedException {
    RunningEngine current = running;
    if (isClosing || current == null || current.resign(epoch, host.clock())) {
      return;
    }
    // A closing engine steps down without a notification.
    if (!isClosing) {
      Objects.requireNonNull(handOver)
          .fail(new IOException("this node leads the metadata quorum, but commits nothing"));
    }
  }

  /// At the very first start of the quorum this also waits for all other voters.
  @Override
  public void follow(Follower follower) throws IOException {
    try {
      founders.gather(settings.voters(), transport, () -> isClosing);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the other voters");
    }
    Path engine = settings.directory().resolve(settings.groupId().toString());
    long committed = shadow.committedIndex();
    shadow.checkLog(EngineLog.repair(host.disk(), engine, committed));
    EngineLog.repairVoters(host.disk(), engine);
    FollowerDelivery newHandOver = new FollowerDelivery(follower);
    Leader newLeader = new Leader(host, newHandOver, callbacks);
    LogStateMachine machine =
        new LogStateMachine(newHandOver, newLeader, followers, snapshots, callbacks);
    handOver = newHandOver;
    leader = newLeader;
    handOverTask = newHandOver.start(host.tasks());
    RaftGroupId group = RaftGroupId.valueOf(settings.groupId());
    Parameters parameters = new Parameters();
    parameters.put(QuorumRpcType.WIRING, callbacks, QuorumRpc.Wiring.class);
    RaftServer built =
        RaftServer.newBuilder()
            .setServerId(Peers.id(settings.self()))
            .setGroup(RaftGroup.valueOf(group, Peers.peers(settings.voters())))
            .setStateMachine(machine)
            .setProperties(EngineSettings.of(settings, membership.isCatchingUp()))
            .setParameters(parameters)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();
    server = built;
    RunningEngine started = new RunningEngine(built, group);
    running = started;
    try {
      built.start();
      RaftLog log = division().getRaftLog();
      shadow.checkLog(Math.max(log.getNextIndex() - 1, log.getSnapshotIndex()));
      // The engine forgets its commit index. Until a leader has logged in, this node would
      // have only the users and ACLs of its last snapshot.
      var _ = log.updateCommitIndex(committed, division().getInfo().getCurrentTerm(), false);
    } catch (IOException | RuntimeException e) {
      halt();
      if (e instanceof IOException failure) {
        throw failure;
      }
      EngineLog.verifyVoters(host.disk(), engine);
      throw new IOException(
          "the metadata quorum in " + settings.directory() + " cannot start: " + e.getMessage(), e);
    }
    addresses.begin(division().getRaftConf());
    quorum =
        new RatisQuorum(
            host.clock(), settings, addresses, started, machine, newLeader, followers, transport);
    isOpen = true;
    addresses.guard().check(division(), host.tasks());
    noteTask = host.tasks().startDedicated("metadata-progress", () -> notes.run(() -> isOpen));
    witnessTask =
        host.tasks()
            .startDedicated(
                "metadata-witness", () -> witnesses.run(() -> isOpen, addresses.guard()::defers));
    membership.review();
    try {
      started.awaitApplied(committed, host.clock(), () -> isClosing || newHandOver.hasEnded());
      newHandOver.pass();
      if (machine.hasFailedUpTo(committed)) {
        newHandOver.throwIfFailed();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the metadata log was read", e);
    }
  }

  /// Sets whether the settings name the host of this node's listener, which otherwise is the
  /// machine's.
  public void setHostGiven(boolean value) {
    addresses.setHostGiven(value);
  }

  private QuorumTransport redirect(QuorumTransport direct, Predicate<Quorum.Voter> mayCall) {
    return Addresses.redirect(
        direct, this::withCurrentAddress, node -> mayCall.test(node) && !membership.isReplaying());
  }

  /// The voter with the address at which it is reached.
  private Quorum.Voter withCurrentAddress(Quorum.Voter voter) {
    RunningEngine current = running;
    try {
      return current == null ? voter : addresses.now(current.division().getRaftConf(), voter);
    } catch (IOException e) {
      return voter; // closed
    }
  }

  private RunningEngine running() throws IOException {
    RunningEngine current = running;
    if (current == null) {
      throw new ServerNotReadyException("the quorum is starting");
    }
    return current;
  }

  private RaftServer.Division division() throws IOException {
    return running().division();
  }

  private void keep(boolean always) throws IOException {
    RaftServer.Division division = division();
    RaftStorageMetadata vote = division.getRaftStorage().getMetadataFile().getMetadata();
    RaftLog log = division.getRaftLog();
    long committed = Math.min(log.getLastCommittedIndex(), log.getFlushIndex());
    // A candidate's slow write may have put an earlier term into the engine's file.
    long term = division.getInfo().getCurrentTerm();
    String votedFor = term == vote.getTerm() ? vote.getVotedFor().toString() : "";
    try {
      shadow.keep(new VoteShadow.Vote(term, votedFor, committed), always);
    } catch (IOException e) {
      Objects.requireNonNull(handOver).fail(e);
      throw e;
    }
  }

  private void cast(long term, RaftPeerId candidate) throws IOException {
    boolean isKept;
    try {
      isKept = shadow.tryKeepVote(term, candidate.toString());
    } catch (IOException e) {
      Objects.requireNonNull(handOver).fail(e);
      throw e;
    }
    if (!isKept) {
      throw new IOException(
          "this node cannot vote for " + candidate + " in term " + term + " any more");
    }
  }

  /// Handles a message that another voter has sent through its [QuorumTransport]. Blocks until all
  /// state that the response depends on is on disk. Throws `IOException` if this node's disk fails.
  public ByteBuffer answer(ByteBuffer message) throws IOException, InterruptedException {
    QuorumRpc current = rpc;
    return switch (RpcMessage.kind(message)) {
      case RpcMessage.PING -> new Candidates.Pong(describeSelf(), incarnation, history()).encode();
      case RpcMessage.EXCHANGE_MARKS ->
          founders.answer(RpcMessage.content(message), settings.voters());
      case RpcMessage.PROGRESS ->
          isOpen
              ? witnesses.answer(RpcMessage.content(message))
              : RpcMessage.error(new ServerNotReadyException("the quorum is starting or closed"));
      case RpcMessage.PROBE -> links.probe(Peers.decode(RpcMessage.content(message)));
      case RpcMessage.OWN_ADDRESS -> LinkChecks.ownAddress(settings);
      case RpcMessage.OBSERVE -> observe(Peers.decode(RpcMessage.content(message)));
      default ->
          current == null
              ? RpcMessage.error(new ServerNotReadyException("the quorum is starting"))
              : current.answer(message);
    };
  }

  private ByteBuffer observe(Quorum.Voter node) throws InterruptedException {
    Quorum.Description now = quorum().describe();
    for (Quorum.Voter voter : now.voters()) {
      if (voter.nodeId() == now.leaderId() && voter.nodeId() != settings.self().nodeId()) {
        return RpcMessage.redirect(Peers.encode(voter));
      }
    }
    try {
      return started().observe(node)
          ? RpcMessage.answer(
              started().findElsewhere(node).map(Peers::encode).orElse(ByteBuffer.allocate(0)))
          : RpcMessage.error(new ServerNotReadyException("the change is in progress"));
    } catch (CommandFailedException e) {
      return RpcMessage.error(e);
    }
  }

  /// Whether this voter has lost entries, and stays out of elections ([Witnesses]).
  boolean hasLostEntries() {
    return witnesses.isBehind();
  }

  /// The engine's last entry that is on disk; -1 while the engine does not run.
  long flushedIndex() {
    try {
      return division().getRaftLog().getFlushIndex();
    } catch (IOException e) {
      return -1;
    }
  }

  /// Reports that a connection from another voter was closed. The leader may be gone.
  public void onDisconnected() {
    leaderProbe.onDisconnected();
  }

  @Override
  public long append(int epoch, List<MetadataRecord> records)
      throws IOException, NotLeaderException {
    return Objects.requireNonNull(leader, "follow comes before append").append(epoch, records);
  }

  /// A live view of the quorum. Its state is unknown before [#follow].
  @Override
  public Quorum quorum() {
    return new Quorum() {
      @Override
      public Description describe() {
        RatisQuorum current = quorum;
        if (current == null) {
          return new Description(NOBODY, 0, 0, List.of(), List.of(), List.of());
        }
        // This node would register at the leader's outdated address.
        boolean isReplaying = membership.isReplaying();
        Description now = current.describe();
        return isReplaying
            ? new Description(
                NOBODY, now.leaderEpoch(), now.highWatermark(), List.of(), List.of(), List.of())
            : now;
      }

      @Override
      public boolean hasLeaderLease() {
        RatisQuorum current = quorum;
        return current != null && current.hasLeaderLease();
      }

      @Override
      public void addVoter(Voter voter, Deadline deadline)
          throws CommandFailedException, InterruptedException {
        started().addVoter(voter, deadline);
      }

      @Override
      public void addVoter(Voter voter, Admission admission, Deadline deadline)
          throws CommandFailedException, InterruptedException {
        started().addVoter(voter, admission, deadline);
      }

      @Override
      public boolean isAdding(int nodeId) {
        RatisQuorum current = quorum;
        return current != null && current.isAdding(nodeId);
      }

      @Override
      public void removeVoter(int nodeId, Uuid directoryId, Deadline deadline)
          throws CommandFailedException, InterruptedException {
        started().removeVoter(nodeId, directoryId, deadline);
      }
    };
  }

  private RatisQuorum started() throws CommandFailedException {
    RatisQuorum current = quorum;
    if (current == null) {
      throw new CommandFailedException(ErrorCode.NOT_CONTROLLER, "This node is starting");
    }
    return current;
  }

  /// Transfers leadership if another voter can take it, and stops.
  @Override
  public void close() throws IOException {
    RatisQuorum current = quorum;
    if (isOpen && !isClosing && current != null) {
      handLeadershipOver(current);
      isClosing = true;
      keep(true);
    }
    halt();
    try {
      witnesses.save();
    } catch (DiskFullException e) {
      LOG.debug("No disk space for the progress of the other voters", e);
    }
  }

  @Override
  public void resign() throws IOException {
    RatisQuorum current = quorum;
    if (isOpen && !isClosing && current != null) {
      handLeadershipOver(current);
    }
  }

  private void handLeadershipOver(RatisQuorum current) throws IOException {
    if (!division().getInfo().isLeaderReady()) {
      return;
    }
    try {
      current.handLeadershipOver(host.clock().deadlineIn(HAND_OVER_TIME));
    } catch (CommandFailedException e) {
      LOG.info("No other voter has taken over the lead of the metadata quorum: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Stops like a process that is killed, as far as others can tell.
  void halt() throws IOException {
    isClosing = true;
    isOpen = false;
    if (noteTask != null) {
      noteTask.cancel();
      join(noteTask);
    }
    if (witnessTask != null) {
      witnessTask.cancel();
      join(witnessTask);
    }
    QuorumRpc answering = rpc;
    if (answering != null) {
      answering.stop();
    }
    RaftServer built = server;
    if (built != null && built.getLifeCycleState() != LifeCycle.State.CLOSED) {
      built.close();
    }
    if (handOver != null) {
      handOver.stop();
    }
    if (handOverTask != null) {
      join(handOverTask);
    }
  }

  /// The caller has to stop the rest even if it is interrupted.
  private static void join(Tasks.Task task) {
    try {
      task.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
