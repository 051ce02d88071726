package io.millrace.undelete;

import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Clock;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.message.AlterTrashRequest;
import io.millrace.protocol.message.AlterTrashResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.Objects;

/// Sends changes of the trash to the controller. Each can be repeated without harm.
public record TrashChannel(ControllerChannel controller, Clock clock) {
  public static final byte UNDELETE = 0;
  public static final byte EVICT = 1;
  public static final byte EXPIRE = 2;
  public static final byte END_TRANSACTION = 3;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Returns once the change is committed, or has failed.
  public Outcome send(AlterTrashRequest.Builder request) throws InterruptedException {
    try {
      AlterTrashResponse response =
          (AlterTrashResponse)
              controller.send(
                  ApiKey.ALTER_TRASH, (short) 0, request.build(), clock.deadlineIn(TIMEOUT));
      return new Outcome(
          ErrorCode.forCode(response.errorCode()),
          Objects.requireNonNullElse(response.errorMessage(), ""));
    } catch (ControllerUnavailableException e) {
      return Outcome.failed(ErrorCode.REQUEST_TIMED_OUT, String.valueOf(e.getMessage()));
    }
  }
}
