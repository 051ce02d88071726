package io.millrace.config.identity;

import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.InvalidConfigException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The options `oauth.*` with which Strimzi's module configures a listener.
///
/// @param origin where they were set
public record StrimziOptions(String origin, Map<String, String> options) {
  private static final String OURS = "sasl.oauthbearer.";

  /// The options that are one of our settings.
  private static final SortedMap<String, String> SETTINGS =
      new TreeMap<>(
          Map.of(
              "oauth.jwks.endpoint.uri",
              "jwks.endpoint.url",
              "oauth.valid.issuer.uri",
              "expected.issuer",
              "oauth.username.claim",
              "sub.claim.name",
              "oauth.username.prefix",
              "user.prefix",
              "oauth.groups.claim",
              "groups.claim.name",
              "oauth.userinfo.endpoint.uri",
              "userinfo.endpoint.url"));

  private static final Pattern READ =
      Pattern.compile(
          "oauth\\.(ssl\\..*|check\\.(issuer|audience|access\\.token\\.type)|client\\.id|access\\.token\\.is\\.jwt"
              + "|fallback\\.username\\.(claim|prefix)|groups\\.claim\\.delimiter|jwks\\.(refresh|expiry)\\.seconds)");

  /// The options that protect nothing: tuning, and how a node would get a token for itself.
  private static final Pattern HARMLESS =
      Pattern.compile(
          "oauth\\.(config\\.id|enable\\.metrics|fail\\.fast|include\\.accept\\.header|http\\.retr.*|(connect|read)\\.timeout\\.seconds"
              + "|jwks\\.refresh\\.min\\.pause\\.seconds|client\\.secret|token\\.endpoint\\.uri|scope|audience|max\\.token\\.expiry\\.seconds)");

  public static boolean hasEffect(String option) {
    return SETTINGS.containsKey(option) || READ.matcher(option).matches();
  }

  /// Whether the listener was written for Strimzi, whose defaults then apply.
  private boolean isInUse() {
    return options.containsKey("oauth.jwks.endpoint.uri");
  }

  /// Returns the listener's settings with these options in place of theirs. Refuses options that
  /// would restrict tokens in a way that this version lacks.
  public Config over(Config config) {
    for (String option : options.keySet()) {
      if (option.startsWith("oauth.")
          && !hasEffect(option)
          && !HARMLESS.matcher(option).matches()) {
        throw invalid(
            option,
            "is not supported. Tokens are checked by their signature, issuer and audience, and users by ACLs");
      }
    }
    if (!flag("oauth.access.token.is.jwt", true)) {
      throw invalid("oauth.access.token.is.jwt", "must be true");
    }
    Map<String, String> settings = new TreeMap<>(config.given());
    if (isInUse()) {
      settings.put(OURS + "allow.unverified.audience", "true");
      settings.putIfAbsent(OURS + "jwks.endpoint.refresh.ms", "300000");
    }
    SETTINGS.forEach(
        (option, setting) -> find(option).ifPresent(value -> settings.put(OURS + setting, value)));
    seconds("oauth.jwks.refresh.seconds")
        .ifPresent(
            time ->
                settings.put(OURS + "jwks.endpoint.refresh.ms", Long.toString(time.toMillis())));
    if (!flag("oauth.check.issuer", true)) {
      settings.put(OURS + "allow.unverified.issuer", "true");
    }
    if (flag("oauth.check.audience", false)) {
      settings.put(
          OURS + "expected.audience",
          find("oauth.client.id")
              .filter(id -> !id.isBlank())
              .orElseThrow(() -> invalid("oauth.check.audience", "needs oauth.client.id")));
    }
    return Config.of(config.table(), settings);
  }

  /// Whether the claim `typ` must be `Bearer`.
  public boolean checksType() {
    return flag("oauth.check.access.token.type", isInUse());
  }

  /// How long keys stay valid that cannot be read again; empty for ever.
  public Optional<Duration> keyLifetime() {
    return seconds("oauth.jwks.expiry.seconds");
  }

  public Optional<ClaimMapping.UserClaim> fallback() {
    return find("oauth.fallback.username.claim")
        .flatMap(ClaimPath::of)
        .map(path -> new ClaimMapping.UserClaim(path, find("oauth.fallback.username.prefix")));
  }

  public String delimiter() {
    return find("oauth.groups.claim.delimiter").filter(text -> !text.isEmpty()).orElse(",");
  }

  private Optional<String> find(String option) {
    return Optional.ofNullable(options.get(option));
  }

  private boolean flag(String option, boolean otherwise) {
    return switch (find(option).orElse(String.valueOf(otherwise)).toLowerCase(Locale.ROOT)) {
      case "true", "yes", "y", "1" -> true;
      case "false", "no", "n", "0" -> false;
      default -> throw invalid(option, "must be true or false");
    };
  }

  private Optional<Duration> seconds(String option) {
    if (!find(option).orElse("1").matches("[1-9][0-9]{0,8}")) {
      throw invalid(option, "must be a positive number");
    }
    return find(option).map(Long::parseLong).map(Duration::ofSeconds);
  }

  private InvalidConfigException invalid(String option, String reason) {
    return new InvalidConfigException("%s: option %s %s".formatted(origin, option, reason));
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return origin;
  }
}
