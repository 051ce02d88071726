package io.millrace.metadata.controller.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.controller.node.UnregisterBroker;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The controller's decisions about uploads. Broker 1 leads both topics, and has uploaded the
/// offsets 0 to 9 of `a`.
final class AlterArchiveTest {
  private final ArchivingCluster cluster = new ArchivingCluster();

  @BeforeEach
  void upload() {
    cluster.create("a", 1, 2);
    cluster.create("b", 1);
    cluster.commit(1, cluster.upload("a", 0, 10, 0), cluster.writer(1, 1));
  }

  private AlterArchive upload(long from, long to, long number) {
    return cluster.request(1, cluster.upload("a", from, to, number), cluster.writer(1, number + 1));
  }

  @Test
  void anOldLeaderIsLeftOutAndItsOtherPartitionsCount() {
    PartitionArchiveRecord late = cluster.upload("a", 10, 30, 1);
    cluster.fence(1);
    cluster.unfence(1);
    cluster.commit(2, cluster.upload("a", 10, 20, 0), cluster.writer(2, 1));

    cluster.refuse(ErrorCode.NOT_LEADER_OR_FOLLOWER, cluster.request(1, late));
    cluster.commit(1, late, cluster.upload("b", 0, 5, 1), cluster.writer(1, 2));

    assertThat(cluster.archive("a").end()).isEqualTo(20);
    assertThat(cluster.archive("b").end()).isEqualTo(5);
  }

  @Test
  void anEarlierEpochOfTheSameLeaderIsLeftOut() {
    PartitionArchiveRecord late = cluster.upload("b", 0, 5, 1);
    cluster.fence(1);
    cluster.unfence(1);
    assertThat(cluster.partition("b").leader()).isOne();

    cluster.commit(1, late, cluster.writer(1, 2));

    assertThat(cluster.archive("b").extents()).isEmpty();
  }

  @Test
  void aRepeatedOrLateRequestIsRefused() {
    AlterArchive late = upload(10, 15, 1);
    AlterArchive repeated = upload(10, 20, 2);
    cluster.accept(repeated);

    cluster.refuse(ErrorCode.INVALID_UPDATE_VERSION, repeated);
    cluster.refuse(ErrorCode.INVALID_UPDATE_VERSION, late);
    assertThat(cluster.archive("a").end()).isEqualTo(20);
  }

  @Test
  void anObjectThatMayHaveBeenSweptIsRefused() {
    cluster.commit(1, cluster.writer(1, 5));

    cluster.refuse(
        ErrorCode.INVALID_UPDATE_VERSION,
        cluster.request(1, cluster.upload("a", 10, 20, 4), cluster.writer(1, 6)));
    cluster.accept(upload(10, 20, 5));
  }

  @Test
  void anEarlierProcessOfTheBrokerIsRefused() {
    cluster.refuse(
        ErrorCode.STALE_BROKER_EPOCH,
        new AlterArchive(1, cluster.epoch(1) - 1, upload(10, 20, 1).changes()));
  }

  @Test
  void aGapRefusesTheWholeRequest() {
    assertThat(
            cluster.refuse(
                ErrorCode.INVALID_UPDATE_VERSION,
                cluster.request(
                    1,
                    cluster.upload("b", 0, 5, 1),
                    cluster.upload("a", 11, 20, 1),
                    cluster.writer(1, 2))))
        .contains(cluster.id("a").toString(), "do not continue");
    cluster.refuse(ErrorCode.INVALID_UPDATE_VERSION, upload(9, 20, 1));
  }

  @Test
  void atTheLimitOfExtentsMergesAndRetentionGoOn() {
    cluster.set("remote.log.max.extents", "3");
    cluster.accept(upload(10, 20, 1));
    cluster.accept(upload(20, 30, 2));
    assertThat(cluster.refuse(ErrorCode.POLICY_VIOLATION, upload(30, 40, 3)))
        .contains("3 extents", "remote.log.max.extents");

    cluster.set("remote.log.max.extents", "1");
    cluster.accept(upload(0, 20, 3));
    assertThat(cluster.image().archive().extents()).isEqualTo(2);
    cluster.commit(1, cluster.change("a").startOffset(30).build());
    cluster.accept(upload(30, 40, 4));
  }

  @Test
  void nothingIsWrittenWhileAnEarlierVersionIsRegistered() {
    cluster.addEarlierVersion();
    assertThat(cluster.refuse(ErrorCode.UNSUPPORTED_VERSION, upload(10, 20, 1)))
        .contains("node 9", "Upgrade it");

    cluster.run(new UnregisterBroker(9));
    cluster.accept(upload(10, 20, 1));
  }

  @Test
  void aBrokerWritesOnlyTheCatalogAndOnlyItsOwnReport() {
    cluster.refuse(
        ErrorCode.INVALID_REQUEST,
        cluster.request(1, TopicRecord.builder().name("c").topicId(new Uuid(1, 1)).build()));
    cluster.refuse(ErrorCode.INVALID_REQUEST, cluster.request(1, cluster.writer(2, 1)));
  }

  @Test
  void theFirstIdOfTheArchiveStays() {
    cluster.refuse(
        ErrorCode.INVALID_UPDATE_VERSION,
        cluster.request(2, StateChange.saved(new Uuid(6, 6), 0, 7)));

    assertThat(cluster.image().archive().state())
        .isEqualTo(ArchiveRecord.builder().id(ArchivingCluster.ARCHIVE).build());
  }

  @Test
  void aSavedTimeIsRefusedAfterALaterTicket() {
    cluster.commit(1, StateChange.ticket(cluster.image().archive().state(), 11, List.of()));
    cluster.commit(2, StateChange.ticket(cluster.image().archive().state(), 22, List.of()));

    cluster.refuse(
        ErrorCode.INVALID_UPDATE_VERSION,
        cluster.request(1, StateChange.saved(ArchivingCluster.ARCHIVE, 1, 700)));
    cluster.commit(2, StateChange.saved(ArchivingCluster.ARCHIVE, 2, 600));

    assertThat(cluster.image().archive().state().savedMs()).isEqualTo(600);
  }

  @Test
  void aDeletedTopicKeepsItsExtentsWhichCanOnlyMove() {
    Uuid id = cluster.id("a");
    PartitionArchiveRecord moved =
        cluster.upload("a", 0, 10, 1).toBuilder().leaderEpoch(-1).build();
    PartitionArchiveRecord longer =
        cluster.upload("a", 0, 11, 1).toBuilder().leaderEpoch(-1).build();
    cluster.delete("a");

    cluster.refuse(ErrorCode.NOT_LEADER_OR_FOLLOWER, cluster.request(1, longer));
    cluster.commit(1, moved, cluster.round(1, 100));

    assertThat(cluster.image().archive().of(id, 0).extents()).isEqualTo(moved.extents());
  }
}
