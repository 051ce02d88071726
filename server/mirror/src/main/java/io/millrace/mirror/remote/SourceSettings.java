package io.millrace.mirror.remote;

import io.millrace.cluster.Node;
import io.millrace.config.ConfigProviders;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.security.ClientSecurity;
import io.millrace.security.oauth.TokenSource;
import io.millrace.security.sasl.Credentials;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The settings with which a mirror reaches its source. Placeholders and files are this broker's.
public record SourceSettings(Node node, MirrorRecord mirror) {
  /// The value of `--registry`.
  public static final String REGISTRY = "registry";

  private static final String PROTOCOL = "security.protocol";
  private static final String TOKEN = "sasl.oauthbearer.token";
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}:]+:[^}]*\\}");

  /// Whether a mirror copies schemas over HTTP.
  public static boolean hasRegistry(MirrorRecord mirror) {
    return mirror.settings().stream().anyMatch(each -> each.name().equals(REGISTRY));
  }

  /// Parses the settings, with their placeholders resolved.
  public <T> T parse(Function<Map<String, String>, T> parser) throws IOException {
    try {
      return parser.apply(resolved());
    } catch (IllegalArgumentException | InvalidConfigException e) {
      throw new IOException("the settings for the source cannot be used: " + e.getMessage(), e);
    }
  }

  ClientSecurity security() throws IOException {
    return parse(this::security);
  }

  private ClientSecurity security(Map<String, String> settings) {
    String protocol = settings.getOrDefault(PROTOCOL, "").strip().toUpperCase(Locale.ROOT);
    if (protocol.startsWith("SASL_")
        && settings.containsKey(TOKEN)
        && settings.getOrDefault("sasl.mechanism", "").strip().equals("OAUTHBEARER")) {
      settings.put(PROTOCOL, protocol.substring("SASL_".length()));
      // Tokens expire, so each authentication reads the current one.
      return new ClientSecurity(
          ClientSecurity.of(settings).tls(),
          Optional.of(Credentials.token(() -> resolved().getOrDefault(TOKEN, "").strip())));
    }
    ClientSecurity security = ClientSecurity.of(settings);
    // That would send any file of the broker to the source, past the providers' allowlists.
    if (security.credentials().orElse(null) instanceof TokenSource tokens && tokens.isFile()) {
      throw new IllegalArgumentException(
          "a mirror reads no token from a file: URL. Set "
              + TOKEN
              + " to a placeholder, such as ${directory:/run/secrets:token}");
    }
    return security;
  }

  /// Other text in braces stays, because it may be a part of a password.
  private Map<String, String> resolved() {
    ConfigProviders providers = node.config().network().providers().reading(node.host().disk());
    Map<String, String> settings = new TreeMap<>();
    for (MirrorRecord.SourceSetting each : mirror.settings()) {
      settings.put(
          each.name(),
          PLACEHOLDER
              .matcher(each.value())
              .replaceAll(
                  found ->
                      Matcher.quoteReplacement(providers.resolve(each.name(), found.group()))));
    }
    return settings;
  }
}
