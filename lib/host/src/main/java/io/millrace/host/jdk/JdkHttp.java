package io.millrace.host.jdk;

import io.millrace.host.Http;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// [Http] with the client of the JDK. Requests are rare, so each gets its own client, and no thread
/// or connection outlives it.
final class JdkHttp implements Http {
  @Override
  public Response send(Request request) throws IOException, InterruptedException {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    request
        .tls()
        .ifPresent(tls -> builder.sslContext(tls.context()).sslParameters(tls.parameters()));
    HttpClient client = builder.build();
    try {
      ByteArrayOutputStream body = new ByteArrayOutputStream();
      HttpResponse<Void> response =
          client
              .sendAsync(toJdk(request), info -> new LimitedBody(body, request.maxResponseBytes()))
              .get(request.timeout().toNanos(), TimeUnit.NANOSECONDS);
      return new Response(
          response.statusCode(),
          response.headers().firstValue("Location"),
          ByteBuffer.wrap(body.toByteArray()));
    } catch (TimeoutException e) {
      throw new SocketTimeoutException(
          "there was no response within " + request.timeout().toSeconds() + " seconds");
    } catch (ExecutionException e) {
      throw explain(Objects.requireNonNullElse(e.getCause(), e), request.uri());
    } finally {
      client.shutdownNow();
    }
  }

  private static HttpRequest toJdk(Request request) throws IOException {
    byte[] body = new byte[request.body().remaining()];
    request.body().duplicate().get(body);
    try {
      HttpRequest.Builder built =
          HttpRequest.newBuilder(request.uri())
              .method(
                  request.method(),
                  body.length == 0
                      ? HttpRequest.BodyPublishers.noBody()
                      : HttpRequest.BodyPublishers.ofByteArray(body));
      request.headers().forEach(built::header);
      return built.build();
    } catch (IllegalArgumentException e) {
      // The message may quote a header value, which may be a secret.
      throw new IOException(
          "the URL or one of the headers "
              + new TreeSet<>(request.headers().keySet())
              + " is not valid in HTTP");
    }
  }

  /// The exceptions of the JDK for a failed connection have no message.
  private static IOException explain(Throwable failure, URI uri) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof UnresolvedAddressException) {
        return new UnknownHostException("the host name " + uri.getHost() + " is unknown");
      }
    }
    if (failure instanceof ConnectException && failure.getMessage() == null) {
      return new ConnectException("Connection refused");
    }
    return failure instanceof IOException known
        ? known
        : new IOException(failure.toString(), failure);
  }

  /// Collects a response body, and fails as soon as it exceeds a limit.
  private static final class LimitedBody implements HttpResponse.BodySubscriber<Void> {
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final ByteArrayOutputStream body;
    private final int maxBytes;

    LimitedBody(ByteArrayOutputStream body, int maxBytes) {
      this.body = body;
      this.maxBytes = maxBytes;
    }

    @Override
    public CompletionStage<Void> getBody() {
      return done;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
      for (ByteBuffer buffer : buffers) {
        if (done.isDone() || buffer.remaining() > maxBytes - body.size()) {
          done.completeExceptionally(
              new IOException("the response has more than " + maxBytes + " bytes"));
          return;
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        body.writeBytes(bytes);
      }
    }

    @Override
    public void onError(Throwable failure) {
      done.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      done.complete(null);
    }
  }
}
