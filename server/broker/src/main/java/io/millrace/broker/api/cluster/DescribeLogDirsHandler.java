package io.millrace.broker.api.cluster;

import io.millrace.host.Disk;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.repair.LossReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Describes the log directories of this broker: the size of each partition, and the space on the
/// disk. An offline directory has only the error KAFKA_STORAGE_ERROR. A replica that is being moved
/// is in two directories, and its copy is marked as the future replica. Millrace-specific fields
/// carry the losses of a log and how far it is compacted, the impairment of a directory, and the
/// records that followers have truncated there.
///
/// Versions: 1 is the oldest; 2 has tagged fields; 3 adds a top-level error; 4 the total and usable
/// bytes (KIP-827); 5 whether a directory is cordoned (KIP-1066).
public final class DescribeLogDirsHandler implements ApiHandler<DescribeLogDirsRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(DescribeLogDirsHandler.class);
  private static final short FIRST_WITH_TAGS = 2;

  private final LogDirectories directories;
  private final Disk disk;

  public DescribeLogDirsHandler(LogDirectories directories, Disk disk) {
    this.directories = directories;
    this.disk = disk;
  }

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_LOG_DIRS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return version >= 3
        ? Optional.of(DescribeLogDirsResponse.builder().errorCode(error.code()).build())
        : Optional.empty();
  }

  @Override
  public Reply handle(DescribeLogDirsRequest request, RequestContext context) throws IOException {
    Predicate<TopicPartition> isWanted = wanted(request);
    List<DescribeLogDirsResponse.DescribeLogDirsResult> results = new ArrayList<>();
    for (LogDirectory directory : directories.opened()) {
      try {
        results.add(
            directory.isFailed()
                ? offline(directory.path())
                : result(directory, isWanted, context.version()));
      } catch (IOException e) {
        LOG.warn("Cannot describe {}: {}", directory.path(), e.toString());
        results.add(offline(directory.path()));
      }
    }
    directories.unopened().forEach(path -> results.add(offline(path)));
    return new Reply.Now(DescribeLogDirsResponse.builder().results(results).build());
  }

  private static DescribeLogDirsResponse.DescribeLogDirsResult offline(Path path) {
    return DescribeLogDirsResponse.DescribeLogDirsResult.builder()
        .logDir(path.toString())
        .errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code())
        .build();
  }

  private DescribeLogDirsResponse.DescribeLogDirsResult result(
      LogDirectory directory, Predicate<TopicPartition> isWanted, short version)
      throws IOException {
    // Nothing here may touch a hung disk.
    boolean hangs = directory.state().hangs();
    Disk.Space space = hangs ? new Disk.Space(-1, -1) : disk.space(directory.path());
    boolean withLosses = version >= FIRST_WITH_TAGS && !hangs;
    List<Path> journals = withLosses ? directory.quarantinedJournals() : List.of();
    return DescribeLogDirsResponse.DescribeLogDirsResult.builder()
        .logDir(directory.path().toString())
        .topics(topics(directory, isWanted, withLosses))
        .totalBytes(space.totalBytes())
        .usableBytes(space.usableBytes())
        .impairment(directory.state().description())
        .waitingMoves(directory.home().reserve().whyMovesWait().orElse(""))
        .truncated(
            directory.truncatedRecords().stream()
                .map(Path::toString)
                .collect(Collectors.joining("\n")))
        .losses(journals.isEmpty() ? "" : new LossReport(List.of(), journals).toText())
        .build();
  }

  private List<DescribeLogDirsResponse.DescribeLogDirsTopic> topics(
      LogDirectory directory, Predicate<TopicPartition> isWanted, boolean withLosses)
      throws IOException {
    Map<String, List<DescribeLogDirsResponse.DescribeLogDirsPartition>> byTopic = new TreeMap<>();
    for (PartitionLog log : directory.logs()) {
      if (isWanted.test(log.partition())) {
        byTopic
            .computeIfAbsent(log.partition().topic(), _ -> new ArrayList<>())
            .add((withLosses ? withLosses(log) : partition(log)).build());
      }
    }
    for (PartitionLog copy : directory.futureLogs()) {
      if (isWanted.test(copy.partition())) {
        byTopic
            .computeIfAbsent(copy.partition().topic(), _ -> new ArrayList<>())
            .add(partition(copy).isFutureKey(true).offsetLag(missing(copy)).build());
      }
    }
    List<DescribeLogDirsResponse.DescribeLogDirsTopic> topics = new ArrayList<>();
    byTopic.forEach(
        (name, described) ->
            topics.add(
                DescribeLogDirsResponse.DescribeLogDirsTopic.builder()
                    .name(name)
                    .partitions(described)
                    .build()));
    return topics;
  }

  private static DescribeLogDirsResponse.DescribeLogDirsPartition.Builder partition(
      PartitionLog log) {
    return DescribeLogDirsResponse.DescribeLogDirsPartition.builder()
        .partitionIndex(log.partition().partition())
        .partitionSize(log.sizeInBytes());
  }

  private static DescribeLogDirsResponse.DescribeLogDirsPartition.Builder withLosses(
      PartitionLog log) throws IOException {
    // Asked twice: a repair may end meanwhile, and the search for losses may find new damage.
    boolean wasUnderRepair = log.home().damages().has(log.partition());
    var described = partition(log).losses(LossReport.of(log).map(LossReport::toText).orElse(""));
    if (log.config().retention().isCompacting()) {
      described.settledOffset(log.reshaping().times().settledOffset());
    }
    return wasUnderRepair || log.home().damages().has(log.partition())
        ? described.underRepair(1)
        : described;
  }

  /// The offset lag of a future log.
  private long missing(PartitionLog copy) {
    return directories
        .log(copy.partition())
        .map(log -> Math.max(0, log.logEndOffset() - copy.logEndOffset()))
        .orElse(0L);
  }

  /// Null requests all partitions. Partitions that are not on this broker are omitted.
  private static Predicate<TopicPartition> wanted(DescribeLogDirsRequest request) {
    if (request.topics() == null) {
      return _ -> true;
    }
    Set<TopicPartition> names = new HashSet<>();
    for (DescribeLogDirsRequest.DescribableLogDirTopic topic : request.topics()) {
      topic.partitions().forEach(index -> names.add(new TopicPartition(topic.topic(), index)));
    }
    return names::contains;
  }
}
