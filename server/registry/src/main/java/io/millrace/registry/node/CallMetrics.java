package io.millrace.registry.node;

import io.millrace.http.HttpReply;
import io.millrace.listeners.metrics.EnumCounts;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.registry.RegistryError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Counts the calls that clients make at this broker. The leader does not count a forwarded call
/// again. This class exists in every broker, so it uses none of the registry's libraries.
final class CallMetrics implements MetricSource {
  enum Kind {
    REGISTER,
    /// Finds a schema's ID by its text, as serializers do.
    LOOKUP,
    /// Finds a schema by its ID, as deserializers do.
    FETCH,
    /// Any other call that reads subjects, versions or settings.
    READ,
    COMPATIBILITY,
    CONFIGURE,
    DELETE,
    OTHER;

    static Kind of(String method, List<String> segments) {
      boolean hasContext = segments.size() > 2 && segments.getFirst().equals("contexts");
      List<String> path = hasContext ? segments.subList(2, segments.size()) : segments;
      String head = path.isEmpty() ? "" : path.getFirst();
      if (method.equals("GET") || method.equals("HEAD")) {
        return head.equals("schemas") && path.size() > 2 ? FETCH : READ;
      }
      return switch (method + " " + head) {
        case "POST subjects" ->
            path.size() == 2
                ? LOOKUP
                : path.size() == 3 && path.getLast().equals("versions") ? REGISTER : OTHER;
        case "POST compatibility" -> COMPATIBILITY;
        case "PUT config", "PUT mode", "DELETE config", "DELETE mode" -> CONFIGURE;
        case "DELETE subjects" -> DELETE;
        default -> OTHER;
      };
    }
  }

  enum Result {
    OK,
    NOT_FOUND,
    DENIED,
    REJECTED,
    FAILED;

    static Result of(int status) {
      return switch (status) {
        case HttpReply.OK -> OK;
        case HttpReply.NOT_FOUND -> NOT_FOUND;
        case HttpReply.FORBIDDEN -> DENIED;
        default -> status < HttpReply.SERVER_ERROR ? REJECTED : FAILED;
      };
    }
  }

  /// Why a schema was not registered.
  enum Reason {
    INCOMPATIBLE,
    INVALID,
    DENIED,
    /// The mode of the subject forbids it, or the registry may not write to its topic.
    NOT_PERMITTED,
    TOO_LARGE;

    /// Reads the error from the response, which is all that the leader returns of a forwarded call.
    static Reason of(HttpReply refusal) {
      String body = new String(refusal.bytes(), StandardCharsets.UTF_8);
      if (RegistryError.NOT_PERMITTED.isIn(body)) {
        return NOT_PERMITTED;
      } else if (RegistryError.TOO_LARGE.isIn(body)) {
        return TOO_LARGE;
      }
      return switch (refusal.status()) {
        case HttpReply.CONFLICT -> INCOMPATIBLE;
        case HttpReply.FORBIDDEN -> DENIED;
        default -> INVALID;
      };
    }
  }

  private final Map<Kind, EnumCounts<Result>> calls = new EnumMap<>(Kind.class);
  private final EnumCounts<Reason> rejections = new EnumCounts<>("reason", Reason.values());

  CallMetrics() {
    for (Kind kind : Kind.values()) {
      calls.put(kind, new EnumCounts<>("result", Result.values()));
    }
  }

  void note(Kind kind, HttpReply reply) {
    Result result = Result.of(reply.status());
    Objects.requireNonNull(calls.get(kind)).increment(result);
    if (kind == Kind.REGISTER && result != Result.OK && result != Result.FAILED) {
      rejections.increment(Reason.of(reply));
    }
  }

  void noteFailure(Kind kind) {
    Objects.requireNonNull(calls.get(kind)).increment(Result.FAILED);
  }

  @Override
  public void writeTo(Exposition page) throws IOException {
    page.counter("millrace_registry_calls_total", "Calls of the schema registry at this broker.");
    for (Map.Entry<Kind, EnumCounts<Result>> each : calls.entrySet()) {
      each.getValue().sample(page, Labels.of("kind", EnumCounts.text(each.getKey())));
    }
    page.counter(
        "millrace_registry_rejected_registrations_total",
        "Those of them that tried to register a schema and were refused.");
    rejections.sample(page, Labels.NONE);
  }
}
