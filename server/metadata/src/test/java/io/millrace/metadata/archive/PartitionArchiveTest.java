package io.millrace.metadata.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The changes of a partition's entry in the catalog.
final class PartitionArchiveTest {
  private static final PartitionArchive THREE =
      PartitionArchive.NONE.after(extents(0, 10, 20, 30).build());

  /// A change with extents between these offsets, of one byte for each offset.
  private static PartitionArchiveRecord.Builder extents(long... bounds) {
    return change()
        .extents(
            IntStream.range(1, bounds.length)
                .mapToObj(
                    i ->
                        Extent.builder()
                            .baseOffset(bounds[i - 1])
                            .endOffset(bounds[i])
                            .bytes((int) (bounds[i] - bounds[i - 1]))
                            .build())
                .toList());
  }

  private static PartitionArchiveRecord.Builder change() {
    return PartitionArchiveRecord.builder();
  }

  private static List<Long> ends(PartitionArchive archive) {
    return archive.extents().stream().map(Extent::endOffset).toList();
  }

  @Test
  void aMergedExtentReplacesThoseThatItOverlaps() {
    PartitionArchive merged = THREE.after(extents(0, 20).build());

    assertThat(ends(merged)).containsExactly(20L, 30L);
    assertThat(merged.bytes()).isEqualTo(30);
    assertThat(merged.isContiguous()).isTrue();
  }

  @Test
  void gapsAndEmptyExtentsAreNotContiguous() {
    assertThat(THREE.after(extents(30, 40).build()).isContiguous()).isTrue();
    assertThat(THREE.after(extents(31, 40).build()).isContiguous()).isFalse();
    assertThat(THREE.after(extents(25, 40).build()).isContiguous()).isFalse();
    assertThat(THREE.after(extents(0, 15).build()).isContiguous()).isFalse();
    assertThat(THREE.after(extents(30, 30).build()).isContiguous()).isFalse();
    assertThat(PartitionArchive.NONE.after(extents(1, 10).build()).isContiguous()).isFalse();
  }

  @Test
  void theStartDropsWholeExtentsAndDoesNotGoBack() {
    PartitionArchive trimmed = THREE.after(change().startOffset(15).build());

    assertThat(ends(trimmed)).containsExactly(20L, 30L);
    assertThat(trimmed.start()).isEqualTo(15);
    assertThat(trimmed.bytes()).isEqualTo(20);
    assertThat(trimmed.after(change().startOffset(5).build())).isEqualTo(trimmed);
    assertThat(trimmed.after(extents(0, 10).build())).as("a late merge").isEqualTo(trimmed);
    assertThat(trimmed.after(change().startOffset(50).build()).end()).isEqualTo(50);
  }

  @Test
  void aTruncationLowersTheStartOnlyIfNoExtentIsLeft() {
    PartitionArchive trimmed = THREE.after(change().startOffset(15).build());

    PartitionArchive shorter = trimmed.after(change().keepBelow(25).startOffset(5).build());
    assertThat(ends(shorter)).containsExactly(20L);
    assertThat(shorter.start()).isEqualTo(15);
    assertThat(trimmed.after(change().keepBelow(19).startOffset(5).build()).end()).isEqualTo(5);
  }

  @Test
  void anOffsetIsInTheFirstExtentThatEndsAboveIt() {
    assertThat(LongStream.of(0, 9, 10, 29, 30).mapToObj(THREE::indexOf))
        .containsExactly(0, 0, 1, 2, 3);
  }

  @Test
  void manyExtentsAreRebuiltFromSeveralRecords() {
    PartitionArchive archive =
        PartitionArchive.NONE.after(
            extents(LongStream.rangeClosed(0, 2_500).map(i -> i * 10).toArray())
                .startOffset(5)
                .mode(PartitionArchive.TIERED)
                .coveredEpoch(4)
                .restoredEnd(100)
                .nextOffset(200)
                .build());
    List<PartitionArchiveRecord> records = archive.toRecords(new Uuid(1, 1), 0);

    PartitionArchive rebuilt = PartitionArchive.NONE;
    for (PartitionArchiveRecord record : records) {
      rebuilt = rebuilt.after(record);
    }

    assertThat(records).hasSize(3);
    assertThat(rebuilt).isEqualTo(archive);
    assertThat(rebuilt.isTiered()).isTrue();
    assertThat(rebuilt.restored().nextOffset()).isEqualTo(200);
  }
}
