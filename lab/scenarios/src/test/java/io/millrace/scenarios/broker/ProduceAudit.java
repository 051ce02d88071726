package io.millrace.scenarios.broker;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterErrors;
import io.millrace.broker.fixture.FetchAudit;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.record.BatchCursor;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Checks a single broker's Produce responses. A fault explains every error, and the batch that
/// follows an acknowledged one is never out of order.
final class ProduceAudit implements Tap {
  /// The errors of a transaction that was aborted or fenced.
  private static final Set<ErrorCode> ENDED =
      EnumSet.of(
          ErrorCode.TRANSACTION_ABORTABLE,
          ErrorCode.INVALID_PRODUCER_EPOCH,
          ErrorCode.PRODUCER_FENCED,
          ErrorCode.INVALID_TXN_STATE,
          ErrorCode.INVALID_PRODUCER_ID_MAPPING,
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          ErrorCode.UNKNOWN_PRODUCER_ID);

  /// By partition, producer id and epoch.
  private final Map<String, Integer> nextSequences = new TreeMap<>();

  private record Sent(String producer, int first, int last, boolean isTransactional) {}

  @Override
  public void sending(Exchange exchange) {
    if (!(exchange.request() instanceof ProduceRequest produce)) {
      return;
    }
    Map<String, Sent> sent = new TreeMap<>();
    for (var topic : produce.topicData()) {
      for (var data : topic.partitionData()) {
        String partition = topic.name() + topic.topicId() + "-" + data.index();
        for (BatchCursor batch = FetchAudit.batches(data.records()); batch.next(); ) {
          String producer = partition + " by " + batch.producerId() + "/" + batch.producerEpoch();
          sent.put(
              partition,
              new Sent(
                  producer, batch.baseSequence(), batch.lastSequence(), batch.isTransactional()));
        }
      }
    }
    exchange.onAnswer(ProduceResponse.class, answer -> check(sent, answer));
  }

  private void check(Map<String, Sent> sent, ProduceResponse answer) {
    for (var topic : answer.responses()) {
      for (var data : topic.partitionResponses()) {
        Sent batch = sent.get(topic.name() + topic.topicId() + "-" + data.index());
        check(Objects.requireNonNull(batch), ErrorCode.forCode(data.errorCode()));
      }
    }
  }

  private void check(Sent batch, ErrorCode error) {
    boolean followsGap = batch.first > nextSequences.getOrDefault(batch.producer, 0);
    boolean isExplained =
        batch.isTransactional
            ? ENDED.contains(error)
            : followsGap && error == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
    if (error == ErrorCode.NONE || error == ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
      nextSequences.merge(batch.producer, batch.last + 1, Math::max);
    } else if (!isExplained) {
      ClusterErrors.requireTemporary("Produce of " + batch, error);
    }
  }
}
