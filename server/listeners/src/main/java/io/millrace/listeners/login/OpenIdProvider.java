package io.millrace.listeners.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.KeySource;
import io.millrace.config.OAuthSettings;
import io.millrace.config.identity.SignOnSettings;
import io.millrace.host.Host;
import io.millrace.http.SingleSignOn;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.security.oauth.TokenEndpoint;
import io.millrace.security.sasl.LoginException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jose4j.jwt.JwtClaims;
import org.jspecify.annotations.Nullable;

/// The console's side of OpenID Connect: discovery, the code flow with PKCE, and refreshes. Methods
/// throw [LoginException] for a refusal, and a plain `IOException` if the provider does not answer.
public final class OpenIdProvider {
  private static final int SKEW_SECONDS = 60;

  /// What the provider has said about a person.
  ///
  /// @param subject the claim `sub`
  /// @param refreshToken empty if the provider cannot be asked again
  public record Grant(TokenUser user, String subject, String refreshToken) {
    /// Omits the token.
    @Override
    public String toString() {
      return user.toString();
    }
  }

  private record Discovered(
      URI authorization,
      TokenEndpoint tokens,
      Map<String, String> clientFields,
      OAuthVerifier verifier) {}

  private final Host host;
  private final SignOnSettings settings;
  private final ExternalNames names;
  private volatile @Nullable Discovered discovered;

  /// Asks nothing yet, so that a node starts while its provider is away.
  public OpenIdProvider(Host host, SignOnSettings settings, IdentitySources sources)
      throws IOException {
    this.host = host;
    this.settings = settings;
    this.names = sources.names;
    configuration().checkStores();
  }

  public SignOnSettings settings() {
    return settings;
  }

  /// The address of the provider's sign-in page.
  public String authorizationUrl(String state, String nonce, String challenge) throws IOException {
    URI uri = discover().authorization;
    return uri
        + (uri.getRawQuery() == null ? "?" : "&")
        + TokenEndpoint.encode(
            Map.of(
                "response_type",
                "code",
                "client_id",
                settings.client().id(),
                "redirect_uri",
                redirect(),
                "scope",
                settings.client().scope(),
                "state",
                state,
                "nonce",
                nonce,
                "code_challenge",
                challenge,
                "code_challenge_method",
                "S256"));
  }

