package io.millrace.scenarios.broker;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.EndTxnResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitResponse;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchResponse;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Records the commits of one group on one topic, and checks every fetched offset against them.
///
/// The tap gives each commit unique metadata, so a fetched offset tells which commit it is from.
final class CommitLedger implements Tap {
  private final String group;

  /// The commits that a fetch may find.
  private final Set<Entry> tried = new HashSet<>();

  /// The minimum offset that a fetch must find, by partition.
  private final Map<Integer, Long> bounds = new TreeMap<>();

  /// The commits in open transactions, by producer id and epoch.
  private final Map<String, List<Entry>> pending = new TreeMap<>();

  private int stamps;
  private int acknowledged;

  private record Entry(int partition, long offset, String metadata) {}

  CommitLedger(String group) {
    this.group = group;
  }

  int acknowledgedCommits() {
    return acknowledged;
  }

  @Override
  public void sending(Exchange exchange) {
    switch (exchange.request()) {
      case OffsetCommitRequest commit -> commit(exchange, commit);
      case TxnOffsetCommitRequest commit -> commit(exchange, commit);
      case EndTxnRequest end -> end(exchange, end);
      case OffsetFetchRequest _ -> {
        Map<Integer, Long> before = new TreeMap<>(bounds);
        exchange.onAnswer(OffsetFetchResponse.class, answer -> fetched(answer, before));
      }
      default -> {}
    }
  }

  private void commit(Exchange exchange, OffsetCommitRequest request) {
    String stamp = "commit " + stamps++;
    var topic = request.topics().getFirst();
    var stamped =
        topic.partitions().stream()
            .map(each -> each.toBuilder().committedMetadata(stamp).build())
            .toList();
    exchange.changeRequest(
        request.toBuilder().topics(List.of(topic.toBuilder().partitions(stamped).build())).build());
    List<Entry> entries =
        stamped.stream()
            .map(each -> new Entry(each.partitionIndex(), each.committedOffset(), stamp))
            .toList();
    tried.addAll(entries);
    exchange.onAnswer(
        OffsetCommitResponse.class,
        answer -> {
          if (answer.topics().getFirst().partitions().stream()
              .allMatch(each -> each.errorCode() == ErrorCode.NONE.code())) {
            acknowledge(entries);
          }
        });
  }

  private void commit(Exchange exchange, TxnOffsetCommitRequest request) {
    String stamp = "commit " + stamps++;
    var topic = request.topics().getFirst();
    var stamped =
        topic.partitions().stream()
            .map(each -> each.toBuilder().committedMetadata(stamp).build())
            .toList();
    exchange.changeRequest(
        request.toBuilder().topics(List.of(topic.toBuilder().partitions(stamped).build())).build());
    List<Entry> entries = pending(request.producerId(), request.producerEpoch());
    stamped.forEach(
        each -> entries.add(new Entry(each.partitionIndex(), each.committedOffset(), stamp)));
  }

  private List<Entry> pending(long producerId, short epoch) {
    return pending.computeIfAbsent(producerId + "/" + epoch, _ -> new ArrayList<>());
  }

  private void end(Exchange exchange, EndTxnRequest request) {
    List<Entry> entries = pending(request.producerId(), request.producerEpoch());
    List<Entry> committed = request.committed() ? List.copyOf(entries) : List.of();
    tried.addAll(committed);
    exchange.onAnswer(
        EndTxnResponse.class,
        answer -> {
          if (answer.errorCode() == ErrorCode.NONE.code()) {
            acknowledge(committed);
            entries.clear();
          }
        });
  }

  private void acknowledge(List<Entry> entries) {
    entries.forEach(entry -> bounds.merge(entry.partition, entry.offset, Math::max));
    acknowledged += entries.size();
  }

  /// @param before the bounds at the time of the request
  private void fetched(OffsetFetchResponse answer, Map<Integer, Long> before) {
    var found = answer.groups().getFirst();
    for (var topic : found.topics()) {
      for (var each : topic.partitions()) {
        if (found.errorCode() == ErrorCode.NONE.code()
            && each.errorCode() == ErrorCode.NONE.code()) {
          check(
              new Entry(
                  each.partitionIndex(), each.committedOffset(), String.valueOf(each.metadata())),
              before.getOrDefault(each.partitionIndex(), -1L));
        }
      }
    }
  }

  private void check(Entry found, long bound) {
    if (found.offset < bound) {
      throw new AssertionError(
          "%s: %s was fetched after offset %d was acknowledged".formatted(group, found, bound));
    }
    if (found.offset >= 0 && !tried.contains(found)) {
      throw new AssertionError("%s: %s was fetched, but never committed".formatted(group, found));
    }
    // The committer may have died before the response. An offset that was seen must persist, too.
    bounds.merge(found.partition, found.offset, Math::max);
  }
}
