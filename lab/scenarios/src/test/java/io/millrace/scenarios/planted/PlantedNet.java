package io.millrace.scenarios.planted;

import io.millrace.broker.fixture.FramedConnection;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.RequestHeader;
import io.millrace.protocol.message.ResponseHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Sits between a node and its clients: parses requests and responses, and lets its [Messages]
/// change them.
public final class PlantedNet implements Net {
  private final Net real;
  private final Messages messages;

  /// Alters requests and responses.
  public interface Messages {
    boolean isConcerned(ApiKey api);

    /// Returns the request that the node gets instead of `request`.
    ApiMessage request(ApiKey api, ApiMessage request);

    /// Returns the response that is sent instead of `response`.
    ApiMessage response(ApiKey api, ApiMessage request, ApiMessage response);
  }

  public PlantedNet(Net real, Messages messages) {
    this.real = real;
    this.messages = messages;
  }

  @Override
  public Listener listen(Endpoint endpoint) throws IOException {
    Listener listener = real.listen(endpoint);
    return new Listener() {
      @Override
      public Endpoint endpoint() {
        return listener.endpoint();
      }

      @Override
      public Connection accept() throws IOException {
        Connection accepted = listener.accept();
        return Arrays.stream(ApiKey.values()).anyMatch(messages::isConcerned)
            ? new Tapped(accepted)
            : accepted;
      }

      @Override
      public void close() throws IOException {
        listener.close();
      }
    };
  }

  @Override
  public Connection connect(Endpoint endpoint, Deadline deadline) throws IOException {
    return real.connect(endpoint, deadline);
  }

  /// A forwarded request that has no response yet, or may get further ones.
  private record Asked(ApiKey api, short version, ApiMessage request, boolean isStream) {}

  private final class Tapped extends FramedConnection {
    private final Map<Integer, Asked> asked = new HashMap<>();

    Tapped(Connection connection) {
      super(connection);
    }

    @Override
    public ByteBuffer incoming(ByteBuffer frame) {
      ApiKey api = ApiKey.forId(frame.getShort(4)).orElse(null);
      short version = frame.getShort(6);
      if (api == null || !messages.isConcerned(api) || !api.isKnown(version)) {
        return frame;
      }
      MessageReader reader = reader(frame);
      RequestHeader header = RequestHeader.read(reader, api.requestHeaderVersion(version));
      ApiMessage request = api.readRequest(reader, version);
      ApiMessage changed = messages.request(api, request);
      boolean isStream = changed instanceof FetchRequest fetch && fetch.stream() > 0;
      asked.put(header.correlationId(), new Asked(api, version, request, isStream));
      if (changed.equals(request)) {
        return frame;
      }
      return frame(header, api.requestHeaderVersion(version), changed, version);
    }

    @Override
    public ByteBuffer outgoing(ByteBuffer frame) {
      Asked question = asked.remove(frame.getInt(4));
      if (question == null) {
        return frame;
      }
      if (question.isStream) {
        asked.put(frame.getInt(4), question);
      }
      ApiKey api = question.api;
      MessageReader reader = reader(frame);
      ResponseHeader header =
          ResponseHeader.read(reader, api.responseHeaderVersion(question.version));
      ApiMessage response = api.readResponse(reader, question.version);
      ApiMessage changed = messages.response(api, question.request, response);
      if (changed.equals(response)) {
        return frame;
      }
      return frame(header, api.responseHeaderVersion(question.version), changed, question.version);
    }
  }
}
