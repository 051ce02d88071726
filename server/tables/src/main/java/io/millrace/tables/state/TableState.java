package io.millrace.tables.state;

import io.millrace.broker.api.ControllerLink;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.TableRecord;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.WriteTablesRequest;
import io.millrace.protocol.message.WriteTablesResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;

/// Reads tables from this broker's metadata, and changes them through the controller.
public record TableState(ControllerLink link) {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  public ClusterImage image() {
    return link.metadata().committed();
  }

  /// Makes the changes of a [ChangeTables], and waits until this broker sees the result. Returns
  /// false if a table had another version, which a repeated request may have caused itself. After
  /// an exception the outcome is unknown.
  public boolean tryWrite(TableRecord... changes) throws IOException, InterruptedException {
    var request =
        WriteTablesRequest.builder()
            .changes(
                Stream.of(changes)
                    .map(
                        each ->
                            WriteTablesRequest.TableChange.builder()
                                .frame(RecordFrame.frame(each))
                                .build())
                    .toList())
            .build();
    Deadline deadline = link.clock().deadlineIn(TIMEOUT);
    WriteTablesResponse response;
    try {
      response =
          (WriteTablesResponse)
              link.channel().send(ApiKey.WRITE_TABLES, (short) 0, request, deadline);
    } catch (ControllerUnavailableException e) {
      throw new IOException("the controller does not answer: " + e.getMessage(), e);
    }
    ErrorCode error = ErrorCode.forCode(response.errorCode());
    if (error != ErrorCode.NONE && error != ErrorCode.INVALID_UPDATE_VERSION) {
      throw new IOException(Objects.requireNonNullElse(response.errorMessage(), error.message()));
    }
    if (!link.metadata()
        .awaitInForce(image -> image.offset() >= response.metadataOffset(), deadline)) {
      throw new IOException("this broker's metadata are behind the controller's");
    }
    return error == ErrorCode.NONE;
  }
}
