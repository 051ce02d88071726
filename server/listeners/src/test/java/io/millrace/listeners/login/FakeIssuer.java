package io.millrace.listeners.login;

import io.millrace.host.Clock;
import io.millrace.host.Http;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// An OAuth issuer for the simulator. It gives the same response to every request.
final class FakeIssuer implements Http {
  private final Clock clock;
  private final List<Request> requests = new ArrayList<>();
  private @Nullable Response response;

  FakeIssuer(Clock clock) {
    this.clock = clock;
  }

  void answerWith(int status, String body) {
    response = new Response(status, Optional.empty(), StandardCharsets.UTF_8.encode(body));
  }

  /// Lets later requests time out.
  void hang() {
    response = null;
  }

  List<Request> requests() {
    return requests;
  }

  @Override
  public Response send(Request request) throws IOException, InterruptedException {
    requests.add(request);
    if (response == null) {
      clock.sleep(request.timeout());
      throw new SocketTimeoutException("there was no response");
    }
    return response;
  }
}
