package io.millrace.listeners.net;

import io.millrace.host.BrokenStateError;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Notices;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.request.Usage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.LargeMessageException;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.RequestHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes each request of a connection from its bytes to its reply: finds the handler, decodes the
/// request within its share of the heap, calls the handler, and passes the reply to the
/// [ResponseQueue].
///
/// After a failure the client gets an error, or the connection is closed. Only a [BrokenStateError]
/// leaves the task, and ends the process.
///
/// Used by the connection's reading task.
final class RequestDispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);

  /// The APIs that only report state. They are handled after the connection's earlier responses, as
  /// all requests are in Kafka: clients take a later response for the newer one. An end offset from
  /// before a waiting fetch got its records would make the consumer's lag negative. Their results
  /// can also be far larger than their requests, so a connection has only one that waits.
  private static final Set<ApiKey> QUERIES = EnumSet.noneOf(ApiKey.class);

  static {
    for (ApiKey api : ApiKey.values()) {
      if (api.name().startsWith("LIST_") || api.name().startsWith("DESCRIBE_")) {
        QUERIES.add(api);
      }
    }
    QUERIES.addAll(List.of(ApiKey.METADATA, ApiKey.OFFSET_FOR_LEADER_EPOCH, ApiKey.OFFSET_FETCH));
  }

  /// A waiting reply may keep its request, a copy for the controller, and the results so far.
  private static final int COPIES_OF_REQUEST = 4;

  /// The heap that each partition of a produce request takes until the response is sent.
  private static final int BYTES_PER_APPEND = 200;

  private static final Duration ROOM_TIMEOUT = Duration.ofSeconds(10);

  private final ApiRegistry apis;
  private final Caller caller;
  private final ResponseQueue responses;
  private final Lending lending;
  private final LargeRequests largeOfClients;
  private final LargeRequests largeOfNodes;
  private final RequestFailures failures;
  private final Notices notices;
  private boolean isFirst = true;

  /// The heap that the reply to the current request may keep while it waits.
  private long keptBytes;

  /// Whether the current request is one of the [ExpandingRequests].
  private boolean isExpanding;

  /// Whether the current request has waited for room on the heap, and holds it.
  private boolean holdsRoom;

  /// A produce request was not handled, because waiting replies take too much of the heap.
  private static final class NoRoomException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoRoomException() {
      super(null, null, false, false);
    }
  }

  RequestDispatcher(
      ApiRegistry apis,
      Caller caller,
      ResponseQueue responses,
      Lending lending,
      LargeRequests largeOfClients,
      LargeRequests largeOfNodes,
      RequestFailures failures,
      Notices notices) {
    this.notices = notices;
    this.apis = apis;
    this.caller = caller;
    this.responses = responses;
    this.lending = lending;
    this.largeOfClients = largeOfClients;
    this.largeOfNodes = largeOfNodes;
    this.failures = failures;
  }

  private record Request(ApiHandler<ApiMessage> handler, ByteBuffer frame, ResponseSlot slot) {
    ApiKey api() {
      return handler.api();
    }

    /// A reply that carries only `error`.
    Reply failure(ErrorCode error) {
      Optional<ApiMessage> response = handler.failure(error, slot.version());
      return response.isPresent()
          ? new Reply.Now(response.get())
          : new Reply.Close("its request failed with " + error);
    }
  }

  /// Handles a request and queues its reply. Returns false if the connection must close.
  boolean dispatch(ByteBuffer frame) throws IOException, InterruptedException {
    short apiId = frame.getShort(0);
    short version = frame.getShort(2);
    Optional<ApiHandler<ApiMessage>> handler = apis.find(apiId);
    if (handler.isEmpty()) {
      return close("it asked for API " + apiId + ", unknown here");
    }
    ApiKey api = handler.get().api();
    if (!caller.authentication().allows(api)) {
      return close("it asked for " + api + " before authenticating");
    }
    if (version < api.lowestVersion() || version > api.highestStableVersion()) {
      Optional<ApiMessage> refusal = handler.get().unknownVersion();
      return refusal.isPresent()
          ? responses.send(ResponseSlot.of(frame, api, (short) 0), refusal.get())
          : close(
              "version %d of %s is outside %d to %d"
                  .formatted(version, api, api.lowestVersion(), api.highestStableVersion()));
    }
    Request request = new Request(handler.get(), frame, ResponseSlot.of(frame, api, version));
    // A query in memory that all connections share does not wait.
    if (QUERIES.contains(api) && lending.isInReadBuffer()) {
      responses.drain();
    }
    try {
      return dispatchBySize(request);
    } catch (NoRoomException _) {
      return dispatchWithRoom(request);
    }
  }

  /// Waits without the decoded request, which takes nearly as much heap as its reply. An error in
  /// place of the wait would reorder the records of a producer that is not idempotent.
  private boolean dispatchWithRoom(Request request) throws IOException, InterruptedException {
    Optional<Runnable> release = responses.awaitRoom(keptBytes, ROOM_TIMEOUT);
    if (release.isEmpty()) {
      return answer(request, refuseForHeap(request));
    }
    holdsRoom = true;
    try {
      return dispatchBySize(request);
    } finally {
      holdsRoom = false;
      release.get().run();
    }
  }

  private boolean dispatchBySize(Request request) throws IOException, InterruptedException {
    if (!request.handler().waitsForOtherLargeRequests()) {
      return answer(request, handle(request, Long.MAX_VALUE, true));
    }
    Reply reply;
    try {
      reply = handle(request, LargeRequests.SMALL_BYTES, true);
    } catch (LargeMessageException _) {
      lending.beforeWaiting();
      return dispatchLarge(request);
    }
    return answer(request, reply);
  }

  /// Handles a request that takes much of the heap, while no other such request is handled.
  private boolean dispatchLarge(Request request) throws IOException, InterruptedException {
    LargeRequests large = isOfNode(request) ? largeOfNodes : largeOfClients.forApi(request.api());
    Optional<LargeRequests.Turn> turn = large.begin();
    if (turn.isEmpty()) {
      LOG.info(
          "A {} request from {} waited too long for other large ones",
          request.api(),
          caller.address());
      return answer(request, request.failure(ErrorCode.REQUEST_TIMED_OUT));
    }
    try {
      Reply reply = handle(request, large.maxBytes(), false);
      large.handled(turn.get());
      boolean isNext = responses.isIdle();
      boolean goesOn = answer(request, reply);
      if (goesOn && isExpanding && isNext) {
        // Another task may still have to encode the response.
        var _ = responses.drainWithin(LargeRequests.SENDING);
      }
      return goesOn;
    } catch (LargeMessageException e) {
      LOG.info(
          "A {} request from {} is too large: {}", request.api(), caller.address(), e.getMessage());
      return answer(request, request.failure(ErrorCode.INVALID_REQUEST));
    } finally {
      large.end(turn.get());
    }
  }

  /// Replication and changes of the ISR do not wait for clients. A forged client id gains only the
  /// other turn.
  private static boolean isOfNode(Request request) {
    return (request.api() == ApiKey.FETCH || request.api() == ApiKey.ALTER_PARTITION)
        && ClientConnection.hasNodeId(request.frame());
  }

  /// @param mayWait whether a quota may delay the request
  /// @throws LargeMessageException if the request takes more than `heapLimit` bytes of the heap; it
  ///   was not handled then
  private Reply handle(Request request, long heapLimit, boolean mayWait)
      throws InterruptedException {
    ApiKey api = request.api();
    int sizeInBytes = request.frame().remaining();
    short version = request.slot().version();
    MessageReader reader =
        new MessageReader(request.frame(), MessageReader.DEFAULT_ELEMENT_LIMIT, heapLimit);
    // Some clients send their id in another encoding, such as their platform's default.
    reader.replaceInvalidText(true);
    // A malformed header closes the connection, because the response format is unknown.
    RequestHeader header = RequestHeader.read(reader, api.requestHeaderVersion(version));
    reader.replaceInvalidText(false);
    String clientId = Objects.requireNonNullElse(header.clientId(), "");
    Usage usage = apis.usages().begin(api, version, clientId, caller, isFirst);
    isFirst = false;
    RequestContext context = new RequestContext(version, clientId, caller, _ -> true, usage);
    return usage.finish(
        orFailure(
            request,
            () -> {
              ApiMessage body = api.readRequest(reader, version);
              isExpanding = ExpandingRequests.asksForMuch(body);
              if (isExpanding && heapLimit == LargeRequests.SMALL_BYTES && mayWait) {
                throw new LargeMessageException("it asks for a large response");
              }
              if (body instanceof ProduceRequest produce) {
                requireRoom(produce);
              } else {
                // Fetches have their own limits.
                keptBytes = api == ApiKey.FETCH ? 0 : COPIES_OF_REQUEST * reader.heapBytes();
                if (!responses.hasRoomFor(keptBytes)) {
                  return refuseForHeap(request);
                }
              }
              // A handler may wait too, for a disk or a lock. Large requests have their turn
              // instead.
              Runnable release =
                  responses.hold(
                      heapLimit == LargeRequests.SMALL_BYTES && !holdsRoom ? keptBytes : 0);
              try {
                Optional<Reply> refusal = usage.admit(body, sizeInBytes, mayWait);
                return refusal.isPresent()
                    ? refusal.get()
                    : request.handler().handle(body, context);
              } finally {
                release.run();
              }
            }));
  }

  private void requireRoom(ProduceRequest request) throws IOException, InterruptedException {
    keptBytes = 0;
    for (ProduceRequest.TopicProduceData topic : request.topicData()) {
      keptBytes += (long) BYTES_PER_APPEND * topic.partitionData().size();
    }
    if (responses.isLarge(keptBytes)) {
      lending.beforeWaiting(); // The replies that a shared reader holds are not counted.
      if (!holdsRoom && !responses.hasRoomAtOnce()) {
        throw new NoRoomException();
      }
    }
  }

  private Reply refuseForHeap(Request request) {
    notices.log(
        caller.address().host() + " heap",
        "Refused a large %s request from %s: waiting requests take a quarter of the heap (--heap)"
            .formatted(request.api(), caller.address()));
    return request.failure(ErrorCode.REQUEST_TIMED_OUT);
  }

  private interface Handling {
    Reply run() throws IOException, InterruptedException;
  }

  private Reply orFailure(Request request, Handling handling) throws InterruptedException {
    ApiKey api = request.api();
    short version = request.slot().version();
    try {
      return handling.run();
    } catch (LargeMessageException | NoRoomException | BrokenStateError e) {
      throw e;
    } catch (MalformedMessageException e) {
      notices.log(
          caller.address().host() + " " + api,
          "A %s request from %s is malformed: %s".formatted(api, caller.address(), e.getMessage()));
      return request.failure(ErrorCode.INVALID_REQUEST);
    } catch (IOException e) {
      LOG.error("Cannot handle a {} request from {}", api, caller.address(), e);
      return request.failure(ErrorCode.KAFKA_STORAGE_ERROR);
    } catch (RuntimeException | Error e) {
      failures.log("Cannot handle a " + api + " request, version " + version, e);
      return request.failure(ErrorCode.UNKNOWN_SERVER_ERROR);
    }
  }

  private boolean answer(Request request, Reply reply) throws IOException, InterruptedException {
    if (lending.tryHold(request.slot(), reply)) {
      return true;
    }
    try {
      return send(request.slot(), reply);
    } catch (UnsendableException e) {
      failures.log(
          "Cannot send the response to a " + request.api() + " request from " + caller.address(),
          e);
      return send(request.slot(), request.failure(ErrorCode.UNKNOWN_SERVER_ERROR));
    }
  }

  private boolean send(ResponseSlot slot, Reply reply) throws IOException, InterruptedException {
    return switch (reply) {
      case Reply.Now(ApiMessage response, boolean isLast) ->
          responses.send(slot, response) && !isLast;
      case Reply.Later(Reply.Answer answer) ->
          (lending.isAlone() && answer.awaitBriefly())
              ? responses.send(slot, answer.await())
              : responses.sendLater(slot, answer, keptBytes);
      case Reply.Silent _ -> true;
      case Reply.Close(String reason) -> close(reason);
    };
  }

  private boolean close(String reason) {
    notices.log(
        caller.address().host() + " " + reason,
        "Closed the connection from %s: %s".formatted(caller.address(), reason));
    return false;
  }
}
