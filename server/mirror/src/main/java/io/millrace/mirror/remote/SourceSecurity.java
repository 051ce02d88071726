package io.millrace.mirror.remote;

import io.millrace.config.ConfigProviders;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.security.ClientSecurity;
import io.millrace.security.sasl.Credentials;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Turns the settings of a mirror into TLS and credentials. Placeholders and files are this
/// broker's.
final class SourceSecurity {
  private static final String PROTOCOL = "security.protocol";
  private static final String TOKEN = "sasl.oauthbearer.token";
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}:]+:[^}]*\\}");

  private SourceSecurity() {}

  static ClientSecurity of(MirrorRecord mirror, ConfigProviders providers) throws IOException {
    Map<String, String> given = new TreeMap<>();
    mirror.settings().forEach(each -> given.put(each.name(), each.value()));
    try {
      Map<String, String> settings = new TreeMap<>(given);
      settings.replaceAll((name, value) -> resolve(providers, name, value));
      String protocol = settings.getOrDefault(PROTOCOL, "").strip().toUpperCase(Locale.ROOT);
      if (!protocol.startsWith("SASL_")
          || !settings.getOrDefault("sasl.mechanism", "").strip().equals("OAUTHBEARER")) {
        return ClientSecurity.of(settings);
      }
      String token = given.get(TOKEN);
      if (token == null) {
        throw new IllegalArgumentException(
            "OAUTHBEARER needs " + TOKEN + ", such as ${directory:/run/secrets:token}");
      }
      settings.put(PROTOCOL, protocol.substring("SASL_".length()));
      // Tokens expire, so each authentication reads the current one.
      return new ClientSecurity(
          ClientSecurity.of(settings).tls(),
          Optional.of(Credentials.token(() -> resolve(providers, TOKEN, token).strip())));
    } catch (IllegalArgumentException | InvalidConfigException e) {
      throw new IOException("the settings for the source cannot be used: " + e.getMessage(), e);
    }
  }

  /// Other text in braces stays, because it may be a part of a password.
  private static String resolve(ConfigProviders providers, String name, String value) {
    return PLACEHOLDER
        .matcher(value)
        .replaceAll(found -> Matcher.quoteReplacement(providers.resolve(name, found.group())));
  }
}
