package io.millrace.http;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the handler of a request by its method and path.
public final class Routes<H> {
  private record Route<H>(String method, List<String> pattern, H handler) {}

  /// A handler, with the segments that matched the variables of its path.
  public record Match<H>(H handler, Map<String, String> variables) {
    public String get(String variable) {
      return Objects.requireNonNull(variables.get(variable), variable);
    }
  }

  private final List<Route<H>> routes = new ArrayList<>();

  /// Adds a route such as `GET /topics/{topic}`, and returns these routes.
  @CanIgnoreReturnValue
  public Routes<H> add(String route, H handler) {
    String[] parts = route.split(" /", 2);
    routes.add(new Route<>(parts[0], List.of(parts[1].split("/", -1)), handler));
    return this;
  }

  /// All routes, as they were added.
  public List<String> names() {
    return routes.stream()
        .map(each -> each.method + " /" + String.join("/", each.pattern))
        .toList();
  }

  /// Returns the first route that matches. HEAD matches GET. Throws [HttpError] if none does.
  public Match<H> find(String method, List<String> segments) {
    Set<String> allowed = new TreeSet<>();
    for (Route<H> route : routes) {
      Map<String, String> variables = variables(route.pattern, segments);
      if (variables != null && route.method.equals(method.equals("HEAD") ? "GET" : method)) {
        return new Match<>(route.handler, variables);
      } else if (variables != null) {
        allowed.add(route.method);
      }
    }
    String path = "/" + String.join("/", segments);
    throw allowed.isEmpty()
        ? new HttpError(
            HttpReply.NOT_FOUND, "There is no route " + path + ". /openapi.json lists the routes.")
        : new HttpError(
                HttpReply.METHOD_NOT_ALLOWED,
                path + " takes " + String.join(" or ", allowed) + ", not " + method + ".")
            .with("Allow", String.join(", ", allowed));
  }

  private static @Nullable Map<String, String> variables(
      List<String> pattern, List<String> segments) {
    if (pattern.size() != segments.size()) {
      return null;
    }
    Map<String, String> variables = new HashMap<>();
    for (int i = 0; i < pattern.size(); i++) {
      String part = pattern.get(i);
      if (part.startsWith("{")) {
        variables.put(part.substring(1, part.length() - 1), segments.get(i));
      } else if (!part.equals(segments.get(i))) {
        return null;
      }
    }
    return variables;
  }
}
