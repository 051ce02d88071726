package io.millrace.metadata.controller.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.record.RegisterBrokerRecord;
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
