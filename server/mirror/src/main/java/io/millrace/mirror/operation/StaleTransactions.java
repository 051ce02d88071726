package io.millrace.mirror.operation;

import io.millrace.cluster.topics.StateTopics;
import io.millrace.metadata.ClusterImage;
import io.millrace.mirror.remote.Brokers;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeTransactionsRequest;
import io.millrace.protocol.message.DescribeTransactionsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.message.ListTransactionsRequest;
import io.millrace.protocol.message.ListTransactionsResponse;
import java.io.IOException;
import java.util.List;

/// Aborts the open transactions of this cluster that have written to topics which it now mirrors or
/// to the offsets of groups, and fences their producers. Their commits would succeed without their
/// records.
record StaleTransactions(Operation operation) {
  void abort() throws IOException, InterruptedException {
    Brokers local = operation.services.local();
    for (int broker : local.view().brokers().keySet()) {
      var open =
          local.call(
              broker,
              ApiKey.LIST_TRANSACTIONS,
              0,
              ListTransactionsRequest.builder().stateFilters(List.of("Ongoing")).build(),
              ListTransactionsResponse.class);
      local.check(open.errorCode(), "its transactions");
      var request =
          DescribeTransactionsRequest.builder()
              .transactionalIds(
                  open.transactionStates().stream().map(each -> each.transactionalId()).toList())
              .build();
      for (var each :
          local
              .call(
                  broker,
                  ApiKey.DESCRIBE_TRANSACTIONS,
                  0,
                  request,
                  DescribeTransactionsResponse.class)
              .transactionStates()) {
        local.check(each.errorCode(), "transaction " + each.transactionalId());
        if (each.topics().stream()
            .anyMatch(
                topic -> topic.topic().equals(StateTopics.OFFSETS) || isMirrored(topic.topic()))) {
          fence(broker, each.transactionalId(), each.transactionTimeoutMs());
        }
      }
    }
  }

  private boolean isMirrored(String name) {
    ClusterImage image = operation.services.image();
    return image.topic(name).filter(topic -> image.mirrors().isMirrored(topic.id())).isPresent();
  }

  private void fence(int broker, String id, int timeoutMs)
      throws IOException, InterruptedException {
    Brokers local = operation.services.local();
    var request =
        InitProducerIdRequest.builder().transactionalId(id).transactionTimeoutMs(timeoutMs).build();
    short error =
        local
            .call(broker, ApiKey.INIT_PRODUCER_ID, 4, request, InitProducerIdResponse.class)
            .errorCode();
    // With this error, the abort has begun.
    if (error != ErrorCode.CONCURRENT_TRANSACTIONS.code()) {
      local.check(error, "transaction " + id);
    }
    operation.lines.add("The open transaction of '" + id + "' is aborted.");
  }
}
