package io.millrace.broker.web;

import io.millrace.host.Net;
import io.millrace.simulator.SimulatedHost;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A web server in the simulator. It answers all requests alike, or not at all.
public final class FakeWebServer {
  private final List<String> requests = new ArrayList<>();
  private String answer = "";

  public FakeWebServer(SimulatedHost host) throws IOException {
    Net.Listener listener = host.net().listen(new Net.Endpoint("site", 8080));
    host.tasks()
        .start(
            "web server",
            () -> {
              while (true) {
                Net.Connection client = listener.accept();
                host.tasks().start("answer", () -> answer(client));
              }
            });
  }

  /// Sets the answer to later requests.
  ///
  /// @param text each character stands for a byte; none if the server is not to answer
  public void answerWith(String text) {
    answer = text;
  }

  /// The requests that were answered, or not.
  public List<String> requests() {
    return requests;
  }

  private void answer(Net.Connection client) throws IOException {
    ByteBuffer request = ByteBuffer.allocate(10_000);
    while (!text(request).endsWith("\r\n\r\n")) {
      if (client.read(request) < 0) {
        return;
      }
    }
    requests.add(text(request));
    if (!answer.isEmpty()) {
      client.write(ByteBuffer.wrap(answer.getBytes(StandardCharsets.ISO_8859_1)));
      client.close();
    }
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.ISO_8859_1.decode(bytes.duplicate().flip()).toString();
  }
}
