package io.millrace.ops.cluster;

import io.millrace.metadata.mirror.MirrorState;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.protocol.message.AlterMirrorResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMirrorsRequest;
import io.millrace.protocol.message.DescribeMirrorsResponse;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.VerifyMirrorRequest;
import io.millrace.protocol.message.VerifyMirrorResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Describes, changes and verifies the mirrors of a cluster. Methods throw `IOException` with a
/// message for the operator.
public final class MirrorOperations {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration CHANGE_LIMIT = Duration.ofMinutes(3);

  /// A source that throttles, or reads from its store, may answer without records.
  private static final int MAX_EMPTY_READS = 5;

  /// A copy of a topic in use is never complete. With this lag it counts as caught up.
  private static final long MAX_LAG_MS = 3_000;

  private final ClusterOperations operations;

  /// The result of comparing a topic with its source.
  ///
  /// @param compacted the records that compaction has removed from only one side
  /// @param differences the first of each partition that has one
  public record Comparison(long batches, long bytes, long compacted, List<String> differences) {}

  MirrorOperations(ClusterOperations operations) {
    this.operations = operations;
  }

  /// Describes one mirror, or all if the name is empty.
  public List<DescribedMirror> describe(String name) throws IOException {
    var response =
        (DescribeMirrorsResponse)
            send(
                ApiKey.DESCRIBE_MIRRORS,
                DescribeMirrorsRequest.builder().name(name).build(),
                LIMIT);
    check(response.errorCode(), response.errorMessage());
    return response.mirrors();
  }

  /// Runs a command. `report` gets its response even if it has failed halfway.
  public void alter(AlterMirrorRequest request, Consumer<AlterMirrorResponse> report)
      throws IOException {
    var response =
        (AlterMirrorResponse)
            send(ApiKey.ALTER_MIRROR, request, CHANGE_LIMIT.plusMillis(request.quietMs()));
    report.accept(response);
    check(response.errorCode(), response.errorMessage());
  }

  /// Has a broker compare all records that the description counts as copied.
  public Comparison verify(DescribedMirrorTopic topic) throws IOException {
    long batches = 0;
    long bytes = 0;
    long compacted = 0;
    List<String> differences = new ArrayList<>();
    boolean isOwn =
        List.of(MirrorState.PROMOTED.text(), MirrorState.FAILED_OVER.text())
            .contains(topic.state());
    if (!isOwn && (topic.lagOffsets() < 0 || topic.lagMs() > MAX_LAG_MS)) {
      differences.add(
          "%s: the copy is %s and %d s behind, so only its beginning is compared"
              .formatted(topic.name(), topic.state(), topic.lagMs() / 1000));
    }
    for (int index = 0; index < topic.ends().size(); index++) {
      long end = topic.ends().get(index);
      String difference = end < 0 ? "it has no leader" : "";
      for (long offset = 0; offset < end && difference.isEmpty(); ) {
        VerifyMirrorResponse part =
            compare(
                VerifyMirrorRequest.builder()
                    .topic(topic.name())
                    .partition(index)
                    .offset(offset)
                    .endOffset(end)
                    .build());
        batches += part.batches();
        bytes += part.bytes();
        compacted += part.compacted();
        difference = part.difference();
        offset = part.nextOffset();
      }
      if (!difference.isEmpty()) {
        differences.add(topic.name() + "-" + index + ": " + difference);
      }
    }
    return new Comparison(batches, bytes, compacted, differences);
  }

  private VerifyMirrorResponse compare(VerifyMirrorRequest request) throws IOException {
    for (int attempt = 0; attempt < MAX_EMPTY_READS; attempt++) {
      var response = (VerifyMirrorResponse) send(ApiKey.VERIFY_MIRROR, request, LIMIT);
      check(response.errorCode(), response.errorMessage());
      if (response.nextOffset() > request.offset()) {
        return response;
      }
    }
    return VerifyMirrorResponse.builder()
        .difference("one cluster delivers no records from offset " + request.offset())
        .build();
  }

  private ApiMessage send(ApiKey api, ApiMessage request, Duration limit) throws IOException {
    return operations
        .trySend(api, request, limit)
        .orElseThrow(
            () ->
                new IOException(
                    "this cluster has no mirrors: it runs Kafka, or an earlier version of Millrace. Send the command to the cluster that gets the copy"));
  }

  private static void check(short error, @Nullable String message) throws IOException {
    if (error == ErrorCode.POLICY_VIOLATION.code() || error == ErrorCode.REQUEST_TIMED_OUT.code()) {
      throw new IOException(message);
    }
    ClusterOperations.check(error, message);
  }
}
