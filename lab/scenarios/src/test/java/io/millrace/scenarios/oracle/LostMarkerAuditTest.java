package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A reported loss excuses a transaction only if its marker can have been among the lost offsets.
final class LostMarkerAuditTest {
  private final Ledger ledger = new Ledger(() -> 0);
  private final TopicLedger topic = new TopicLedger(new Uuid(1, 1), "keyed0", Set.of("keyed0"));

  private Entry write(long offset, List<Entry> together) {
    Entry entry = ledger.add("k", false, 0, together);
    entry.topic = topic;
    topic.place(entry, 0, offset);
    return entry;
  }

  @ParameterizedTest
  @CsvSource({
    "0, 19, 19, false", // before the transaction
    "0, 21, 21, false", // between its records
    "0, 23, 23, false", // another record
    "0, 24, 24, true",
    "0, 23, 10000000, true",
    "0, 25, 10000000, false", // after the marker
    "1, 24, 24, false" // another partition
  })
  void onlyThePossibleOffsetsOfTheMarkerCount(
      int partition, long first, long last, boolean isExcused) {
    List<Entry> transaction = new ArrayList<>();
    write(20, transaction).isTransactional = true;
    write(22, transaction).isTransactional = true;
    var _ = write(23, new ArrayList<>());
    ledger.noteMarkers(transaction);
    var _ = write(25, new ArrayList<>());
    topic.report(new Loss(new TopicPartition("keyed0", partition), first, last, 0));
    assertThat(topic.mayHaveLostMarker(transaction.getFirst())).isEqualTo(isExcused);
  }

  @Test
  void aRecordWithoutATransactionHasNoMarker() {
    Entry entry = write(20, new ArrayList<>());
    topic.report(new Loss(new TopicPartition("keyed0", 0), 21, 30, 0));
    assertThat(topic.mayHaveLostMarker(entry)).isFalse();
  }
}
