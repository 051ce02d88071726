package io.millrace.listeners.request;

import io.millrace.protocol.ApiMessage;
import java.io.IOException;
import java.util.function.UnaryOperator;

/// The outcome of a request. The replies of a connection leave in the order of its requests.
public sealed interface Reply {
  /// The response is complete.
  ///
  /// @param isLast whether the connection is closed after it
  record Now(ApiMessage response, boolean isLast) implements Reply {
    public Now(ApiMessage response) {
      this(response, false);
    }
  }

  /// The response has to be waited for.
  record Later(Answer answer) implements Reply {}

  /// The client expects no response (`acks=0`).
  record Silent() implements Reply {}

  /// The connection is closed. The client expects no response, but has to learn of the failure.
  record Close(String reason) implements Reply {}

  /// Whether no later request of the connection is handled.
  default boolean endsConnection() {
    return this instanceof Close || (this instanceof Now now && now.isLast());
  }

  /// Releases a reply that will not be sent.
  default void abandon() {
    switch (this) {
      case Now now -> now.response().close();
      case Later later -> later.answer().abandon();
      case Silent _, Close _ -> {}
    }
  }

  /// Returns this reply with its response transformed.
  default Reply map(UnaryOperator<ApiMessage> change) {
    return switch (this) {
      case Now now -> new Now(change.apply(now.response()), now.isLast());
      case Later(Answer answer) -> new Later(new Changed(answer, change));
      case Silent _, Close _ -> this;
    };
  }

  /// A pending response that is transformed before it is sent.
  record Changed(Answer answer, UnaryOperator<ApiMessage> change) implements Answer {
    @Override
    public ApiMessage await() throws IOException, InterruptedException {
      return change.apply(answer.await());
    }

    @Override
    public boolean awaitBriefly() throws InterruptedException {
      return answer.awaitBriefly();
    }

    @Override
    public boolean isReady() {
      return answer.isReady();
    }

    @Override
    public boolean isReadyOrNotifies(Runnable listener) {
      return answer.isReadyOrNotifies(listener);
    }

    @Override
    public boolean needsTask() {
      return answer.needsTask();
    }

    @Override
    public long heapBytes() {
      return answer.heapBytes();
    }

    @Override
    public boolean hasMore() {
      return answer.hasMore();
    }

    @Override
    public void abandon() {
      answer.abandon();
    }
  }

  /// A pending response.
  interface Answer {
    /// Waits for the response, on the task that writes the responses of the connection. The caller
    /// closes it.
    ApiMessage await() throws IOException, InterruptedException;

    /// Waits if the response is about to come. Returns whether [#await] will return at once. Called
    /// by a reading task that has no other request, and then sends the response itself.
    default boolean awaitBriefly() throws InterruptedException {
      return false;
    }

    /// Whether [#await] will return at once, so that the response can share a write with the one
    /// before it.
    default boolean isReady() {
      return false;
    }

    /// Like [#isReady]. If not, `listener` is called when it is worth asking again, unless
    /// [#needsTask] comes first. It must return quickly.
    default boolean isReadyOrNotifies(Runnable listener) {
      return isReady();
    }

    /// Whether only a call of [#await] brings the response now, for example after a timeout.
    default boolean needsTask() {
      return true;
    }

    /// An estimate of the heap that the reply takes while it waits.
    default long heapBytes() {
      return 800;
    }

    /// Whether [#await] has a further response to the same request. Such a stream lasts until the
    /// connection has another reply to send, and is then abandoned.
    default boolean hasMore() {
      return false;
    }

    /// The connection is gone. A call of [#await], running or still to come, should return soon
    /// with any response.
    default void abandon() {}
  }
}
