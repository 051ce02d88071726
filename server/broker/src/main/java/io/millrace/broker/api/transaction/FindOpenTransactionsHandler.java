package io.millrace.broker.api.transaction;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.transaction.TransactionCommand;
import io.millrace.coordinator.transaction.TransactionMachine;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindOpenTransactionsRequest;
import io.millrace.protocol.message.FindOpenTransactionsResponse;
import io.millrace.protocol.message.FindOpenTransactionsResponse.OpenTransaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Tells another broker which of some producers have a transaction that has not ended. Unlike
/// ListTransactions, it fails rather than leave anything out. Kafka has no such API.
record FindOpenTransactionsHandler(Coordinator<TransactionMachine> transactions)
    implements ApiHandler<FindOpenTransactionsRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.FIND_OPEN_TRANSACTIONS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(FindOpenTransactionsRequest request, RequestContext context) {
    return new Reply.Later(() -> find(request));
  }

  private ApiMessage find(FindOpenTransactionsRequest request) throws InterruptedException {
    Set<Long> producers = new HashSet<>(request.producerIds());
    List<OpenTransaction> found = new ArrayList<>();
    try {
      for (var partition : new LinkedHashSet<>(request.partitions())) {
        Optional<List<OpenTransaction>> open =
            transactions
                .ask(
                    partition.partitionIndex(),
                    new TransactionCommand.FindOpen(producers, partition.leaderEpoch()))
                .await(CoordinatorReply.COMMIT_LIMIT);
        if (open.isEmpty()) {
          return failed(ErrorCode.NOT_COORDINATOR);
        }
        found.addAll(open.get());
      }
    } catch (CoordinatorException e) {
      return failed(e.error());
    }
    return FindOpenTransactionsResponse.builder().transactions(found).build();
  }

  private static ApiMessage failed(ErrorCode error) {
    return FindOpenTransactionsResponse.builder().errorCode(error.code()).build();
  }
}
