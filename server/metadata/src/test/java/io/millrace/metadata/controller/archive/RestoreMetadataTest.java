package io.millrace.metadata.controller.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.ProducerIdsRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The controller's decisions about metadata from a backup.
final class RestoreMetadataTest {
  private static final Uuid ID = new Uuid(3, 3);
  private static final ArchiveRecord.Source SOURCE =
      ArchiveRecord.Source.builder().id(new Uuid(4, 4)).url("file:/old").build();

  private final ArchivingCluster cluster = new ArchivingCluster();

  private RestoreMetadata restore(MetadataRecord... changes) {
    return new RestoreMetadata(1, cluster.epoch(1), List.of(changes));
  }

  private RestoreMetadata topic(String name, Uuid id, Integer... replicas) {
    return restore(
        TopicRecord.builder().name(name).topicId(id).build(),
        PartitionRecord.builder().topicId(id).replicas(List.of(replicas)).leaderEpoch(70).build());
  }

  private RestoreMetadata extents(Uuid id) {
    var extent = PartitionArchiveRecord.Extent.builder().endOffset(10).build();
    return restore(PartitionArchiveRecord.builder().topicId(id).extents(List.of(extent)).build());
  }

  private RestoreMetadata topicUpTo(String name, long end) {
    List<MetadataRecord> changes = new ArrayList<>(topic(name, ID, 7).changes());
    changes.addFirst(
        PartitionArchiveRecord.builder().topicId(ID).restoredEnd(end).nextOffset(end).build());
    changes.addFirst(Archive.recordToDrop(ID));
    return new RestoreMetadata(1, cluster.epoch(1), changes);
  }

  private RestoreMetadata restoring(boolean isRestoring) {
    return restore(
        ArchiveRecord.builder()
            .id(SOURCE.id())
            .isRestoring(isRestoring)
            .sources(List.of(SOURCE))
            .build());
  }

  @Test
  void aTopicKeepsItsIdAndEpochOnTheNewBrokers() {
    cluster.accept(extents(ID));
    cluster.accept(topic("a", ID, 7, 8));

    assertThat(cluster.id("a")).isEqualTo(ID);
    assertThat(cluster.partition("a").replicas()).containsExactlyInAnyOrder(1, 2);
    assertThat(cluster.partition("a").leaderEpoch()).isEqualTo(70);
    assertThat(cluster.archive("a").end()).isEqualTo(10);
  }

  @Test
  void aTopicThatExistsIsNeverOverwritten() {
    cluster.accept(topic("a.b", ID, 7));

    cluster.refuse(ErrorCode.TOPIC_ALREADY_EXISTS, topicUpTo("a.b", 20));
    cluster.refuse(ErrorCode.TOPIC_ALREADY_EXISTS, topic("a.b", new Uuid(3, 4), 7));
    cluster.refuse(ErrorCode.TOPIC_ALREADY_EXISTS, topic("a_b", new Uuid(3, 4), 7));
    cluster.refuse(ErrorCode.TOPIC_ALREADY_EXISTS, topic("c", ID, 7));
    cluster.refuse(ErrorCode.TOPIC_ALREADY_EXISTS, extents(ID));
    cluster.delete("a.b");
    assertThat(cluster.refuse(ErrorCode.TOPIC_ALREADY_EXISTS, extents(ID)))
        .contains("Undelete or purge");
  }

  @Test
  void aRepeatedCommandSucceedsAndChangesNothing() {
    cluster.accept(topicUpTo("a", 10));
    long offset = cluster.image().offset();

    cluster.accept(topicUpTo("a", 10));

    assertThat(cluster.image().offset()).isEqualTo(offset);
  }

  @Test
  void moreReplicasThanBrokersAreRefused() {
    cluster.refuse(ErrorCode.INVALID_REPLICATION_FACTOR, topic("a", ID, 7, 8, 9));
  }

  @Test
  void extentsWaitForTheirTopicOnlyDuringARestore() {
    cluster.accept(restoring(true));
    cluster.accept(extents(ID));
    cluster.commit(2, cluster.round(2, 100));
    assertThat(cluster.image().archive().extents()).isOne();

    cluster.accept(restoring(false));
    cluster.commit(2, cluster.round(2, 200));

    assertThat(cluster.image().archive().extents()).isZero();
    assertThat(cluster.image().archive().state().id()).isEqualTo(ArchivingCluster.ARCHIVE);
    assertThat(cluster.image().archive().state().sources()).containsExactly(SOURCE);
  }

  @Test
  void producerIdsNeverGoBack() {
    cluster.accept(restore(ProducerIdsRecord.builder().nextProducerId(5_000).build()));
    cluster.accept(restore(ProducerIdsRecord.builder().nextProducerId(2_000).build()));

    assertThat(cluster.image().producerIds().next()).isEqualTo(5_000);
  }

  @Test
  void aRecordThatNoBackupHasRefusesTheWholeRequest() {
    cluster.refuse(
        ErrorCode.INVALID_REQUEST,
        restore(ProducerIdsRecord.builder().nextProducerId(5_000).build(), cluster.writer(1, 1)));
  }

  @Test
  void nothingIsRestoredWhileAnEarlierVersionIsRegistered() {
    cluster.addEarlierVersion();

    assertThat(cluster.refuse(ErrorCode.UNSUPPORTED_VERSION, restoring(true))).contains("node 9");
  }
}
