package io.millrace.metadata.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.protocol.Uuid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ArchiveTest {
  /// Records are complete up to 500, and transactions up to 200.
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "no transaction,                   300,  -1,  -1, -1, 500",
    "only confirmed commits,           300, 100, 200, -1, 500",
    "an open transaction,              150,  -1,  -1,  5, 200",
    "an open one after a pause,        300,  -1,  -1,  5, 300",
    "later commits,                     -1, 350, 400, -1, 200",
    "later commits after a pause,      300, 350, 400, -1, 300",
    "a commit before the saved time,   300, 250, 400, -1, 249",
    "commits on both sides,            300, 100, 400, -1, 200",
    "a clock that was ahead at saving, 600,  -1,  -1,  5, 500"
  })
  void theRestorableTime(
      String name, long savedMs, long minCommitMs, long maxCommitMs, long openFrom, long expected) {
    Extent extent =
        Extent.builder()
            .endOffset(10)
            .minCommitMs(minCommitMs)
            .maxCommitMs(maxCommitMs)
            .openFrom(openFrom)
            .build();

    Archive archive =
        Archive.NONE
            .apply(
                ArchiveRecord.builder()
                    .completeMs(500)
                    .transactionsMs(200)
                    .savedMs(savedMs)
                    .build())
            .apply(
                PartitionArchiveRecord.builder()
                    .topicId(new Uuid(1, 1))
                    .extents(List.of(extent))
                    .build());

    assertThat(archive.restorableMs()).as(name).isEqualTo(expected);
  }
}
