package io.millrace.interop.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/// An issuer of OAuth tokens on loopback. Every client has the secret `secret`, and is its own
/// user.
public final class TestIssuer implements AutoCloseable {
  private final RsaJsonWebKey key;
  private final HttpServer server;
  private final Map<String, HttpHandler> pages = new ConcurrentHashMap<>();

  public TestIssuer() throws IOException, JoseException {
    key = RsaJwkGenerator.generateJwk(2048);
    key.setKeyId("one");
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/keys", exchange -> respond(exchange, 200, new JsonWebKeySet(key).toJson()));
    server.createContext("/token", this::issue);
    server.createContext(
        "/",
        exchange ->
            pages
                .getOrDefault(
                    exchange.getRequestURI().getPath(), other -> respond(other, 404, "{}"))
                .handle(exchange));
    server.start();
    answer(
        "/.well-known/openid-configuration",
        200,
        Map.of(
            "issuer",
            url(),
            "jwks_uri",
            url() + "/keys",
            "authorization_endpoint",
            url() + "/sign-in",
            "token_endpoint",
            url() + "/grant",
            "userinfo_endpoint",
            url() + "/userinfo"));
  }

  /// Sets the response at a path, such as `/grant` for the codes and refresh tokens of OpenID
  /// Connect.
  void answer(String path, int status, Map<String, ?> json) {
    pages.put(path, exchange -> respond(exchange, status, JsonUtil.toJson(json)));
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /// The settings of a broker that accepts the tokens.
  public Map<String, String> brokerSettings() {
    return Map.of(
        "sasl.oauthbearer.jwks.endpoint.url",
        url() + "/keys",
        "sasl.oauthbearer.expected.issuer",
        url(),
        "sasl.oauthbearer.expected.audience",
        "millrace");
  }

  /// The lines of a client's file, without `security.protocol`.
  public String clientSettings(String id, String secret) {
    return """
    sasl.mechanism=OAUTHBEARER
    sasl.oauthbearer.token.endpoint.url=%s/token
    sasl.oauthbearer.client.credentials.client.id=%s
    sasl.oauthbearer.client.credentials.client.secret=%s
    """
        .formatted(url(), id, secret);
  }

  /// Returns a valid token with these claims.
  public String token(Map<String, ?> claims) throws IOException {
    long now = Instant.now().getEpochSecond();
    Map<String, Object> all =
        new TreeMap<>(Map.of("iss", url(), "aud", "millrace", "iat", now, "exp", now + 3600));
    all.putAll(claims);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(JsonUtil.toJson(all));
    signature.setKey(key.getPrivateKey());
    signature.setKeyIdHeaderValue(key.getKeyId());
    signature.setAlgorithmHeaderValue("RS256");
    try {
      return signature.getCompactSerialization();
    } catch (JoseException e) {
      throw new IOException(e);
    }
  }

  private void issue(HttpExchange exchange) throws IOException {
    String header = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
    String[] client =
        new String(Base64.getDecoder().decode(header.replace("Basic ", "")), UTF_8).split(":", 2);
    if (client[client.length - 1].equals("secret")) {
      respond(
          exchange,
          200,
          JsonUtil.toJson(
              Map.of(
                  "access_token",
                  token(Map.of("sub", client[0])),
                  "token_type",
                  "Bearer",
                  "expires_in",
                  3600)));
    } else {
      respond(exchange, 401, "{\"error\":\"invalid_client\"}");
    }
  }

  private static void respond(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      byte[] body = json.getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
