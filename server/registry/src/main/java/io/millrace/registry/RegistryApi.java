package io.millrace.registry;

import io.millrace.http.Routes;
import io.millrace.http.Target;
import io.millrace.registry.state.ParsedSchemas;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.Subject;
import java.util.List;
import java.util.function.Function;

/// Confluent's REST API for schemas. It decides a call on a state and changes nothing: the caller
/// stores the records of the [Outcome]. Errors are thrown as `HttpError`.
public final class RegistryApi {
  public static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

  private static final Routes<Function<Call, Outcome>> ROUTES =
      new Routes<Function<Call, Outcome>>()
          .add("GET /schemas/ids/{id}", Lookups::schema)
          .add("GET /schemas/ids/{id}/schema", Lookups::text)
          .add("GET /schemas/ids/{id}/subjects", Lookups::subjects)
          .add("GET /schemas/ids/{id}/versions", Lookups::versions)
          .add("GET /schemas/guids/{guid}", Lookups::schema)
          .add("GET /schemas/guids/{guid}/ids", Lookups::ids)
          .add("GET /schemas/types", Listings::types)
          .add("GET /schemas", Listings::schemas)
          .add("GET /contexts", Listings::contexts)
          .add("GET /subjects", Listings::subjects)
          .add("POST /subjects/{subject}", Registration::lookUp)
          .add("DELETE /subjects/{subject}", Deletion::subject)
          .add("GET /subjects/{subject}/metadata", Listings::withMetadata)
          .add("GET /subjects/{subject}/versions", Listings::versions)
          .add("POST /subjects/{subject}/versions", Registration::register)
          .add("GET /subjects/{subject}/versions/{version}", Listings::version)
          .add("DELETE /subjects/{subject}/versions/{version}", Deletion::version)
          .add("GET /subjects/{subject}/versions/{version}/schema", Listings::text)
          .add("GET /subjects/{subject}/versions/{version}/referencedby", Listings::referrers)
          .add("POST /compatibility/subjects/{subject}/versions", Compatibility::check)
          .add("POST /compatibility/subjects/{subject}/versions/{version}", Compatibility::check);

  static {
    for (String scope : List.of("", "/{subject}")) {
      ROUTES
          .add("GET /config" + scope, Configs::get)
          .add("PUT /config" + scope, Configs::put)
          .add("DELETE /config" + scope, Configs::delete)
          .add("GET /mode" + scope, Modes::get)
          .add("PUT /mode" + scope, Modes::put)
          .add("DELETE /mode" + scope, Modes::delete);
    }
  }

  private final ParsedSchemas parsed;

  /// A call as a client sends it.
  public record Request(String method, Target target, String body) {
    /// Whether it asks for a schema by its ID. Such a response never changes while the schema
    /// exists.
    public boolean isById() {
      List<String> path = target.segments();
      return path.size() == 3 && path.getFirst().equals("schemas");
    }
  }

  public RegistryApi(ParsedSchemas parsed) {
    this.parsed = parsed;
  }

  /// The routes, as `GET /subjects`. Each also exists under `/contexts/{context}`.
  public static List<String> routes() {
    return ROUTES.names();
  }

  public Outcome decide(Request request, RegistryState state, SubjectAccess access, long nowMs) {
    List<String> path = request.target.segments();
    String context = Subject.DEFAULT_CONTEXT;
    if (path.size() > 2 && path.getFirst().equals("contexts")) {
      context = "." + path.get(1).replaceAll("^:?\\.?|:$", "");
      path = path.subList(2, path.size());
    }
    Routes.Match<Function<Call, Outcome>> route = ROUTES.find(request.method, path);
    return route
        .handler()
        .apply(
            new Call(
                request.target,
                request.body,
                context,
                route.variables(),
                state,
                access,
                parsed,
                nowMs));
  }
}
