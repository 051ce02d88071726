package io.millrace.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.cli.text.UserFiles;
import io.millrace.host.jdk.JdkHost;
import io.millrace.http.WebCall;
import io.millrace.schema.text.JsonLine;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.JaasLine;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Gets tokens for OAUTHBEARER as the settings of Kafka's clients say (KIP-768): from a file, from
/// an issuer by the grant `client_credentials`, or unsigned, for brokers in development.
final class TokenSource {
  private static final String PREFIX = "sasl.oauthbearer.";
  private static final String ENDPOINT = PREFIX + "token.endpoint.url";
  private static final String CLAIM = "unsecuredLoginStringClaim_";
  private static final String EXTENSION = "extension_";

  /// How long a token is used if its issuer does not say when it expires.
  private static final Duration ASSUMED_LIFETIME = Duration.ofSeconds(30);

  private final Map<String, String> settings;

  /// The options of the login module.
  private final Map<String, String> options;

  /// Null for unsigned tokens.
  private final @Nullable URI endpoint;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private String issued = "";

  @GuardedBy("lock")
  private long renewalNanos;

  /// @throws IllegalArgumentException with a message for the user
  TokenSource(Map<String, String> settings) {
    this.settings = settings;
    String jaas = settings.getOrDefault("sasl.jaas.config", "");
    try {
      options = jaas.isBlank() ? Map.of() : JaasLine.parse(jaas).options();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("sasl.jaas.config: " + e.getMessage(), e);
    }
    String url = settings.getOrDefault(ENDPOINT, "").strip();
    endpoint = url.isEmpty() && options.containsKey(CLAIM + "sub") ? null : endpoint(url);
    if (endpoint != null && !isFile(endpoint) && (clientId().isEmpty() || secret().isEmpty())) {
      throw new IllegalArgumentException(
          "OAUTHBEARER needs "
              + PREFIX
              + "client.credentials.client.id and .client.secret, or clientId and clientSecret in"
              + " sasl.jaas.config. Assertions are not supported");
    }
  }

  private static URI endpoint(String url) {
    if (!url.matches("file:/\\S+|https?://[^\\s/]\\S*")) {
      throw new IllegalArgumentException(
          "OAUTHBEARER needs "
              + ENDPOINT
              + ": the https URL of the issuer, or file:/PATH of a token. Classes that the file"
              + " names are not loaded");
    }
    URI uri = URI.create(url);
    if (!isFile(uri) && uri.getHost() == null) {
      throw new IllegalArgumentException(ENDPOINT + " has no valid host name");
    }
    return uri;
  }

  private static boolean isFile(URI uri) {
    return uri.getScheme().equals("file");
  }

  private String clientId() {
    return setting("client.credentials.client.id", "clientId");
  }

  private String secret() {
    return setting("client.credentials.client.secret", "clientSecret");
  }

  private String setting(String name, String option) {
    return settings.getOrDefault(PREFIX + name, options.getOrDefault(option, "")).strip();
  }

  /// Fetches the first token now, so that a wrong secret is reported at once and is not retried.
  ///
  /// @throws IllegalArgumentException with a message for the user
  Credentials credentials() {
    try {
      var _ = token();
    } catch (UncheckedIOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    // Extensions follow the token in the first message (KIP-342).
    StringBuilder extensions = new StringBuilder();
    options.forEach(
        (name, value) -> {
          if (name.startsWith(EXTENSION)) {
            extensions
                .append('\u0001')
                .append(name.substring(EXTENSION.length()))
                .append('=')
                .append(value);
          }
        });
    return Credentials.token(() -> token() + extensions);
  }

  private String token() {
    if (endpoint == null) {
      return unsigned();
    }
    try {
      // A file is read for each authentication, since another program renews it.
      return isFile(endpoint)
          ? UserFiles.decode(endpoint.getPath(), Files.readAllBytes(Path.of(endpoint))).strip()
          : issuedBy(endpoint);
    } catch (IOException e) {
      String reason = e instanceof NoSuchFileException ? "there is no such file" : e.getMessage();
      throw new UncheckedIOException(ENDPOINT + ": no token from " + endpoint + ": " + reason, e);
    }
  }

  private String issuedBy(URI issuer) throws IOException {
    lock.lock();
    try {
      if (issued.isEmpty() || System.nanoTime() - renewalNanos >= 0) {
        JsonNode answer = ask(issuer);
        long seconds = answer.path("expires_in").asLong(ASSUMED_LIFETIME.toSeconds());
        renewalNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds) / 2;
        issued = answer.path("access_token").asText(answer.path("id_token").asText(""));
      }
      if (issued.isEmpty()) {
        throw new IOException("the response has no access_token");
      }
      return issued;
    } finally {
      lock.unlock();
    }
  }

  private JsonNode ask(URI issuer) throws IOException {
    boolean isEncoded = Boolean.parseBoolean(settings.get(PREFIX + "header.urlencode"));
    String user =
        isEncoded ? encoded(clientId()) + ":" + encoded(secret()) : clientId() + ":" + secret();
    String scope = setting("scope", "scope");
    String form =
        "grant_type=client_credentials" + (scope.isEmpty() ? "" : "&scope=" + encoded(scope));
    // As in Kafka, the login module has the TLS settings for the issuer.
    String answer =
        new WebCall(JdkHost.brief((_, e) -> e.printStackTrace()), issuer, TlsSettings.of(options))
            .post(
                Map.of(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(bytes(user)),
                    "Content-Type", "application/x-www-form-urlencoded",
                    "Accept", "application/json"),
                bytes(form));
    try {
      return new ObjectMapper().readTree(answer);
    } catch (JsonProcessingException e) {
      // The parser's message would quote the answer, which may have a token.
      throw new IOException("the response is not JSON", e);
    }
  }

  private String unsigned() {
    long now = Instant.now().getEpochSecond();
    JsonLine claims =
        new JsonLine().put("iat", now).put("exp", now + Duration.ofHours(1).toSeconds());
    options.forEach(
        (name, value) -> {
          if (name.startsWith(CLAIM)) {
            claims.put(name.substring(CLAIM.length()), value);
          }
        });
    Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
    return encoder.encodeToString(bytes("{\"alg\":\"none\"}"))
        + "."
        + encoder.encodeToString(bytes(claims.toString()))
        + ".";
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
