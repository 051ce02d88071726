package io.millrace.broker.api.transaction;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.transaction.Outcome;
import io.millrace.coordinator.transaction.TransactionCommand;
import io.millrace.coordinator.transaction.TransactionMachine;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.millrace.protocol.message.AddPartitionsToTxnResponse;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnResult;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// Adds partitions to the transactions of producers, or checks whether they were added (KIP-98,
/// KIP-890). All partitions of a transaction are added, or none.
///
/// Versions: up to 3, a client asks for its own transaction; 2 adds PRODUCER_FENCED; 3 is the first
/// flexible one. From 4 on, a broker asks for the transactions of several clients; 5 adds
/// TRANSACTION_ABORTABLE.
public final class AddPartitionsToTxnHandler implements ApiHandler<AddPartitionsToTxnRequest> {
  private static final short FIRST_VERSION_WITH_FENCED = 2;
  private static final short FIRST_VERSION_OF_BROKERS = 4;
  private static final short FIRST_VERSION_WITH_ABORTABLE = 5;

  private final Coordinator<TransactionMachine> transactions;
  private final ClusterMetadata metadata;

  AddPartitionsToTxnHandler(
      Coordinator<TransactionMachine> transactions, ClusterMetadata metadata) {
    this.transactions = transactions;
    this.metadata = metadata;
  }

  @Override
  public ApiKey api() {
    return ApiKey.ADD_PARTITIONS_TO_TXN;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    // Older versions have only per-partition errors.
    return version >= FIRST_VERSION_OF_BROKERS
        ? Optional.of(AddPartitionsToTxnResponse.builder().errorCode(error.code()).build())
        : Optional.empty();
  }

  @Override
  public Reply handle(AddPartitionsToTxnRequest request, RequestContext context)
      throws InterruptedException {
    short version = context.version();
    List<AddPartitionsToTxnTransaction> asked =
        version >= FIRST_VERSION_OF_BROKERS ? request.transactions() : List.of(single(request));
    List<Asking> askings = new ArrayList<>(asked.size());
    for (AddPartitionsToTxnTransaction transaction : asked) {
      askings.add(ask(transaction, version));
    }
    if (askings.stream().allMatch(Asking::isReady)) {
      return new Reply.Now(response(askings, version));
    }
    return new Reply.Later(
        new Reply.Answer() {
          @Override
          public ApiMessage await() throws InterruptedException {
            return response(askings, version);
          }

          @Override
          public void abandon() {
            askings.forEach(Asking::abandon);
          }
        });
  }

  private static AddPartitionsToTxnTransaction single(AddPartitionsToTxnRequest request) {
    return AddPartitionsToTxnTransaction.builder()
        .transactionalId(request.v3AndBelowTransactionalId())
        .producerId(request.v3AndBelowProducerId())
        .producerEpoch(request.v3AndBelowProducerEpoch())
        .topics(request.v3AndBelowTopics())
        .build();
  }

  private Asking ask(AddPartitionsToTxnTransaction transaction, short version)
      throws InterruptedException {
    List<TopicPartition> partitions = new ArrayList<>();
    for (AddPartitionsToTxnTopic topic : transaction.topics()) {
      topic.partitions().forEach(index -> partitions.add(new TopicPartition(topic.name(), index)));
    }
    List<ErrorCode> refused = refused(partitions, version < FIRST_VERSION_OF_BROKERS);
    if (refused.stream().anyMatch(error -> error != ErrorCode.OPERATION_NOT_ATTEMPTED)) {
      return new Asking.Told(transaction, refused);
    }
    try {
      return transaction.verifyOnly()
          ? new Asking.Verifying(transaction, verify(transaction, partitions))
          : new Asking.Adding(
              transaction,
              partitions.size(),
              add(transaction, partitions, version >= FIRST_VERSION_OF_BROKERS));
    } catch (CoordinatorException e) {
      return new Asking.Told(transaction, partitions.stream().map(_ -> e.error()).toList());
    }
  }

  /// The error for every partition if one of them cannot be added.
  private List<ErrorCode> refused(List<TopicPartition> partitions, boolean isOfClient) {
    ClusterImage now = metadata.committed();
    return partitions.stream()
        .map(
            each -> {
              // No transaction writes to the coordinator's own topic.
              if (each.topic().equals(transactions.topic())
                  || (isOfClient && TopicNames.isInternal(each.topic()))) {
                return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
              }
              return now.partition(each).isPresent()
                  ? ErrorCode.OPERATION_NOT_ATTEMPTED
                  : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            })
        .toList();
  }

