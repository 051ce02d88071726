package io.millrace.tiering.node;

import io.millrace.host.Clock;
import io.millrace.host.StoreAddress;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.controller.archive.Coverage;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeArchiveRequest;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.tiering.OpenLoss;
import io.millrace.tiering.TieringSettings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Describes the cluster's object store and backup. Brokers report to the controller, so any of
/// them knows of all. An API of Millrace's own.
///
/// @param ownProblems what fails at this broker, which it may have been unable to report
public record DescribeArchiveHandler(
    int brokerId,
    CommittedMetadata metadata,
    TieringSettings settings,
    Supplier<List<String>> ownProblems,
    Clock clock)
    implements ApiHandler<DescribeArchiveRequest> {
  /// A round is overdue after this many intervals, and at least this long.
  private static final int LATE_ROUNDS = 6;

  private static final long MIN_LATE_MS = 10_000;

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_ARCHIVE;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(DescribeArchiveResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(DescribeArchiveRequest request, RequestContext context) {
    ClusterImage image = metadata.committed();
    Archive archive = image.archive();
    long savedMs = archive.state().savedMs();
    return new Reply.Now(
        DescribeArchiveResponse.builder()
            .url(settings.address().map(StoreAddress::toString).orElse(""))
            .archiveId(archive.state().id())
            .isBackupEnabled(settings.hasBackup())
            .restorableAgeMs(
                savedMs < 0 || !settings.hasBackup() ? -1 : Math.max(0, clock.wallMs() - savedMs))
            .bytes(archive.partitions().mapToLong(PartitionArchive::bytes).sum())
            .borrowedBytes(
                archive
                    .allExtents()
                    .filter(each -> archive.isBorrowed(each.stored()))
                    .mapToLong(Extent::bytes)
                    .sum())
            .pendingBytes(
                archive.writers().values().stream()
                    .filter(each -> isActive(image, each.brokerId()))
                    .mapToLong(ArchiveWriterRecord::pendingBytes)
                    .sum())
            .lostExtents(
                archive.writers().values().stream()
                    .filter(each -> isActive(image, each.brokerId()))
                    .mapToInt(ArchiveWriterRecord::lostExtents)
                    .sum())
            .partialTopics(
                (int)
                    image.topics().all().stream()
                        .filter(topic -> isPartial(topic, archive))
                        .count())
            .problems(problems(image))
            .build());
  }

  private static boolean isPartial(Topic topic, Archive archive) {
    return !TopicNames.isInternal(topic.name())
        && archive.of(topic.id()).values().stream()
            .anyMatch(each -> each.completeMs() != PartitionArchive.FOLLOWS_LOG);
  }

  private static boolean isActive(ClusterImage image, int broker) {
    return image.broker(broker).filter(Broker::isActive).isPresent();
  }

  private List<String> problems(ClusterImage image) {
    Archive archive = image.archive();
    Set<String> problems = new LinkedHashSet<>();
    ownProblems.get().forEach(each -> problems.add("broker " + brokerId + ": " + each));
    if (settings.address().isEmpty()) {
      if (archive.partitions().anyMatch(each -> each.isTiered() && !each.extents().isEmpty())) {
        problems.add(
            "broker %d has no remote.storage.url, but tiered topics have records in a store"
                .formatted(brokerId));
      }
      return List.copyOf(problems);
    }
    long nowMs = clock.wallMs();
    long lateMs = Math.max(MIN_LATE_MS, LATE_ROUNDS * settings.interval().toMillis());
    for (ArchiveWriterRecord writer : archive.writers().values()) {
      if (isActive(image, writer.brokerId()) && !writer.problem().isEmpty()) {
        problems.add("broker " + writer.brokerId() + ": " + writer.problem());
      } else if (isActive(image, writer.brokerId())
          && writer.completeMs() >= 0
          && nowMs - writer.completeMs() > lateMs) {
        problems.add(
            "broker %d has not finished its uploads for %d s: the store is slow, or hangs"
                .formatted(writer.brokerId(), (nowMs - writer.completeMs()) / 1000));
      }
    }
    if (problems.isEmpty() && settings.hasBackup() && nowMs - archive.state().savedMs() > lateMs) {
      Optional<String> gap = Coverage.of(image).gap();
      if (gap.isPresent() || archive.state().savedMs() >= 0) {
        problems.add(
            "the backup does not advance: "
                + gap.orElse(
                    "a transaction waits for its markers, or the manifest cannot be stored"));
      }
    }
    OpenLoss.in(image)
        .forEach(
            each ->
                problems.add(
                    each.describe()
                        + ". The store keeps that state, and all deleted records since, until 'millrace backup skip-lost'"));
    if (archive.state().isRestoring()) {
      problems.add("a restore is under way, or was interrupted and has to be run again");
    }
    return List.copyOf(problems);
  }
}
