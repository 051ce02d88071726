package io.millrace.broker.api.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.record.InvalidBatchException.BadRecord;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NamedRecordsTest {
  private static final List<BadRecord> BAD =
      IntStream.range(0, 6_001).mapToObj(i -> new BadRecord(i, "it has no key")).toList();

  /// Has room for 15,000 records.
  private final NamedRecords named = new NamedRecords(15_000L * 400 * 32);

  @Test
  void aRequestNamesTenThousandAndTheFirstOfEachBatch() {
    NamedRecords.Share request = named.newShare();
    assertThat(request.keep(BAD)).isEqualTo(BAD);
    assertThat(request.keep(BAD)).isEqualTo(BAD.subList(0, 4_001));
    assertThat(request.keep(BAD)).containsExactly(BAD.getFirst());
    assertThat(request.keep(List.of())).isEmpty();
  }

  @Test
  void requestsShareTheRoomUntilTheyEnd() {
    NamedRecords.Share first = named.newShare();
    assertThat(first.keep(BAD)).hasSize(6_001);
    assertThat(named.newShare().keep(BAD)).hasSize(6_001);
    assertThat(named.newShare().keep(BAD)).hasSize(3_001);
    assertThat(named.newShare().keep(BAD)).hasSize(1);

    first.release();
    first.release();
    assertThat(named.newShare().keep(BAD)).hasSize(6_001);
    assertThat(named.newShare().keep(BAD)).hasSize(1);
  }
}
