package io.millrace.schema;

import io.millrace.host.Http;
import io.millrace.schema.model.Json;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The addresses and credentials of a schema registry.
public final class RegistrySettings {
  public static final String VARIABLE = "MILLRACE_REGISTRY";

  private static final String PREFIX = "schema.registry.";
  private static final String URL = PREFIX + "url";
  private static final String BUILT_IN = "kafka://cluster";

  /// One node of the registry.
  ///
  /// @param url without credentials or a trailing slash, so that messages may show it
  /// @param authorization the value of the `Authorization` header
  record Node(String url, @Nullable String authorization) {
    @Override
    public String toString() {
      return url;
    }
  }

  private final List<Node> nodes;
  private final Optional<Http.Security> tls;

  private RegistrySettings(List<Node> nodes, Optional<Http.Security> tls) {
    this.nodes = nodes;
    this.tls = tls;
  }

  /// The settings for an `Http` that sends every request to the registry of a Millrace cluster.
  public static RegistrySettings builtIn() {
    return new RegistrySettings(List.of(new Node(BUILT_IN, null)), Optional.empty());
  }

  boolean isBuiltIn() {
    return nodes.getFirst().url.equals(BUILT_IN);
  }

  List<Node> nodes() {
    return nodes;
  }

  /// Empty to trust the JDK's certificate authorities.
  Optional<Http.Security> tls() {
    return tls;
  }

  /// Takes the address from the option, else from the environment, else from the file. If the file
  /// names a registry, its credentials are sent to no other.
  ///
  /// @param file the settings of `--config`, with the names that Confluent's clients give them
  /// @return nothing if no registry is named
  /// @throws IllegalArgumentException with a message for the user
  public static Optional<RegistrySettings> of(
      @Nullable String option, Map<String, String> environment, Map<String, String> file) {
    if (option != null && option.contains("@")) {
      throw new IllegalArgumentException(
          "--registry: every user of this machine can see credentials here. Put them in the file of"
              + " --config, as basic.auth.user.info=NAME:PASSWORD");
    }
    String variable = environment.getOrDefault(VARIABLE, "");
    String inFile = file.getOrDefault(URL, "");
    if (option == null && variable.isBlank() && inFile.isBlank()) {
      return Optional.empty();
    }
    List<Node> own = inFile.isBlank() ? List.of() : parse(URL, inFile);
    List<Node> named =
        option != null
            ? parse("--registry", option)
            : variable.isBlank() ? own : parse(VARIABLE, variable);
    String login = authorization(file);
    List<Node> nodes = new ArrayList<>();
    for (Node node : named) {
      Node known = own.stream().filter(each -> each.url.equals(node.url)).findFirst().orElse(null);
      String authorization = node.authorization;
      if (authorization == null && known != null) {
        authorization = known.authorization;
      }
      if (authorization == null && (own.isEmpty() || known != null)) {
        authorization = login;
      }
      nodes.add(new Node(node.url, authorization));
    }
    return Optional.of(new RegistrySettings(nodes, RegistryTls.of(file)));
  }

  private static List<Node> parse(String origin, String list) {
    List<Node> nodes = new ArrayList<>();
    for (String each : list.split(",", -1)) {
      URI uri = uri(each.strip());
      if (uri == null) {
        throw new IllegalArgumentException(
            "%s: %s is not an address such as http://localhost:8081"
                .formatted(
                    origin, list.contains("@") ? "its value" : "'" + Json.excerpt(each) + "'"));
      }
      String authority = uri.getRawAuthority();
      int at = authority.lastIndexOf('@');
      String decoded = uri.getAuthority();
      nodes.add(
          new Node(
              uri.getScheme()
                  + "://"
                  + authority.substring(at + 1)
                  + uri.getRawPath().replaceAll("/+$", ""),
              at < 0 ? null : basic(decoded.substring(0, decoded.lastIndexOf('@')))));
    }
    return nodes;
  }

  /// Null if it is no address of a registry. The exception would repeat a password.
  private static @Nullable URI uri(String text) {
    try {
      URI uri = new URI(text);
      boolean isGood =
          ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
              && uri.getRawAuthority() != null
              && uri.getRawAuthority().matches("(.*@)?(\\[.*]|[^:@]+)(:[0-9]{1,5})?")
              && !uri.getRawPath().contains("@")
              && uri.getRawQuery() == null
              && uri.getRawFragment() == null;
      return isGood ? uri : null;
    } catch (URISyntaxException e) {
      return null;
    }
  }

  private static @Nullable String authorization(Map<String, String> file) {
    String source = setting(file, "basic.auth.credentials.source");
    if (!List.of("", "URL", "USER_INFO").contains(source)) {
      throw new IllegalArgumentException(
          "basic.auth.credentials.source: '" + source + "' must be USER_INFO or URL");
    }
    String user = setting(file, "basic.auth.user.info");
    if ((source.equals("USER_INFO") || !user.isEmpty()) && !user.contains(":")) {
      throw new IllegalArgumentException("basic.auth.user.info must be NAME:PASSWORD");
    }
    if (!user.isEmpty() && !source.equals("URL")) {
      return basic(user);
    }
    String token = setting(file, "bearer.auth.token");
    if (!token.matches("[!-~]*")) {
      throw new IllegalArgumentException("bearer.auth.token must be one word of ASCII");
    }
    return token.isEmpty() ? null : "Bearer " + token;
  }

  /// Confluent's clients take these names with the prefix and without it.
  private static String setting(Map<String, String> file, String name) {
    return file.getOrDefault(PREFIX + name, file.getOrDefault(name, "")).strip();
  }

  private static String basic(String user) {
    return "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
  }
}
