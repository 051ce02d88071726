package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.EndTxnResponse;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import io.millrace.protocol.message.TxnOffsetCommitResponse;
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
/// The marker of a commit is written after the response. So a commit counts as acknowledged only
/// once the next transaction of its producer has begun, which has to wait for that marker.
final class TransactionalCommits implements Tap {
  private static final int ABORT_PERCENT = 30;

  private final GroupAudit audit;
  private final Dice dice;
  private final Supplier<Uuid> topicId;
  private final Site site;

  /// By transactional id.
  private final Map<String, List<Pending>> pending = new TreeMap<>();

  private final Map<String, List<GroupAudit.Commit>> decided = new TreeMap<>();
  private final Set<String> aborting = new TreeSet<>();

  private record Pending(Position position, long offset, Span span) {}

  TransactionalCommits(GroupAudit audit, Dice dice, Supplier<Uuid> topicId, Site site) {
    this.audit = audit;
    this.dice = dice;
    this.topicId = topicId;
    this.site = site;
  }

  @Override
  public void sending(Exchange exchange) {
    if (exchange.request() instanceof TxnOffsetCommitRequest request) {
      onOffsets(request);
      exchange.onAnswer(
          TxnOffsetCommitResponse.class,
          response -> onResponse(request.transactionalId(), response));
    } else if (exchange.request() instanceof EndTxnRequest request) {
      List<Pending> offsets = pending.remove(request.transactionalId());
      if (aborting.contains(request.transactionalId())) {
        exchange.changeRequest(request.toBuilder().committed(false).build());
      } else if (offsets != null && request.committed()) {
        List<GroupAudit.Commit> commits =
            offsets.stream()
                .map(each -> audit.onCommit(each.position, each.offset, each.span))
                .toList();
        exchange.onAnswer(
            EndTxnResponse.class,
            response ->
                decided.put(
                    request.transactionalId(), response.errorCode() == 0 ? commits : List.of()));
      }
    }
  }

  private void onResponse(String transactionalId, TxnOffsetCommitResponse response) {
    boolean isAccepted =
        response.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .allMatch(each -> each.errorCode() == 0);
    if (isAccepted && decided.containsKey(transactionalId)) {
      long logEnd = site.logEnd(GroupAudit.TOPIC);
      decided.remove(transactionalId).forEach(each -> audit.onAcknowledged(each, logEnd));
    }
  }

  private void onOffsets(TxnOffsetCommitRequest request) {
    List<Pending> offsets =
        pending.computeIfAbsent(request.transactionalId(), _ -> new ArrayList<>());
    for (var topic : request.topics()) {
      for (var each : topic.partitions()) {
        var position = new Position(request.groupId(), topicId.get(), each.partitionIndex());
        offsets.add(
            new Pending(position, each.committedOffset(), site.nextOffsets(GroupAudit.TOPIC)));
      }
    }
    if (dice.percent(ABORT_PERCENT)) {
      aborting.add(request.transactionalId());
    } else {
      aborting.remove(request.transactionalId());
    }
  }
}
