package io.millrace.broker;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.RequestHeader;
import io.millrace.protocol.message.ResponseHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A client's network, with taps that see each request and its response.
///
/// A client hides a wrong response when it retries; a tap checks the response before that. A tap
/// can also change a message or drop a request.
public final class ClientWire implements Net {
  private final Host host;
  private final List<Tap> taps;

  /// Sees each request before the network does. Must not block.
  public interface Tap {
    void sending(Exchange exchange);
  }

  /// A request, and the listeners for its response.
  public static final class Exchange {
    private final Endpoint node;
    private final ApiKey api;
    private final short version;
    private final List<Consumer<ApiMessage>> listeners = new ArrayList<>();
    private ApiMessage request;
    private @Nullable ApiMessage changedAnswer;
    private boolean isLost;

    private Exchange(Endpoint node, ApiKey api, short version, ApiMessage request) {
      this.node = node;
      this.api = api;
      this.version = version;
      this.request = request;
    }

    Endpoint node() {
      return node;
    }

    ApiKey api() {
      return api;
    }

    short version() {
      return version;
    }

    public ApiMessage request() {
      return request;
    }

    void changeRequest(ApiMessage changed) {
      request = changed;
    }

    /// Breaks the connection instead of sending the request.
    void lose() {
      isLost = true;
    }

    /// The listener runs when the client reads the response, which may be never.
    <T extends ApiMessage> void onAnswer(Class<T> type, Consumer<T> listener) {
      listeners.add(answer -> listener.accept(type.cast(answer)));
    }

    <T extends ApiMessage> void changeAnswer(Class<T> type, UnaryOperator<T> change) {
      onAnswer(
          type,
          answer ->
              changedAnswer =
                  change.apply(changedAnswer == null ? answer : type.cast(changedAnswer)));
    }
  }

  /// @param taps in the order in which they see a request
  ClientWire(Host host, List<Tap> taps) {
    this.host = host;
    this.taps = List.copyOf(taps);
  }

  /// Runs a check inside the client. The client may catch a failure, so a new task throws it.
  public static void judge(Host host, Runnable check) {
    try {
      check.run();
    } catch (AssertionError | RuntimeException e) {
      host.tasks()
          .start(
              "check",
              () -> {
                throw e;
              });
    }
  }

  @Override
  public Listener listen(Endpoint endpoint) throws IOException {
    return host.net().listen(endpoint);
  }

  @Override
  public Connection connect(Endpoint endpoint, Deadline deadline) throws IOException {
    return new Tapped(endpoint, host.net().connect(endpoint, deadline));
  }

  private final class Tapped extends FramedConnection {
    private final Endpoint node;
    private final Map<Integer, Exchange> unanswered = new TreeMap<>();

    Tapped(Endpoint node, Connection connection) {
      super(connection);
      this.node = node;
    }

    @Override
    @Nullable ByteBuffer outgoing(ByteBuffer frame) {
      ApiKey api = ApiKey.forId(frame.getShort(4)).orElseThrow();
      short version = frame.getShort(6);
      MessageReader reader = reader(frame);
      RequestHeader header = RequestHeader.read(reader, api.requestHeaderVersion(version));
      ApiMessage request = api.readRequest(reader, version);
      Exchange exchange = new Exchange(node, api, version, request);
      judge(host, () -> taps.forEach(tap -> tap.sending(exchange)));
      if (exchange.isLost) {
        return null;
      }
      unanswered.put(header.correlationId(), exchange);
      return exchange.request.equals(request)
          ? frame
          : frame(header, api.requestHeaderVersion(version), exchange.request, version);
    }

    @Override
    ByteBuffer incoming(ByteBuffer frame) {
      Exchange exchange = unanswered.remove(frame.getInt(4));
      if (exchange == null || exchange.listeners.isEmpty()) {
        return frame;
      }
      short headerVersion = exchange.api.responseHeaderVersion(exchange.version);
      MessageReader reader = reader(frame);
      ResponseHeader header = ResponseHeader.read(reader, headerVersion);
      ApiMessage answer = exchange.api.readResponse(reader, exchange.version);
      judge(host, () -> exchange.listeners.forEach(listener -> listener.accept(answer)));
      ApiMessage changed = exchange.changedAnswer;
      return changed == null ? frame : frame(header, headerVersion, changed, exchange.version);
    }
  }
}
