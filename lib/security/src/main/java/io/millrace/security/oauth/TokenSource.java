package io.millrace.security.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.security.sasl.ClientExchange;
import io.millrace.security.sasl.FetchedCredentials;
import io.millrace.security.sasl.LoginException;
import io.millrace.security.sasl.OAuthBearerClient;
import io.millrace.security.sasl.OAuthBearerServer;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gets tokens for OAUTHBEARER as the settings of Kafka's clients say (KIP-768): from a file, from
/// an issuer by the grant `client_credentials`, or unsigned, for brokers in development.
public final class TokenSource implements FetchedCredentials {
  private static final String PREFIX = "sasl.oauthbearer.";
  private static final String ENDPOINT = PREFIX + "token.endpoint.url";
  private static final String CLAIM = "unsecuredLoginStringClaim_";
  private static final String EXTENSION = "extension_";
  private static final int MAX_FILE_BYTES = 1 << 20;

  private final Map<String, String> settings;
  private final Map<String, String> options;
  private final @Nullable Path file;
  private final @Nullable IssuedTokens issued;

  /// Checks the settings without asking any server.
  ///
  /// @param options those of the login module, with Kafka's or Strimzi's names
  /// @throws IllegalArgumentException with a message for the user
  public TokenSource(Map<String, String> settings, Map<String, String> options) {
    this.settings = settings;
    this.options = options;
    String url = setting("token.endpoint.url", "oauth.token.endpoint.uri");
    boolean isUnsigned = url.isEmpty() && options.containsKey(CLAIM + "sub");
    this.file = url.matches("file:/\\S+") ? Path.of(URI.create(url)) : null;
    this.issued =
        file != null || isUnsigned
            ? null
            : new IssuedTokens(
                endpoint(url),
                setting("scope", "scope", "oauth.scope"),
                options.getOrDefault("oauth.audience", ""));
  }

  private TokenEndpoint endpoint(String url) {
    if (!url.matches("https?://[^\\s/]\\S*") || URI.create(url).getHost() == null) {
      throw new IllegalArgumentException(
          "OAUTHBEARER needs "
              + ENDPOINT
              + ": the https URL of the issuer, or file:/PATH of a token. Classes that the settings name are not loaded");
    }
    String id = setting("client.credentials.client.id", "clientId", "oauth.client.id");
    String secret =
        setting("client.credentials.client.secret", "clientSecret", "oauth.client.secret");
    if (id.isEmpty() || secret.isEmpty()) {
      throw new IllegalArgumentException(
          "OAUTHBEARER needs "
              + PREFIX
              + "client.credentials.client.id and .client.secret, or clientId and clientSecret in sasl.jaas.config. Assertions are not supported");
    }
    String user =
        Boolean.parseBoolean(setting("header.urlencode"))
            ? URLEncoder.encode(id, UTF_8) + ":" + URLEncoder.encode(secret, UTF_8)
            : id + ":" + secret;
    return new TokenEndpoint(URI.create(url), TlsSettings.of(tlsOptions(options)), user);
  }

  /// Returns the TLS settings for an issuer, which a login module has as `ssl.*` or as Strimzi's
  /// `oauth.ssl.*`.
  public static Map<String, String> tlsOptions(Map<String, String> options) {
    Map<String, String> tls = new TreeMap<>();
    options.forEach((name, value) -> tls.put(name.replaceFirst("^oauth\\.", ""), value));
    tls.keySet().removeIf(name -> !name.startsWith("ssl."));
    return tls;
  }

  private String setting(String name, String... optionNames) {
    String option =
        Stream.of(optionNames).map(options::get).filter(Objects::nonNull).findFirst().orElse("");
    return settings.getOrDefault(PREFIX + name, option).strip();
  }

  /// Whether the token is the content of a local file.
  public boolean isFile() {
    return file != null;
  }

  @Override
  public String mechanism() {
    return OAuthBearerServer.MECHANISM;
  }

  @Override
  public void prefetch(Host host) throws IOException {
    token(host);
  }

  @Override
  public ClientExchange begin(Host host, String server, String nonce) throws IOException {
    // Extensions follow the token in the first message (KIP-342).
    StringBuilder message = new StringBuilder(token(host));
    optionsWith(EXTENSION)
        .forEach((name, value) -> message.append('\u0001').append(name).append('=').append(value));
    return new OAuthBearerClient(message.toString());
  }

  /// Returns a token that is valid now.
  @CanIgnoreReturnValue
  public String token(Host host) throws IOException {
    try {
      if (issued != null) {
        return issued.current(host);
      }
      return file == null ? unsigned(host.clock().wallMs() / 1000) : read(host.disk(), file);
    } catch (NoClassDefFoundError e) {
      throw new LoginException(
          "tokens from an issuer need com.fasterxml.jackson.core:jackson-core on the class path");
    }
  }

  /// Reads the file each time, since another program renews it.
  private static String read(Disk disk, Path path) throws IOException {
    try (Disk.File file = disk.openReadOnly(path)) {
      ByteBuffer content = ByteBuffer.allocate((int) Math.min(MAX_FILE_BYTES, file.size()));
      file.read(content, 0);
      // Tokens are ASCII. This drops line ends, a byte order mark and the zeros of UTF-16.
      return StandardCharsets.ISO_8859_1.decode(content.flip()).toString().replaceAll("[^!-~]", "");
    } catch (IOException e) {
      throw new IOException(
          ENDPOINT
              + ": no token from "
              + path
              + ": "
              + (e instanceof NoSuchFileException ? "there is no such file" : e),
          e);
    }
  }

  private String unsigned(long now) throws IOException {
    Map<String, Object> claims = optionsWith(CLAIM);
    claims.put("iat", now);
    claims.put("exp", now + Duration.ofHours(1).toSeconds());
    return part(Map.of("alg", "none")) + part(claims);
  }

  private static String part(Map<String, Object> fields) throws IOException {
    return Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(FlatJson.write(fields).getBytes(UTF_8))
        + ".";
  }

  private Map<String, Object> optionsWith(String prefix) {
    Map<String, Object> found = new TreeMap<>();
    options.forEach(
        (name, value) -> {
          if (name.startsWith(prefix)) {
            found.put(name.substring(prefix.length()), value);
          }
        });
    return found;
  }
}
