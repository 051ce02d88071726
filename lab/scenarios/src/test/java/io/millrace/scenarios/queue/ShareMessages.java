package io.millrace.scenarios.queue;

import io.millrace.broker.fixture.FetchAudit;
import io.millrace.checker.queue.Message;
import io.millrace.checker.queue.Place;
import io.millrace.checker.queue.Verdict;
import io.millrace.protocol.RawTaggedField;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse.PartitionData;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordCursor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds the acknowledgements of a [QueueSession], and reads its records.
final class ShareMessages {
  private ShareMessages() {}

  /// The acknowledge type of the protocol.
  static byte code(Verdict verdict) {
    return switch (verdict) {
      case ACCEPT -> 1;
      case RELEASE -> 2;
      case REJECT -> 3;
      case RENEW -> 4;
    };
  }

  /// The constructor of a request's acknowledgement batch.
  private interface Batch<T> {
    T of(long first, long last, List<Byte> types, List<RawTaggedField> tags);
  }

  private static <T> List<T> batches(
      SortedMap<Place, Verdict> verdicts, int partition, Batch<T> batch) {
    NavigableMap<Long, List<Byte>> runs = new TreeMap<>();
    verdicts
        .subMap(new Place(partition, 0), new Place(partition + 1, 0))
        .forEach(
            (place, verdict) -> {
              boolean continues =
                  !runs.isEmpty()
                      && runs.lastKey() + runs.lastEntry().getValue().size() == place.offset();
              runs.computeIfAbsent(
                      continues ? runs.lastKey() : place.offset(), _ -> new ArrayList<>())
                  .add(code(verdict));
            });
    List<T> batches = new ArrayList<>();
    runs.forEach(
        (first, types) ->
            batches.add(
                batch.of(
                    first,
                    first + types.size() - 1,
                    types.stream().distinct().count() == 1 ? types.subList(0, 1) : types,
                    List.of())));
    return batches;
  }

  private static IntStream allPartitions() {
    return IntStream.range(0, QueueSetup.PARTITIONS);
  }

  private static boolean names(SortedMap<Place, Verdict> verdicts, int partition) {
    return verdicts.keySet().stream().anyMatch(place -> place.partition() == partition);
  }

  /// A fetch that leaves only the wanted partitions in the session.
  static ShareFetchRequest.Builder fetch(
      Uuid topicId, List<Integer> wanted, SortedMap<Place, Verdict> verdicts) {
    List<ShareFetchRequest.FetchPartition> partitions =
        allPartitions()
            .filter(index -> wanted.contains(index) || names(verdicts, index))
            .mapToObj(
                index ->
                    new ShareFetchRequest.FetchPartition(
                        index,
                        batches(verdicts, index, ShareFetchRequest.AcknowledgementBatch::new),
                        List.of()))
            .toList();
    List<Integer> forgotten =
        allPartitions().filter(index -> !wanted.contains(index)).boxed().toList();
    return ShareFetchRequest.builder()
        .groupId(QueueSetup.GROUP)
        .topics(List.of(new ShareFetchRequest.FetchTopic(topicId, partitions, List.of())))
        .forgottenTopicsData(
            List.of(new ShareFetchRequest.ForgottenTopic(topicId, forgotten, List.of())));
  }

  static ShareAcknowledgeRequest.Builder acknowledge(
      Uuid topicId, SortedMap<Place, Verdict> verdicts) {
    List<ShareAcknowledgeRequest.AcknowledgePartition> partitions =
        allPartitions()
            .filter(index -> names(verdicts, index))
            .mapToObj(
                index ->
                    new ShareAcknowledgeRequest.AcknowledgePartition(
                        index,
                        batches(verdicts, index, ShareAcknowledgeRequest.AcknowledgementBatch::new),
                        List.of()))
            .toList();
    return ShareAcknowledgeRequest.builder()
        .groupId(QueueSetup.GROUP)
        .isRenewAck(verdicts.containsValue(Verdict.RENEW))
        .topics(
            List.of(new ShareAcknowledgeRequest.AcknowledgeTopic(topicId, partitions, List.of())));
  }

  /// The records in the batches of a response, by offset. Fails unless the batches are intact and
  /// ascend.
  static Map<Long, Message> records(PartitionData data) {
    NavigableMap<Long, Message> found = new TreeMap<>();
    for (BatchCursor batch = FetchAudit.batches(data.records()); batch.next(); ) {
      if (!batch.isCrcValid() || found.ceilingKey(batch.baseOffset()) != null) {
        throw new AssertionError(
            "the batch at " + batch.baseOffset() + " is corrupt or out of order");
      }
      try (RecordCursor record = batch.records(DecompressionLimit.UNLIMITED)) {
        while (record.next()) {
          Map<String, String> headers = new TreeMap<>();
          while (record.nextHeader()) {
            headers.put(record.headerKey(), String.valueOf(text(record.headerValue())));
          }
          found.put(
              record.offset(), new Message(text(record.key()), text(record.value()), headers));
        }
      }
    }
    return found;
  }

  private static @Nullable String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes).toString();
  }
}