  private Answer<List<ErrorCode>> verify(
      AddPartitionsToTxnTransaction transaction, List<TopicPartition> partitions)
      throws CoordinatorException, InterruptedException {
    return transactions.submit(
        transaction.transactionalId(),
        new TransactionCommand.Verify(
            transaction.transactionalId(),
            transaction.producerId(),
            transaction.producerEpoch(),
            partitions));
  }

  private Answer<Outcome> add(
      AddPartitionsToTxnTransaction transaction,
      List<TopicPartition> partitions,
      boolean isVersion2)
      throws CoordinatorException, InterruptedException {
    return transactions.submit(
        transaction.transactionalId(),
        new TransactionCommand.AddPartitions(
            transaction.transactionalId(),
            transaction.producerId(),
            transaction.producerEpoch(),
            partitions,
            isVersion2));
  }

  /// The call to the coordinator for one transaction.
  private sealed interface Asking {
    AddPartitionsToTxnTransaction transaction();

    boolean isReady();

    /// An error for each partition, in the order of the partitions.
    List<ErrorCode> await() throws CoordinatorException, InterruptedException;

    void abandon();

    /// The result for a transaction that was decided without the coordinator.
    record Told(AddPartitionsToTxnTransaction transaction, List<ErrorCode> await)
        implements Asking {
      @Override
      public boolean isReady() {
        return true;
      }

      @Override
      public void abandon() {}
    }

    record Adding(
        AddPartitionsToTxnTransaction transaction, int partitionCount, Answer<Outcome> answer)
        implements Asking {
      @Override
      public boolean isReady() {
        return answer.isReady();
      }

      @Override
      public List<ErrorCode> await() throws CoordinatorException, InterruptedException {
        ErrorCode error =
            answer.await(CoordinatorReply.COMMIT_LIMIT) instanceof Outcome.Refused(ErrorCode why)
                ? why
                : ErrorCode.NONE;
        return Collections.nCopies(partitionCount, error);
      }

      @Override
      public void abandon() {
        answer.abandon();
      }
    }

    record Verifying(AddPartitionsToTxnTransaction transaction, Answer<List<ErrorCode>> answer)
        implements Asking {
      @Override
      public boolean isReady() {
        return answer.isReady();
      }

      @Override
      public List<ErrorCode> await() throws CoordinatorException, InterruptedException {
        return answer.await(CoordinatorReply.COMMIT_LIMIT);
      }

      @Override
      public void abandon() {
        answer.abandon();
      }
    }
  }

  private static AddPartitionsToTxnResponse response(List<Asking> askings, short version)
      throws InterruptedException {
    List<AddPartitionsToTxnResult> results = new ArrayList<>(askings.size());
    for (Asking asking : askings) {
      results.add(
          AddPartitionsToTxnResult.builder()
              .transactionalId(asking.transaction().transactionalId())
              .topicResults(results(asking, version))
              .build());
    }
    return version >= FIRST_VERSION_OF_BROKERS
        ? AddPartitionsToTxnResponse.builder().resultsByTransaction(results).build()
        : AddPartitionsToTxnResponse.builder()
            .resultsByTopicV3AndBelow(results.getFirst().topicResults())
            .build();
  }

  private static List<AddPartitionsToTxnTopicResult> results(Asking asking, short version)
      throws InterruptedException {
    List<AddPartitionsToTxnTopic> topics = asking.transaction().topics();
    Iterator<ErrorCode> errors = awaitErrors(asking, topics).iterator();
    List<AddPartitionsToTxnTopicResult> results = new ArrayList<>(topics.size());
    for (AddPartitionsToTxnTopic topic : topics) {
      List<AddPartitionsToTxnPartitionResult> partitions = new ArrayList<>();
      for (int index : topic.partitions()) {
        partitions.add(
            AddPartitionsToTxnPartitionResult.builder()
                .partitionIndex(index)
                .partitionErrorCode(known(errors.next(), version).code())
                .build());
      }
      results.add(
          AddPartitionsToTxnTopicResult.builder()
              .name(topic.name())
              .resultsByPartition(partitions)
              .build());
    }
    return results;
  }

  private static List<ErrorCode> awaitErrors(Asking asking, List<AddPartitionsToTxnTopic> topics)
      throws InterruptedException {
    try {
      return asking.await();
    } catch (CoordinatorException e) {
      int count = topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
      return Collections.nCopies(count, e.error());
    }
  }

  private static ErrorCode known(ErrorCode error, short version) {
    return error == ErrorCode.TRANSACTION_ABORTABLE && version < FIRST_VERSION_WITH_ABORTABLE
        ? ErrorCode.INVALID_TXN_STATE
        : Fencing.error(error, version >= FIRST_VERSION_WITH_FENCED);
  }
}
