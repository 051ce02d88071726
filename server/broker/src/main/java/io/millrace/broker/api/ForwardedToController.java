package io.millrace.broker.api;

import io.millrace.cluster.peer.ControllerResponses;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// Routes a client's request to the controller: to the handler `here` if this node is the active
/// controller, otherwise by forwarding the request and relaying the response.
///
/// If the controller changes meanwhile, the request is resent until it times out. The client then
/// gets NOT_CONTROLLER from `here`, and retries.
public final class ForwardedToController<Q extends ApiMessage> implements ApiHandler<Q> {
  /// The minimum timeout. Clients may ask for less than it takes to find a new controller.
  private static final int SHORTEST_TIMEOUT_MS = 1_000;

  private static final Duration PAUSE = Duration.ofMillis(50);

  /// How long a response may wait for the change to take effect on this node, which may be busy
  /// after another node has died.
  private static final Duration VISIBLE_LIMIT = Duration.ofMillis(300);

  private final ApiHandler<Q> here;
  private final ControllerLink link;
  private final ToIntFunction<Q> timeoutMs;
  private final Visibility<Q> visibility;
  private final LatestMetadata latest;

  /// Tests whether an image reflects the change that a response reports. A client that has created
  /// a topic will ask this broker for it next.
  @FunctionalInterface
  public interface Visibility<Q> {
    boolean isShown(ClusterImage image, Q request, ApiMessage response);

    /// Whether the image alone cannot show the change, so that the controller must be asked for its
    /// committed offset.
    default boolean needsLatest() {
      return false;
    }

    /// Returns the response to a forwarded request. It may have been sent twice, and then the
    /// second attempt fails because the first has made the change.
    ///
    /// @param before the metadata when the request arrived
    default ApiMessage afterForwarding(ClusterImage before, ApiMessage response) {
      return response;
    }

    /// For changes that only the latest metadata is sure to show.
    static <Q> Visibility<Q> inLatest() {
      return new Visibility<>() {
        @Override
        public boolean isShown(ClusterImage image, Q request, ApiMessage response) {
          return true;
        }

        @Override
        public boolean needsLatest() {
          return true;
        }
      };
    }
  }

  ForwardedToController(
      ApiHandler<Q> here,
      ControllerLink link,
      ToIntFunction<Q> timeoutMs,
      Visibility<Q> visibility) {
    this.here = here;
    this.link = link;
    this.timeoutMs = timeoutMs;
    this.visibility = visibility;
    this.latest = new LatestMetadata(link);
  }

  @Override
  public ApiKey api() {
    return here.api();
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return here.failure(error, version);
  }

  @Override
  public Reply handle(Q request, RequestContext context) throws IOException, InterruptedException {
    Forwarding forwarding = new Forwarding(copy(request, context.version()), context);
    if (!link.isLeading().getAsBoolean()) {
      return new Reply.Later(forwarding);
    }
    return switch (here.handle(request, context)) {
      case Reply.Now now ->
          ControllerResponses.isNotController(now.response()) ? new Reply.Later(forwarding) : now;
      case Reply.Later(Reply.Answer answer) -> new Reply.Later(new Decided(answer, forwarding));
      case Reply.Silent silent -> silent;
      case Reply.Close close -> close;
    };
  }

  /// Copies the request, including its buffers.
  @SuppressWarnings("unchecked") // the requests of one API are of one class
  private Q copy(Q request, short version) {
    MessageWriter writer = new MessageWriter();
    request.write(writer, version);
    return (Q) api().readRequest(new MessageReader(writer.toByteBuffer()), version);
  }

  /// Waits until the committed image is in effect on this node.
  private void awaitInForce() throws InterruptedException {
    long offset = link.metadata().committed().offset();
    awaitImage(image -> image.offset() >= offset);
  }

  /// Waits with a timeout. A client that gets its response too early retries, as it would with any
  /// other broker.
  private void awaitImage(Predicate<ClusterImage> wanted) throws InterruptedException {
    link.metadata().awaitInForce(wanted, link.clock().deadlineIn(VISIBLE_LIMIT));
  }

  /// A request that was decided here and is being committed. If this node loses leadership first,
  /// the next controller responds.
  private final class Decided implements Reply.Answer {
    private final Reply.Answer answer;
    private final Forwarding otherwise;

    Decided(Reply.Answer answer, Forwarding otherwise) {
      this.answer = answer;
      this.otherwise = otherwise;
    }

    @Override
    public ApiMessage await() throws IOException, InterruptedException {
      ApiMessage response = answer.await();
      if (ControllerResponses.isNotController(response)) {
        return otherwise.await();
      }
      awaitInForce();
      return response;
    }

    @Override
    public void abandon() {
      otherwise.abandon();
      answer.abandon();
    }
  }

  /// A request that is forwarded to the controller.
  private final class Forwarding implements Reply.Answer {
    private final Q request;
    private final RequestContext context;
    private final Deadline deadline;
    private final ClusterImage before = link.metadata().committed();
    private volatile boolean isAbandoned;

    Forwarding(Q request, RequestContext context) {
      this.request = request;
      this.context = context;
      this.deadline =
          link.clock()
              .deadlineIn(
                  Duration.ofMillis(Math.max(timeoutMs.applyAsInt(request), SHORTEST_TIMEOUT_MS)));
    }

    @Override
    public ApiMessage await() throws IOException, InterruptedException {
      while (!isAbandoned && !link.clock().isPast(deadline)) {
        boolean isLeading = link.isLeading().getAsBoolean();
        Optional<ApiMessage> response = isLeading ? Optional.of(answerHere()) : send();
        if (response.isPresent() && !ControllerResponses.isNotController(response.get())) {
          ApiMessage result = visibility.afterForwarding(before, response.get());
          if (isLeading) {
            awaitInForce();
          } else if (visibility.needsLatest()) {
            latest.await();
            awaitInForce();
          } else {
            awaitImage(image -> visibility.isShown(image, request, result));
          }
          return result;
        }
        link.clock().sleep(PAUSE);
      }
      return answerHere();
    }

    private Optional<ApiMessage> send() throws InterruptedException {
      try {
        return Optional.of(link.channel().send(api(), context.version(), request, deadline));
      } catch (ControllerUnavailableException _) {
        return Optional.empty();
      }
    }

    private ApiMessage answerHere() throws IOException, InterruptedException {
      return switch (here.handle(request, context)) {
        case Reply.Now now -> now.response();
        case Reply.Later later -> later.answer().await();
        case Reply.Silent _, Reply.Close _ ->
            throw new IOException(api() + " has no response for a forwarded request");
      };
    }

    @Override
    public void abandon() {
      isAbandoned = true;
    }
  }
}
