package io.millrace.listeners.login;

import io.millrace.config.identity.ClaimMapping;
import io.millrace.config.identity.ClaimPath;
import io.millrace.host.Host;
import io.millrace.host.Http;
import io.millrace.http.HttpReply;
import io.millrace.http.WebCall;
import io.millrace.metadata.identity.Memberships;
import io.millrace.security.sasl.LoginException;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/// Turns the verified claims of a token into a user with groups. It refuses groups that may be
/// incomplete, because a deny would be lost.
///
/// @param tls for the provider's `userinfo`
record ClaimReader(Host host, ClaimMapping mapping, TlsSettings tls, ExternalNames names) {
  /// Throws a plain `IOException` if `userinfo` is needed and does not answer.
  ///
  /// @param isAtListener false over HTTP
  Principal read(Map<String, Object> claims, String accessToken, boolean isAtListener)
      throws IOException {
    for (ClaimMapping.UserClaim claim : mapping.users()) {
      if (claim.path().find(claims) instanceof String name && !name.isBlank()) {
        boolean isAsInKafka = isAtListener && mapping.groups().isEmpty();
        if (!isAsInKafka
            && claim.path().beginsIn(Set.of("email"))
            && !"true".equals(String.valueOf(claims.get("email_verified")))) {
          throw new LoginException(
              "the provider has not verified the address " + name + " (email_verified)");
        }
        // Kafka trims a name, by which two users of the provider can become one.
        if (!isAsInKafka && !name.equals(name.trim())) {
          throw new LoginException("the name '" + name + "' begins or ends with a space");
        }
        String user = names.ofToken(name.trim(), claim.prefix(), isAsInKafka);
        return Principal.user(
            user,
            mapping.groups().isEmpty()
                ? List.of()
                : groups(user, mapping.groups().get(), claims, accessToken));
      }
    }
    throw new LoginException("a token without the claim " + mapping.users().getFirst().path());
  }

  private List<String> groups(
      String user, ClaimPath path, Map<String, Object> claims, String accessToken)
      throws IOException {
    Object value = find(user, path, claims);
    if (value == null && mapping.userinfo().isPresent()) {
      value = find(user, path, userinfo(mapping.userinfo().get(), accessToken, claims.get("sub")));
    }
    List<?> items =
        switch (value) {
          case null -> List.of();
          case String text ->
              Stream.of(text.split(Pattern.quote(mapping.delimiter()), -1))
                  .map(String::strip)
                  .toList();
          case List<?> list -> list;
          default -> List.of(value);
        };
    if (items.size() > Memberships.MAX_GROUPS
        || !items.stream()
            .allMatch(
                each ->
                    each instanceof String name && name.length() <= Memberships.MAX_NAME_CHARS)) {
      throw new LoginException(
          "the claim %s of %s must have at most %d strings of up to %d characters"
              .formatted(path, user, Memberships.MAX_GROUPS, Memberships.MAX_NAME_CHARS));
    }
    return items.stream()
        .map(Object::toString)
        .filter(name -> !name.isEmpty())
        .map(name -> mapping.groupPrefix() + name)
        .toList();
  }

  /// Entra replaces a long claim with an address, which is never followed.
  private static @Nullable Object find(String user, ClaimPath path, Map<String, Object> claims)
      throws LoginException {
    if ((claims.get("_claim_names") instanceof Map<?, ?> elsewhere
            && path.beginsIn(elsewhere.keySet()))
        || ("true".equals(String.valueOf(claims.get("hasgroups")))
            && path.beginsIn(Set.of("groups")))) {
      throw new LoginException(
          "the claim %s of %s has overflowed, so its groups are unknown. Let the provider send only the groups that are assigned to this application"
              .formatted(path, user));
    }
    return path.find(claims);
  }

  private Map<String, Object> userinfo(URI uri, String accessToken, @Nullable Object subject)
      throws IOException {
    Http.Response response =
        new WebCall(host, uri, tls)
            .send(
                "GET",
                Map.of("Authorization", "Bearer " + accessToken, "Accept", "application/json"),
                new byte[0]);
    if (response.status() != HttpReply.OK) {
      String message = "the provider's userinfo responds with status " + response.status();
      throw response.status() >= HttpReply.TOO_MANY_REQUESTS
          ? new IOException(message)
          : new LoginException(message);
    }
    Map<String, Object> claims = parse(response.text(), "the provider's userinfo");
    if (subject == null || !subject.equals(claims.get("sub"))) {
      throw new LoginException("the provider's userinfo is about another subject than the token");
    }
    return claims;
  }

  static Map<String, Object> parse(String json, String what) throws IOException {
    try {
      return JsonUtil.parseJson(json);
    } catch (JoseException | RuntimeException e) {
      throw new IOException(what + " is no JSON object", e);
    }
  }
}
