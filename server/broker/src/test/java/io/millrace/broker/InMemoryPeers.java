package io.millrace.broker;

import io.millrace.broker.peer.PeerConnections;
import io.millrace.host.Deadline;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.ApiKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/// Other brokers, as functions from request to response. Both go through the wire format.
public final class InMemoryPeers implements PeerConnections {
  private final Map<Integer, Function<ApiMessage, ApiMessage>> brokers = new ConcurrentHashMap<>();
  private final List<ApiMessage> requests = new CopyOnWriteArrayList<>();

  /// A broker that was not added here is unreachable.
  public void put(int broker, Function<ApiMessage, ApiMessage> answers) {
    brokers.put(broker, answers);
  }

  public List<ApiMessage> requests() {
    return requests;
  }

  @Override
  public ApiMessage send(
      int brokerId, ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    Function<ApiMessage, ApiMessage> broker = brokers.get(brokerId);
    if (broker == null) {
      throw new IOException("broker " + brokerId + " refuses the connection");
    }
    ApiMessage received = api.readRequest(reader(request, version), version);
    requests.add(received);
    return api.readResponse(reader(broker.apply(received), version), version);
  }

  private static MessageReader reader(ApiMessage message, short version) {
    MessageWriter writer = new MessageWriter();
    message.write(writer, version);
    return new MessageReader(writer.toByteBuffer());
  }
}
