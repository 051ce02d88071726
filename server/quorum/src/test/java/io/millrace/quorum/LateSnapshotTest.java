package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A chunk of a snapshot arrives after the node has caught up and got its vote.
@Timeout(120)
@Tag("slow")
final class LateSnapshotTest {
  private TestQuorum quorum;
  private InstallSnapshotRequestProto chunk;

  @BeforeEach
  void addVoterBySnapshot(@TempDir Path directory) throws Exception {
    quorum = new TestQuorum(directory, 2);
    quorum.start(1, TestQuorum.voters(1));
    for (int i = 0; i < 10; i++) {
      quorum.commit("r" + i);
    }
    quorum.start(2, List.of());
    quorum.change(each -> each.addVoter(TestQuorum.voter(2), Deadline.NEVER));
    quorum.awaitEverywhere(quorum.commit("added"));
    chunk = InstallSnapshotRequestProto.parseFrom(RpcMessage.content(quorum.network.firstChunk()));
  }

  @AfterEach
  void stop() throws Exception {
    quorum.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void itDoesNotBringEarlierVotersBack(int termsAgo) throws Exception {
    deliver(chunk.getLeaderTerm() - termsAgo);

    assertThat(quorum.node(2).log().quorum().describe().voters()).hasSize(2);
  }

  @Test
  void aNewTransferDeletesWhatInterruptedOnesHaveLeft() throws Exception {
    QuorumSettings settings = quorum.settings(2, List.of());
    Path leftover =
        Files.createDirectories(
            settings
                .directory()
                .resolve(settings.groupId().toString(), EngineLog.RECEIVED, "snapshot-1"));

    deliver(chunk.getLeaderTerm() + 1_000);

    assertThat(leftover).doesNotExist();
  }

  private void deliver(long term) throws Exception {
    var _ =
        RpcMessage.answered(
            quorum
                .node(2)
                .log()
                .answer(
                    RpcMessage.request(
                        RpcMessage.INSTALL_SNAPSHOT,
                        chunk.toBuilder().setLeaderTerm(term).build())));
  }
}
