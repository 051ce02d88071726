package io.millrace.broker.api.transaction;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.broker.api.group.GroupErrors;
import io.millrace.broker.api.group.SeenPartitions;
import io.millrace.broker.transactions.CoordinatorVerification;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.offset.OffsetCommits;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import java.util.List;

/// Commits the offsets of a group with the transaction of a producer (KIP-98). They take effect
/// once the transaction is committed.
///
/// The transaction has to be open and to include the partition of the offsets, so its coordinator
/// is asked first. If the transaction ends in between, the offsets are rejected.
///
/// Versions: 2 adds the leader epoch; 3 is the first flexible one and names the member (KIP-447); 4
/// adds TRANSACTION_ABORTABLE; 5 adds the partition to the transaction (KIP-890); 6 names topics by
/// their ids (KIP-1319).
public final class TxnOffsetCommitHandler implements ApiHandler<TxnOffsetCommitRequest> {
  private static final short FIRST_VERSION_WITH_ABORTABLE = 4;
  private static final short FIRST_VERSION_THAT_ADDS = 5;
  private static final int MAX_ATTEMPTS = 3;

  private final Coordinator<GroupMachine> groups;
  private final CoordinatorVerification transactions;
  private final SeenPartitions partitions;

  public TxnOffsetCommitHandler(
      Coordinator<GroupMachine> groups,
      CoordinatorVerification transactions,
      SeenPartitions partitions) {
    this.groups = groups;
    this.transactions = transactions;
    this.partitions = partitions;
  }

  @Override
  public ApiKey api() {
    return ApiKey.TXN_OFFSET_COMMIT;
  }

  @Override
  public Reply handle(TxnOffsetCommitRequest request, RequestContext context) {
    short version = context.version();
    return new Reply.Later(() -> commit(request, version));
  }

  private ApiMessage commit(TxnOffsetCommitRequest request, short version)
      throws InterruptedException {
    partitions.await(image -> areThere(image, request));
    try {
      int partition = groups.partitionFor(request.groupId());
      for (int attempt = 1; ; attempt++) {
        long verification =
            groups
                .submitTo(partition, new GroupCommand.BeginVerification(request.producerId()))
                .await(CoordinatorReply.COMMIT_LIMIT);
        ErrorCode error = verify(request, version, partition);
        if (error != ErrorCode.NONE) {
          groups.submitTo(partition, new GroupCommand.GiveUpVerification(verification));
          return OffsetCommits.failed(request, error);
        }
        // The coordinator may have waited for the producer's previous transaction to end, which
        // invalidates the verification.
        if (attempt == MAX_ATTEMPTS || isGood(verification, partition)) {
          return groups
              .submitTo(
                  partition, new GroupCommand.CommitInTransaction(request, version, verification))
              .await(CoordinatorReply.COMMIT_LIMIT);
        }
      }
    } catch (CoordinatorException e) {
      return OffsetCommits.failed(request, GroupErrors.ofCommit(e.error()));
    }
  }

  private boolean isGood(long verification, int partition)
      throws CoordinatorException, InterruptedException {
    return groups
        .submitTo(partition, new GroupCommand.CheckVerification(verification))
        .await(CoordinatorReply.COMMIT_LIMIT);
  }

  private ErrorCode verify(TxnOffsetCommitRequest request, short version, int partition)
      throws InterruptedException {
    String id = request.transactionalId();
    List<TopicPartition> offsets = List.of(new TopicPartition(groups.topic(), partition));
    List<ErrorCode> errors =
        version >= FIRST_VERSION_THAT_ADDS
            ? transactions.add(id, request.producerId(), request.producerEpoch(), offsets)
            : transactions.verify(id, request.producerId(), request.producerEpoch(), offsets);
    ErrorCode error = errors.getFirst();
    return error == ErrorCode.TRANSACTION_ABORTABLE && version < FIRST_VERSION_WITH_ABORTABLE
        ? ErrorCode.INVALID_TXN_STATE
        : error;
  }

  private static boolean areThere(ClusterImage image, TxnOffsetCommitRequest request) {
    for (TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic : request.topics()) {
      int highest = -1;
      for (var partition : topic.partitions()) {
        highest = Math.max(highest, partition.partitionIndex());
      }
      if (!SeenPartitions.isThere(image, topic.name(), topic.topicId(), highest)) {
        return false;
      }
    }
    return true;
  }
}
