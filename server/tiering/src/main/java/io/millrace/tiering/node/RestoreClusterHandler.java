package io.millrace.tiering.node;

import io.millrace.broker.api.LatestMetadata;
import io.millrace.host.StoreAddress;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.restore.Backup;
import io.millrace.tiering.restore.Restore;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Restores a backup into this cluster. An API of Millrace's own.
public final class RestoreClusterHandler implements ApiHandler<RestoreClusterRequest> {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

  private final Restore restore;
  private final LatestMetadata latest;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  public RestoreClusterHandler(Restore restore, LatestMetadata latest) {
    this.latest = latest;
    this.restore = restore;
  }

  @Override
  public ApiKey api() {
    return ApiKey.RESTORE_CLUSTER;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error, error.message()));
  }

  @Override
  public Reply handle(RestoreClusterRequest request, RequestContext context) {
    StoreAddress address;
    try {
      address = StoreAddress.parse(request.url());
    } catch (IllegalArgumentException e) {
      return new Reply.Now(failed(ErrorCode.INVALID_REQUEST, e.getMessage()));
    }
    Backup.Choice choice =
        new Backup.Choice(
            address,
            request.archiveId(),
            new TreeSet<>(request.topics()),
            Math.max(-1, request.untilMs()));
    return new Reply.Later(() -> run(choice));
  }

  private ApiMessage run(Backup.Choice choice) throws InterruptedException {
    if (isRunning.getAndSet(true)) {
      return failed(ErrorCode.INVALID_REQUEST, "this broker is restoring already");
    }
    try {
      // A topic that has just been purged through another broker would count as restored already.
      if (!latest.await(restore.host().clock().deadlineIn(CATCH_UP_TIMEOUT))) {
        return failed(
            ErrorCode.REQUEST_TIMED_OUT,
            "this broker cannot get the latest metadata from the controller. Try again later");
      }
      return restore.run(choice);
    } catch (Catalog.Refused e) {
      return failed(e.error(), e.getMessage());
    } catch (IOException e) {
      return failed(ErrorCode.KAFKA_STORAGE_ERROR, e.getMessage());
    } finally {
      isRunning.set(false);
    }
  }

  private static ApiMessage failed(ErrorCode error, @Nullable String message) {
    return RestoreClusterResponse.builder().errorCode(error.code()).errorMessage(message).build();
  }
}
