package io.millrace.rest;

import io.millrace.client.error.ClientException;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.Pages;
import io.millrace.http.Routes;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Serves records and queues over HTTP. `openapi.json` describes the routes.
public final class RestApi implements Pages {
  private interface Handler {
    HttpReply answer(RestCall call) throws IOException, InterruptedException;
  }

  private static final String DESCRIPTION = "openapi.json";

  private static final Routes<Handler> ROUTES =
      new Routes<Handler>()
          .add("POST /topics/{topic}", ProduceV2::produce)
          .add("POST /topics/{topic}/partitions/{partition}", ProduceV2::produce)
          .add("POST /topics/{topic}/records", ProducePlain::produce)
          .add("GET /topics/{topic}/records", Reads::page)
          .add("GET /topics/{topic}/events", Reads::events)
          .add("GET /topics/{topic}/keys/{key}", Reads::newest)
          .add("POST /queues/{group}/receive", QueueCalls::receive)
          .add("POST /queues/{group}/acknowledge", QueueCalls::acknowledge)
          .add("POST /v3/clusters/{cluster}/topics/{topic}/records", ProduceV3::produce)
          .add("GET /v3/clusters", Descriptions::clusters)
          .add("GET /brokers", Descriptions::brokers)
          .add("GET /topics", Descriptions::topics)
          .add("GET /topics/{topic}", Descriptions::topic)
          .add("GET /topics/{topic}/partitions", Descriptions::partitions)
          .add("GET /topics/{topic}/partitions/{partition}", Descriptions::partition)
          .add("GET /topics/{topic}/partitions/{partition}/offsets", Descriptions::offsets);

  private final Authenticator authenticator;
  private final UserClients clients;

  public RestApi(Authenticator authenticator, UserClients clients) {
    this.authenticator = authenticator;
    this.clients = clients;
  }

  /// Serves these routes, and `others` for all other paths.
  public Pages and(Pages others) {
    List<String> roots = List.of("topics", "queues", "v3", "brokers", "consumers", DESCRIPTION);
    return request -> (roots.contains(request.target().head()) ? this : others).answer(request);
  }

  /// The routes, as `GET /topics`.
  public static List<String> routes() {
    return ROUTES.names();
  }

  @Override
  public HttpReply answer(HttpRequest request) throws IOException, InterruptedException {
    if (request.target().head().equals(DESCRIPTION) && request.isReadOnly()) {
      try (InputStream in =
          Objects.requireNonNull(RestApi.class.getResourceAsStream(DESCRIPTION))) {
        return HttpReply.of(HttpReply.OK, HttpReply.JSON, in.readAllBytes());
      }
    } else if (request.target().head().equals("consumers")) {
      throw new HttpError(
          HttpReply.NOT_FOUND,
          "There are no consumer instances. Read with GET /topics/{topic}/records, or use POST /queues/{group}/receive.");
    }
    request.refuseCrossSite();
    Authenticator.Identity user = authenticator.identify(request);
    Routes.Match<Handler> route = ROUTES.find(request.method(), request.target().segments());
    Supplier<UserClients.Lease> leases = () -> clients.lease(user, request.sender().host());
    try (UserClients.Lease lease = leases.get()) {
      return route.handler().answer(new RestCall(request, route.variables(), lease, leases));
    } catch (ClientException | IllegalArgumentException | SchemaException e) {
      throw Failures.of(e);
    }
  }
}
