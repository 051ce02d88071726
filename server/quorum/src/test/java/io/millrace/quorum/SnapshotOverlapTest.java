package io.millrace.quorum;

import static io.millrace.quorum.TestQuorum.division;
import static io.millrace.quorum.TestQuorum.engine;
import static io.millrace.quorum.TestQuorum.header;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader offers its snapshot to every node that it adds. Here the node's log is longer than the
/// snapshot, but the node does not know it to be committed that far.
@Timeout(120)
@Tag("slow")
final class SnapshotOverlapTest {
  private static final List<Integer> ALL = List.of(1, 2, 3);

  private TestQuorum quorum;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    quorum = new TestQuorum(directory, 10_000);
    quorum.electAfter(Duration.ofSeconds(2));
    quorum.startAll(1, 2, 3);
    quorum.awaitEverywhere(quorum.commit("first"));
  }

  @AfterEach
  void stop() throws Exception {
    quorum.close();
  }

  @Test
  void aLogThatMatchesIsContinued() throws Exception {
    int id = quorum.leader().id() % 3 + 1;
    quorum.network.isolate(id, ALL);
    quorum.commit("in the snapshot");
    takeSnapshots(id);
    quorum.commit("after the snapshot");
    appendWithoutCommit(quorum.node(id));

    addAgain(id);

    quorum.assertAllEqual();
  }

  /// As a leader, the node would send these entries to a voter that lags.
  @Test
  void entriesOfAFailedLeaderAreRemoved() throws Exception {
    TestQuorum.Node failed = quorum.leader();
    int epoch = failed.recorder().leadingEpoch();
    RaftLog log = division(failed).getRaftLog();
    long firstLost = log.getNextIndex();
    quorum.network.isolate(failed.id(), ALL);
    for (int i = 0; i < Leader.MAX_UNCOMMITTED; i++) {
      var _ = failed.log().append(epoch, List.of(Recorder.record("lost" + i)));
    }
    quorum.await("the entries", () -> log.getFlushIndex() > firstLost + 8);
    quorum.await("the end of the epoch", () -> failed.recorder().leadingEpoch() != epoch);
    quorum.commit("in the snapshot");
    takeSnapshots(failed.id());

    addAgain(failed.id());

    quorum.await("the removal of the entries", () -> log.getStartIndex() > firstLost);
    quorum.assertAllEqual();
    quorum.kill(failed.id());
    quorum.start(failed.id(), List.of());
    quorum.awaitEverywhere(quorum.commit("after a restart"));
  }

  /// Both leaders have voters at the same index: one for a removal, one to begin its term.
  @Test
  void aNodeWithAnUncommittedChangeOfVotersStartsAfterAnInterruptedTransfer() throws Exception {
    TestQuorum.Node failed = quorum.leader();
    long index = division(failed).getRaftLog().getNextIndex();
    var leaving = TestQuorum.voter(failed.id() % 3 + 1);
    quorum.network.loseEntriesIf(entry -> entry.getIndex() >= index);
    assertThatThrownBy(
            () ->
                failed
                    .log()
                    .quorum()
                    .removeVoter(leaving.nodeId(), leaving.directoryId(), Deadline.NEVER))
        .isInstanceOf(CommandFailedException.class);
    assertThat(division(failed).getRaftConf().getLogEntryIndex()).isEqualTo(index);
    quorum.kill(failed.id());
    quorum.network.heal();
    quorum.network.isolate(failed.id(), ALL);
    quorum.commit("in the next term");
    sendFirstChunk(quorum.start(failed.id(), List.of()), index);
    quorum.kill(failed.id());

    quorum.start(failed.id(), List.of());

    quorum.network.heal();
    quorum.commit("after");
    quorum.assertAllEqual();
    assertThat(quorum.node(failed.id()).log().quorum().describe().voters()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "no voters"})
  void aDamagedFileOfVotersIsNamed(String content) throws Exception {
    QuorumSettings settings = quorum.settings(3, List.of());
    Path file = settings.directory().resolve(settings.groupId() + "/current/raft-meta.conf");
    quorum.kill(3);
    Files.writeString(file, content);

    assertThatThrownBy(() -> quorum.start(3, List.of()))
        .hasMessageContainingAll(file + " is damaged", QuorumDirectory.REMEDY);
  }

  @Test
  void aFileOfVotersWithADamagedIdIsNamed() throws Exception {
    QuorumSettings settings = quorum.settings(3, List.of());
    Path file = settings.directory().resolve(settings.groupId() + "/current/raft-meta.conf");
    quorum.kill(3);
    String intact = Files.readString(file, StandardCharsets.ISO_8859_1);
    Files.writeString(file, intact.replace("1:A", "1;A"), StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> quorum.start(3, List.of()))
        .hasMessageContainingAll(file + " is damaged", QuorumDirectory.REMEDY);
  }

  private void sendFirstChunk(TestQuorum.Node node, long lastIndex) throws Exception {
    RaftServer.Division leader = division(quorum.leader());
    var request =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(header(leader, division(node)))
            .setLeaderTerm(leader.getInfo().getCurrentTerm())
            .setLastRaftConfigurationLogEntryProto(leader.getRaftLog().get(lastIndex));
    request
        .getSnapshotChunkBuilder()
        .setRequestId(new UUID(1, 1).toString())
        .setTermIndex(leader.getRaftLog().getTermIndex(lastIndex).toProto());
    var _ =
        RpcMessage.answered(
            node.log().answer(RpcMessage.request(RpcMessage.INSTALL_SNAPSHOT, request.build())));
  }

  private void takeSnapshots(int absent) throws Exception {
    long end = quorum.leader().log().flushedIndex();
    for (int id : ALL) {
      if (id != absent) {
        RaftServer.Division division = division(quorum.node(id));
        quorum.await("the entries", () -> division.getInfo().getLastAppliedIndex() >= end);
        engine(quorum.node(id)).requestSnapshot();
        quorum.await("a snapshot", () -> division.getStateMachine().getLatestSnapshot() != null);
      }
    }
  }

  private void appendWithoutCommit(TestQuorum.Node node) throws Exception {
    RaftServer.Division leader = division(quorum.leader());
    RaftServer.Division follower = division(node);
    long next = follower.getRaftLog().getNextIndex();
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header(leader, follower))
            .setLeaderTerm(leader.getInfo().getCurrentTerm())
            .setPreviousLog(leader.getRaftLog().getTermIndex(next - 1).toProto());
    long end = leader.getRaftLog().getNextIndex();
    for (long index = next; index < end; index++) {
      request.addEntries(leader.getRaftLog().get(index));
    }
    var _ = node.log().answer(RpcMessage.request(RpcMessage.APPEND_ENTRIES, request.build()));
    assertThat(follower.getRaftLog().getNextIndex()).isEqualTo(end);
  }

  private void addAgain(int id) throws Exception {
    var voter = TestQuorum.voter(id);
    quorum.change(leader -> leader.removeVoter(id, voter.directoryId(), Deadline.NEVER));
    quorum.network.heal();
    quorum.change(leader -> leader.addVoter(voter, Deadline.NEVER));
    quorum.awaitEverywhere(quorum.commit("added again"));
    assertThat(quorum.network.snapshotCount()).isPositive();
  }
}
