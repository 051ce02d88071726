package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.NoOpRecord;
import io.millrace.metadata.record.RegisterBrokerRecord;
import io.millrace.metadata.record.RegisterBrokerRecord.BrokerFeature;
import io.millrace.metadata.record.UserScramCredentialRecord;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientRecordsTest {
  private static final List<MetadataRecord> USER =
      List.of(UserScramCredentialRecord.builder().name("alice").build());

  private static MetadataRecord broker(int id, String... features) {
    return RegisterBrokerRecord.builder()
        .brokerId(id)
        .features(
            Arrays.stream(features)
                .map(name -> BrokerFeature.builder().name(name).build())
                .toList())
        .build();
  }

  /// Nodes register as the first version does, and as this version does.
  @Test
  void nothingIsWrittenThatAnOlderNodeCannotRead() {
    ClusterImage mixed =
        ClusterImage.EMPTY.applyAll(
            1,
            List.of(
                broker(1, "metadata.version", ClientRecords.FEATURE),
                broker(2, "metadata.version")));
    assertThat(ClientRecords.unsupportingNode(USER, mixed, 1)).hasValue(2);
    assertThat(ClientRecords.unsupportingNode(USER, mixed, 2)).isEmpty();
    assertThat(ClientRecords.unsupportingNode(List.of(NoOpRecord.builder().build()), mixed, 1))
        .isEmpty();
    ClusterImage updated =
        mixed.applyAll(1, List.of(broker(2, "metadata.version", ClientRecords.FEATURE)));
    assertThat(ClientRecords.unsupportingNode(USER, updated, 1)).isEmpty();
  }
}
