package io.millrace.cli.client;

import io.millrace.cli.text.UserFiles;
import io.millrace.config.ConfigProviders;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.security.ClientSecurity;
import io.millrace.security.sasl.FetchedCredentials;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The file that says how commands reach a cluster: the one that Kafka's tools take as
/// `--command-config`. Methods throw `IllegalArgumentException` with a message for the user.
public final class SecurityFile {
  public static final String BOOTSTRAP = "bootstrap.servers";
  private static final String PROTOCOL = "security.protocol";

  /// The settings that commands use. A file may have others, for an application.
  private static final Pattern USED =
      Pattern.compile(
          "(bootstrap|security|sasl|ssl|schema\\.registry|basic\\.auth|bearer\\.auth)\\..*");

  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}:]*):[^}]*\\}");

  /// The classes of the providers by their customary names.
  private static final Map<String, String> USUAL_PROVIDERS =
      Map.of("env", "EnvVar", "file", "File", "dir", "Directory", "directory", "Directory");

  private SecurityFile() {}

  /// How connections are protected. Fetches the first token now, so that a wrong secret is reported
  /// at once and is not retried.
  static ClientSecurity security(Map<String, String> settings) {
    ClientSecurity security = ClientSecurity.of(settings);
    if (security.credentials().orElse(null) instanceof FetchedCredentials fetched) {
      try {
        fetched.prefetch(JdkHost.brief((_, e) -> e.printStackTrace()));
      } catch (IOException e) {
        throw new IllegalArgumentException(e.getMessage(), e);
      }
    }
    return security;
  }

  static String protocol(Map<String, String> settings) {
    return settings.getOrDefault(PROTOCOL, "PLAINTEXT").strip().toUpperCase(Locale.ROOT);
  }

  /// The settings of a file with their variables replaced; none without a file.
  public static Map<String, String> settings(@Nullable String file) {
    Map<String, String> settings = new TreeMap<>(unresolved(file));
    ConfigProviders providers = new ConfigProviders(settings, new UserFiles());
    settings.replaceAll(
        (name, value) -> USED.matcher(name).matches() ? resolve(providers, name, value) : value);
    return settings;
  }

  /// Likewise, with their variables as they are.
  public static Map<String, String> unresolved(@Nullable String file) {
    if (file == null || file.isEmpty()) {
      return Map.of();
    }
    Properties properties;
    try {
      properties = UserFiles.properties(Path.of(file));
    } catch (NoSuchFileException | InvalidPathException e) {
      throw new IllegalArgumentException("there is no file '" + file + "'", e);
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + file + "' cannot be read: " + e.getMessage(), e);
    }
    Map<String, String> settings = new TreeMap<>();
    for (String name : properties.stringPropertyNames()) {
      checkName(name);
      settings.put(name, properties.getProperty(name));
    }
    checkProtocolName(settings);

    return settings;
  }

  /// Text copied from a web page may have invisible characters. With one in its name,
  /// `security.protocol` would be ignored.
  private static void checkName(String name) {
    String visible = name.replaceAll("[^!-~]", "");
    if (!visible.equals(name) && USED.matcher(visible).matches()) {
      throw new IllegalArgumentException(
          "the name of " + visible + " has a character that is not ASCII: type it again");
    }
  }

  /// A file that asks for TLS or SASL under another name must not lead to a plaintext connection.
  private static void checkProtocolName(Map<String, String> settings) {
    settings.forEach(
        (name, value) -> {
          String plain = name.toLowerCase(Locale.ROOT).replaceAll("[_-]", ".");
          if (!settings.containsKey(PROTOCOL)
              && (plain.equals(PROTOCOL) || plain.endsWith("." + PROTOCOL))
              && !value.strip().equalsIgnoreCase("PLAINTEXT")) {
            throw new IllegalArgumentException(
                "%s would be ignored, and the connection would be plaintext: add %s=%s"
                    .formatted(name, PROTOCOL, value.strip()));
          }
        });
  }

  /// Other text in braces stays, as with Kafka's clients: it may be part of a password.
  private static String resolve(ConfigProviders providers, String name, String value) {
    return VARIABLE
        .matcher(value)
        .replaceAll(
            variable ->
                Matcher.quoteReplacement(
                    valueOf(providers, name, variable.group(), variable.group(1))));
  }

  private static String valueOf(
      ConfigProviders providers, String name, String variable, String provider) {
    if (!provider.isEmpty() && providers.has("config.providers", provider)) {
      try {
        return providers.resolve(name, variable);
      } catch (InvalidConfigException e) {
        throw new IllegalArgumentException(e.getMessage(), e);
      }
    }
    if (USUAL_PROVIDERS.containsKey(provider)) {
      throw new IllegalArgumentException(
          "%s: '%s' needs config.providers=%s and config.providers.%s.class=org.apache.kafka.common.config.provider.%sConfigProvider"
              .formatted(name, variable, provider, provider, USUAL_PROVIDERS.get(provider)));
    }
    return variable;
  }
}
