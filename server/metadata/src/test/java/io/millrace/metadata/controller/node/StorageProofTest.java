package io.millrace.metadata.controller.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.RegisterBrokerRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.metadata.record.UnregisterBrokerRecord;
import io.millrace.protocol.Uuid;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StorageProofTest {
  private static final Uuid DIRECTORY = new Uuid(7, 7);

  private static BrokerStorage stamped(long stamp) {
    return new BrokerStorage(100, List.of(new DirectoryStatus(DIRECTORY, stamp, Impairment.NONE)));
  }

  private static Optional<String> objection(long recordedHere, long seenRecorded) {
    RegisterBrokerRecord registration = stamped(recordedHere).toRecord().brokerId(1).build();
    ClusterImage grown = ClusterImage.EMPTY.applyAll(1, Collections.nCopies(50, registration));
    StorageProof sent =
        new StorageProof(stamped(20), -1, List.of(), Map.of(DIRECTORY, seenRecorded), -1);
    return StorageProof.of(sent.toRequest().build()).mismatch(1, grown);
  }

  private static ClusterImage registered(int broker, long epoch, long stamp) {
    var registration = stamped(stamp).toRecord().brokerId(broker).brokerEpoch(epoch).build();
    return ClusterImage.EMPTY.applyAll(1, Collections.nCopies(50, registration));
  }

  @Test
  void aBrokerOrDiskThatWasAddedAfterTheBackupIsRefused() {
    var proof =
        new StorageProof(BrokerStorage.UNKNOWN, -1, List.of(), Map.of(new Uuid(8, 8), 15L), -1);
    assertThat(proof.mismatch(1, registered(2, 5, 10))).isPresent();
    assertThat(proof.mismatch(1, registered(1, 5, 10))).isPresent();
    assertThat(proof.mismatch(1, registered(1, 20, 20))).as("an old disk that returns").isEmpty();
  }

  @Test
  void aBrokerThatAnEarlierVersionHasUnregisteredIsKnownByItsReplicas() {
    Uuid topic = new Uuid(9, 9);
    ClusterImage image =
        registered(2, 5, 10)
            .applyAll(
                1,
                List.of(
                    TopicRecord.builder().name("orders").topicId(topic).build(),
                    PartitionRecord.builder()
                        .topicId(topic)
                        .replicas(List.of(1))
                        .directories(List.of(DIRECTORY))
                        .build()));
    var proof = new StorageProof(stamped(15), -1, List.of(topic), Map.of(DIRECTORY, 15L), -1);
    assertThat(proof.mismatch(1, image)).isEmpty();
    assertThat(proof.mismatch(3, image)).isPresent();
  }

  @Test
  void aRunningBrokerRecognisesRestoredMetadata() {
    ClusterImage image = registered(1, 5, 15);
    SeenStamps seen = SeenStamps.in(image, 1, 5);
    assertThat(List.of(registered(1, 5, 10), registered(1, 3, 4), registered(2, 5, 20)))
        .allMatch(seen::areMissingIn);
    ClusterImage unregistered =
        image.applyAll(1, List.of(UnregisterBrokerRecord.builder().brokerId(1).build()));
    assertThat(List.of(image, registered(1, 5, 20), registered(1, 30, -1), unregistered))
        .noneMatch(seen::areMissingIn);
  }

  @Test
  void anOldDirectoryIsRecognisedAfterItsBrokerWasUnregistered() {
    ClusterImage image =
        ClusterImage.EMPTY.applyAll(
            1,
            List.of(
                stamped(20).toRecord().brokerId(1).build(),
                UnregisterBrokerRecord.builder().brokerId(1).build()));
    ClusterImage loaded = ClusterImage.EMPTY.applyAll(1, image.toRecords());
    assertThat(loaded.nodes()).isEqualTo(image.nodes());
    assertThat(loaded.broker(1)).isEmpty();
    var proof = new StorageProof(stamped(10), -1, List.of(), Map.of(), -1);
    assertThat(proof.rolledBack(loaded.nodes().storageOf(1))).containsExactly(DIRECTORY);
  }

  @Test
  void restoredMetadataAreRecognisedAfterTheirLogHasGrownPastTheStamp() {
    assertThat(objection(10, 15).orElseThrow()).contains("has seen stamp 15", "10 here");
    assertThat(objection(15, 15)).isEmpty();
    assertThat(objection(20, 15)).isEmpty();
  }
}
