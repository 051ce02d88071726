package io.millrace.undelete;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeDeletedLogsRequest;
import io.millrace.protocol.message.DescribeDeletedLogsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.directory.DeletedLogs;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks this broker's copies of a deleted topic, and describes the intact ones. An API of
/// Millrace's own, between brokers.
record DescribeDeletedLogsHandler(
    int brokerId, ClusterMetadata metadata, LogDirectories directories, Clock clock)
    implements ApiHandler<DescribeDeletedLogsRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(DescribeDeletedLogsHandler.class);

  /// How long this broker may take to apply the deletion.
  private static final Duration LIMIT = Duration.ofSeconds(3);

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_DELETED_LOGS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(DescribeDeletedLogsRequest request, RequestContext context) {
    return new Reply.Later(() -> describe(request));
  }

  private ApiMessage describe(DescribeDeletedLogsRequest request) throws InterruptedException {
    Deadline deadline = clock.deadlineIn(LIMIT);
    var _ = metadata.awaitInForce(image -> find(image, request).isPresent(), deadline);
    Optional<DeletedTopic> deleted = find(metadata.inForce(), request);
    if (deleted.isEmpty()) {
      return response(Outcome.failed(ErrorCode.UNKNOWN_TOPIC_ID, "It does not know the deletion"));
    }
    directories.online().forEach(directory -> directory.jobs().awaitAll(deadline));
    List<DescribeDeletedLogsResponse.DescribedDeletedLog> logs = new ArrayList<>();
    for (var each : deleted.get().topic().partitions().entrySet()) {
      // A copy in any other directory may be an old one, left by a move.
      Uuid assigned = each.getValue().directory(brokerId);
      for (LogDirectory directory : directories.online()) {
        Uuid id = directory.directoryId();
        if (id.equals(assigned) || id.asUnusable().equals(assigned)) {
          boolean isBehind = directory.jobs().arePending();
          var log = inspect(directory, new DeletedLogs.Key(request.topicId(), each.getKey()));
          if (log.isEmpty() && isBehind) {
            return response(
                Outcome.failed(
                    ErrorCode.KAFKA_STORAGE_ERROR,
                    "The disk of " + directory.path() + " has yet to complete a deletion"));
          }
          log.ifPresent(logs::add);
        }
      }
    }
    return DescribeDeletedLogsResponse.builder().logs(logs).build();
  }

  private static Optional<DeletedTopic> find(
      ClusterImage image, DescribeDeletedLogsRequest request) {
    return image
        .topics()
        .trash()
        .find(request.topicId())
        .filter(topic -> topic.returnEpoch() == request.returnEpoch());
  }

  private static Optional<DescribeDeletedLogsResponse.DescribedDeletedLog> inspect(
      LogDirectory directory, DeletedLogs.Key key) {
    try {
      Uuid id = directory.directoryId();
      // No version of the controller takes a copy from a directory that is not online.
      Optional<Path> mark = directory.deletedLogs().rollbackMark(key);
      mark.ifPresent(
          file ->
              LOG.warn(
                  "{} comes from an older copy of its disk, and may lack records. If the undelete is refused, remove {} to accept that",
                  file.getParent(),
                  file));
      return directory
          .deletedLogs()
          .inspect(key)
          .map(
              log ->
                  DescribeDeletedLogsResponse.DescribedDeletedLog.builder()
                      .partition(key.partition())
                      .directory(mark.isPresent() ? id.asUnusable() : id)
                      .isSealed(log.isSealed())
                      .leaderEpoch(log.leaderEpoch())
                      .endOffset(log.endOffset())
                      .knownHighWatermark(log.highWatermark())
                      .build());
    } catch (IOException e) {
      LOG.warn(
          "Cannot read partition {} of deleted topic {}: {}",
          key.partition(),
          key.topicId(),
          e.toString());
      return Optional.empty();
    }
  }

  private static ApiMessage response(Outcome outcome) {
    return DescribeDeletedLogsResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
