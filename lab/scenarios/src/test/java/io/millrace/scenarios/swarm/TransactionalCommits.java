package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import io.millrace.scenarios.oracle.GroupAudit;
import io.millrace.scenarios.oracle.GroupAudit.Position;
import io.millrace.scenarios.oracle.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Tells the audit which offsets a client has tried to commit in transactions. It turns some
/// commits into aborts, because the client itself hardly ever aborts after it has sent offsets.
///
/// A commit never counts as acknowledged: its marker is written after the response.
final class TransactionalCommits implements Tap {
  private static final int ABORT_PERCENT = 30;

  private final GroupAudit audit;
  private final Dice dice;
  private final Supplier<Uuid> topicId;
  private final Supplier<Span> nextOffsets;

  /// By transactional id.
  private final Map<String, List<Pending>> pending = new TreeMap<>();

  private final Set<String> aborting = new TreeSet<>();

  private record Pending(Position position, long offset, Span span) {}

  /// @param nextOffsets those that the coordinator's log has not reached yet
  TransactionalCommits(
      GroupAudit audit, Dice dice, Supplier<Uuid> topicId, Supplier<Span> nextOffsets) {
    this.audit = audit;
    this.dice = dice;
    this.topicId = topicId;
    this.nextOffsets = nextOffsets;
  }

  @Override
  public void sending(Exchange exchange) {
    if (exchange.request() instanceof TxnOffsetCommitRequest request) {
      onOffsets(request);
    } else if (exchange.request() instanceof EndTxnRequest request) {
      List<Pending> offsets = pending.remove(request.transactionalId());
      if (aborting.contains(request.transactionalId())) {
        exchange.changeRequest(request.toBuilder().committed(false).build());
      } else if (offsets != null && request.committed()) {
        for (Pending each : offsets) {
          var _ = audit.onCommit(each.position, each.offset, each.span);
        }
      }
    }
  }

  private void onOffsets(TxnOffsetCommitRequest request) {
    List<Pending> offsets =
        pending.computeIfAbsent(request.transactionalId(), _ -> new ArrayList<>());
    for (var topic : request.topics()) {
      for (var each : topic.partitions()) {
        var position = new Position(request.groupId(), topicId.get(), each.partitionIndex());
        offsets.add(new Pending(position, each.committedOffset(), nextOffsets.get()));
      }
    }
    if (dice.percent(ABORT_PERCENT)) {
      aborting.add(request.transactionalId());
    } else {
      aborting.remove(request.transactionalId());
    }
  }
}
