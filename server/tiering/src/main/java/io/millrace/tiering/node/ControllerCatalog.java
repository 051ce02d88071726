package io.millrace.tiering.node;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.controller.archive.AlterArchive;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.AlterArchiveRequest;
import io.millrace.protocol.message.AlterArchiveResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.tiering.Catalog;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the changes of the catalog to the active controller.
///
/// @param epoch the epoch of this broker's registration, which may change
public record ControllerCatalog(
    int brokerId,
    LongSupplier epoch,
    ClusterMetadata metadata,
    ControllerChannel controller,
    Clock clock)
    implements Catalog {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerCatalog.class);
  private static final Duration RETRY = Duration.ofMillis(200);

  /// The committed image has no listeners: those are called when the logs are open, which can take
  /// long.
  private static final Duration POLL = Duration.ofMillis(2);

  @Override
  public ClusterImage committed() {
    return metadata.committed();
  }

  @Override
  public ClusterImage inForce() {
    return metadata.inForce();
  }

  @Override
  public long brokerEpoch() {
    return epoch.getAsLong();
  }

  @Override
  public Outcome alter(List<MetadataRecord> changes, boolean isRestore, Deadline deadline)
      throws InterruptedException {
    AlterArchiveRequest request =
        AlterArchiveRequest.builder()
            .brokerId(brokerId)
            .brokerEpoch(brokerEpoch())
            .isRestore(isRestore)
            .changes(
                changes.stream()
                    .map(
                        each ->
                            AlterArchiveRequest.ArchiveChange.builder()
                                .frame(RecordFrame.frame(each))
                                .build())
                    .toList())
            .build();
    Optional<Integer> older = committed().nodes().firstWithout(Archive.FEATURE, brokerId);
    if (older.isPresent()) {
      // A controller of that version would close the connection.
      return AlterArchive.outdated(older.get());
    }
    AlterArchiveResponse response;
    try {
      response = send(request, deadline);
    } catch (ControllerUnavailableException e) {
      return Outcome.failed(ErrorCode.REQUEST_TIMED_OUT, String.valueOf(e.getMessage()));
    }
    ErrorCode error = ErrorCode.forCode(response.errorCode());
    if (error != ErrorCode.NONE) {
      return Outcome.failed(
          error, Objects.requireNonNullElse(response.errorMessage(), error.message()));
    }
    for (Duration pause = POLL;
        committed().offset() < response.metadataOffset();
        pause = pause.plus(POLL)) {
      if (clock.isPast(deadline)) {
        return Outcome.failed(
            ErrorCode.REQUEST_TIMED_OUT, "this broker's metadata lag behind the controller's");
      }
      clock.sleep(pause);
    }
    return Outcome.DONE;
  }

  /// A restore or a client is waiting, and the next controller is usually there within a second.
  private AlterArchiveResponse send(AlterArchiveRequest request, Deadline deadline)
      throws ControllerUnavailableException, InterruptedException {
    for (boolean isFirst = true; ; isFirst = false) {
      var response =
          (AlterArchiveResponse)
              controller.send(ApiKey.ALTER_ARCHIVE, (short) 0, request, deadline);
      if (response.errorCode() != ErrorCode.NOT_CONTROLLER.code() || clock.isPast(deadline)) {
        return response;
      }
      if (isFirst) {
        LOG.info(
            "Sending a change of the store's catalog again, because the controller has changed");
      }
      clock.sleep(RETRY);
    }
  }
}
