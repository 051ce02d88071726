package io.millrace.broker.api;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets this node catch up with what the controller has committed. Tools change a setting through
/// one broker and read it from another, which learns of the change a moment later.
///
/// Without a controller the node responds from its local metadata, as Kafka always does.
public final class LatestMetadata {
  private static final Logger LOG = LoggerFactory.getLogger(LatestMetadata.class);

  private static final Duration LIMIT = Duration.ofSeconds(1);

  /// After a failure, requests skip the wait for this long: tools are needed most during an outage.
  private static final Duration REST = Duration.ofSeconds(5);

  private static final short VERSION = 0;

  /// Asks for records beyond the end, so the response has only the committed offset.
  private static final FollowMetadataRequest QUESTION =
      FollowMetadataRequest.builder().clusterId(null).offset(Long.MAX_VALUE).maxWaitMs(0).build();

  private final ControllerLink link;
  private volatile Deadline restEnd;

  public LatestMetadata(ControllerLink link) {
    this.link = link;
    this.restEnd = link.clock().deadlineIn(Duration.ZERO);
  }

  /// Returns a route that waits for the latest metadata before it handles a request.
  public <Q extends ApiMessage> Route<Q> before(Route<Q> route) {
    return route.wrap(handler -> new Waiting<>(handler, this));
  }

  private record Waiting<Q extends ApiMessage>(ApiHandler<Q> handler, LatestMetadata latest)
      implements HandlerDecorator<Q> {
    @Override
    public Reply handle(Q request, RequestContext context)
        throws IOException, InterruptedException {
      latest.await();
      return handler.handle(request, context);
    }
  }

  /// Waits, with a timeout, until this node has everything that is committed now. Returns whether
  /// it has.
  @CanIgnoreReturnValue
  public boolean await() throws InterruptedException {
    if (link.isLeading().getAsBoolean()) {
      return true;
    }
    if (!link.clock().isPast(restEnd)) {
      return false;
    }
    boolean isCurrent = catchUp(link.clock().deadlineIn(LIMIT));
    if (!isCurrent) {
      restEnd = link.clock().deadlineIn(REST);
    }
    return isCurrent;
  }

  /// The same for an operation that must not act on stale metadata, and may wait longer.
  public boolean await(Deadline deadline) throws InterruptedException {
    return link.isLeading().getAsBoolean() || catchUp(deadline);
  }

  public boolean await(Duration timeout) throws InterruptedException {
    return await(link.clock().deadlineIn(timeout));
  }

  private boolean catchUp(Deadline deadline) throws InterruptedException {
    try {
      var response =
          (FollowMetadataResponse)
              link.channel().send(ApiKey.FOLLOW_METADATA, VERSION, QUESTION, deadline);
      if (response.errorCode() != ErrorCode.NONE.code()) {
        LOG.debug(
            "The controller did not tell its committed offset: error {}", response.errorCode());
        return false;
      }
      long offset = response.committedOffset();
      return link.metadata().committed().offset() >= offset
          || link.metadata().awaitInForce(image -> image.offset() >= offset, deadline);
    } catch (ControllerUnavailableException e) {
      LOG.debug("Responding with metadata that may be stale: {}", e.getMessage());
      return false;
    }
  }
}