  public Grant redeem(String code, String verifier, String nonce) throws IOException {
    Map<String, String> response =
        request(
            Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "code_verifier",
                verifier,
                "redirect_uri",
                redirect()));
    JwtClaims claims = idToken(response);
    if (!nonce.equals(claims.getClaimValue("nonce"))) {
      throw new LoginException("the ID token has the nonce of another sign-in");
    }
    return grant(claims, response, "");
  }

  /// Asks about a person again. Without a new ID token, the groups are unknown, and the old one's
  /// expiry holds.
  public Grant refresh(Grant before) throws IOException {
    Map<String, String> response =
        request(Map.of("grant_type", "refresh_token", "refresh_token", before.refreshToken));
    if (!response.containsKey("id_token")) {
      return new Grant(before.user, before.subject, "");
    }
    Grant after = grant(idToken(response), response, before.refreshToken);
    if (!after.subject.equals(before.subject)
        || !after.user.principal().name().equals(before.user.principal().name())) {
      throw new LoginException("the provider now names another user");
    }
    // Some providers leave the claim out of refreshed tokens, which would lift the groups' denies.
    if (after.user.principal().groups().isEmpty() && !before.user.principal().groups().isEmpty()) {
      throw new LoginException("the provider no longer sends any groups");
    }
    return after;
  }

  private String redirect() {
    return settings.console() + "api/" + SingleSignOn.CALLBACK;
  }

  private Map<String, String> request(Map<String, String> grant) throws IOException {
    Discovered provider = discover();
    Map<String, String> form = new TreeMap<>(grant);
    form.putAll(provider.clientFields);
    return provider.tokens.request(host, form);
  }

  private JwtClaims idToken(Map<String, String> response) throws IOException {
    String token = response.getOrDefault("id_token", "");
    if (token.isEmpty()) {
      throw new LoginException("the provider has sent no ID token");
    }
    JwtClaims claims = discover().verifier.claims(token);
    if (!claims.hasClaim("sub")
        || (claims.hasClaim("azp")
            && !settings.client().id().equals(claims.getClaimValue("azp")))) {
      throw new LoginException("the ID token has no subject, or is for another client (azp)");
    }
    return claims;
  }

  private Grant grant(JwtClaims claims, Map<String, String> response, String lastRefreshToken)
      throws IOException {
    TokenUser user =
        discover().verifier.user(claims, response.getOrDefault("access_token", ""), false);
    Set<String> groups = user.principal().groups();
    if (!settings.allowedGroups().isEmpty()
        && Collections.disjoint(groups, settings.allowedGroups())) {
      throw new LoginException(
          "%s is in no group of %s. The provider has sent %s"
              .formatted(
                  user.principal(),
                  BrokerKeys.CONSOLE_SSO_ALLOWED_GROUPS,
                  groups.isEmpty()
                      ? "no groups, only the claims " + new TreeSet<>(claims.getClaimNames())
                      : "the groups " + groups));
    }
    return new Grant(
        user,
        claims.getClaimValueAsString("sub"),
        response.getOrDefault("refresh_token", lastRefreshToken));
  }

  private WebFile configuration() {
    return new WebFile(
        host,
        URI.create(settings.issuer().replaceFirst("/*$", "/.well-known/openid-configuration")),
        settings.tls());
  }

  private Discovered discover() throws IOException {
    Discovered known = discovered;
    if (known == null) {
      try {
        known = parse(ClaimReader.parse(configuration().read(), "it"));
      } catch (IOException e) {
        throw new IOException(
            "the provider's configuration at %s cannot be used: %s"
                .formatted(configuration(), e.getMessage()),
            e);
      }
      discovered = known;
    }
    return known;
  }

  private Discovered parse(Map<String, Object> document) throws IOException {
    if (!settings.issuer().equals(document.get("issuer"))) {
      throw new IOException(
          "its issuer is '%s', but %s is '%s'"
              .formatted(document.get("issuer"), BrokerKeys.CONSOLE_SSO_ISSUER, settings.issuer()));
    }
    SignOnSettings.Registration client = settings.client();
    boolean isInForm =
        client.secret().isEmpty()
            || (document.get("token_endpoint_auth_methods_supported") instanceof List<?> methods
                && !methods.contains("client_secret_basic"));
    String user =
        isInForm
            ? ""
            : URLEncoder.encode(client.id(), UTF_8)
                + ":"
                + URLEncoder.encode(client.secret(), UTF_8);
    Optional<URI> userinfo =
        document.containsKey("userinfo_endpoint")
            ? Optional.of(url(document, "userinfo_endpoint"))
            : Optional.empty();
    // ID tokens come straight from the provider, so no task has to notice a withdrawn key.
    KeySource keys =
        new KeySource(
            url(document, "jwks_uri"),
            settings.tls(),
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            Optional.empty());
    var tokens =
        new OAuthSettings(
            keys,
            Optional.of(settings.issuer()),
            List.of(client.id()),
            settings.claims().withUserinfo(userinfo),
            SKEW_SECONDS,
            false,
            Optional.empty());
    return new Discovered(
        url(document, "authorization_endpoint"),
        new TokenEndpoint(url(document, "token_endpoint"), settings.tls(), user),
        isInForm ? Map.of("client_id", client.id(), "client_secret", client.secret()) : Map.of(),
        new OAuthVerifier(host, tokens, names));
  }

  private static URI url(Map<String, Object> document, String name) throws IOException {
    return SignOnSettings.secure(String.valueOf(document.get(name)))
        .orElseThrow(
            () ->
                new IOException(
                    "its %s is '%s', and not an https URL".formatted(name, document.get(name))));
  }
}
