package io.millrace.tiering.read;

import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.storage.log.Read;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.tiering.extent.ExtentIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the transactions that have ended in skipped extents. Without an index, those are the ones
/// that were open before the lost extents, and not after them. Each had a marker there, so the lost
/// offsets have room for all.
record SkippedMarkers(ArchivedLog log, RemoteLog.LocalProducers local) {
  Read<List<EndedTransaction>> around(long offset) throws IOException {
    int number = log.archive().indexOf(offset);
    if (number == extents().size() || !extents().get(number).isSkipped()) {
      return Read.ready(List.of());
    }
    return log.index(extents().get(number))
        .then(
            index ->
                index.blocks().isEmpty()
                    ? lastLost(number, -1)
                        .then(first -> lastLost(number, 1).then(last -> within(first, last)))
                    : Read.ready(
                        index.transactions().stream()
                            .map(
                                each ->
                                    ended(
                                        each.producerId(),
                                        each.firstOffset(),
                                        each.markerOffset(),
                                        !each.isCommitted()))
                            .toList()));
  }

  private List<Extent> extents() {
    return log.archive().extents();
  }

  /// Follows the extents without an index in one direction.
  private Read<Integer> lastLost(int from, int step) throws IOException {
    int next = from + step;
    for (; next >= 0 && next < extents().size() && extents().get(next).isSkipped(); next += step) {
      Read<ExtentIndex> read = log.index(extents().get(next));
      if (!(read instanceof Read.Ready(ExtentIndex index))) {
        return read.asPending();
      } else if (!index.blocks().isEmpty()) {
        break;
      }
    }
    return Read.ready(next - step);
  }

  private Read<List<EndedTransaction>> within(int first, int last) throws IOException {
    if (first == 0 || extents().get(first - 1).openFrom() < 0) {
      return Read.ready(List.of());
    }
    return log.index(extents().get(first - 1))
        .then(
            before ->
                openAfter(last)
                    .map(
                        stillOpen -> {
                          List<EndedTransaction> all = new ArrayList<>();
                          long offset = extents().get(first).baseOffset();
                          for (ProducerState each : before.producerStates().all()) {
                            long start = each.currentTransactionFirstOffset();
                            if (start >= 0 && !stillOpen.contains(start)) {
                              all.add(ended(each.producerId(), start, offset++, false));
                            }
                          }
                          return all;
                        }));
  }

  /// The first offsets of the transactions that were open at the end of a lost extent.
  private Read<Set<Long>> openAfter(int number) throws IOException {
    Extent lost = extents().get(number);
    if (lost.openFrom() < 0) {
      return Read.ready(Set.of());
    }
    Read<Stream<Long>> known =
        number + 1 == extents().size()
            ? Read.ready(startsIn(local.at(lost.endOffset())))
            : log.index(extents().get(number + 1))
                .map(
                    next ->
                        Stream.concat(
                            startsIn(next.producerStates()),
                            next.transactions().stream()
                                .map(ExtentIndex.Transaction::firstOffset)));
    return known.map(
        starts -> starts.filter(start -> start >= lost.openFrom()).collect(Collectors.toSet()));
  }

  private static Stream<Long> startsIn(ProducerStates states) {
    return states.all().stream().map(ProducerState::currentTransactionFirstOffset);
  }

  private static EndedTransaction ended(
      long producerId, long first, long marker, boolean isAborted) {
    return new EndedTransaction(producerId, first, marker, isAborted, first);
  }
}
