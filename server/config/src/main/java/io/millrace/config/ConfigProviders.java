package io.millrace.config;

import io.millrace.host.Disk;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/// Substitutes placeholders in a settings file, written `${provider:key}` or `${provider:path:key}`
/// (KIP-297, KIP-421).
///
/// `config.providers` names the providers and `config.providers.<name>.class` their classes.
/// Kafka's three are supported: environment variables, properties files, and directories with one
/// file per value. A placeholder that cannot be resolved is an error, and never stays as a literal
/// `${...}`. The providers and their allowlists are fixed at startup.
///
/// @param settings only `config.providers` and the names below it are kept
public record ConfigProviders(Map<String, String> settings, Surroundings surroundings) {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)\\}");
  private static final String LIST = BrokerKeys.CONFIG_PROVIDERS.name();
  private static final String PACKAGE = "org.apache.kafka.common.config.provider.";

  private static final int MAX_FILE_BYTES = 1 << 20;

  public ConfigProviders {
    settings = new TreeMap<>(settings);
    settings.keySet().removeIf(name -> !isOfProviders(name));
  }

  /// Whether a setting names providers, or configures one.
  public static boolean isOfProviders(String name) {
    return name.equals(LIST) || name.startsWith(LIST + ".");
  }

  public static boolean hasPlaceholder(String value) {
    return VARIABLE.matcher(value).find();
  }

  /// Whether such a setting asks for nothing beyond the static configuration.
  public boolean has(String name, String value) {
    return name.equals(LIST)
        ? names(setting(LIST)).containsAll(names(value))
        : setting(name).equals(value.strip());
  }

  private static List<String> names(String list) {
    return Stream.of(list.split(",", -1))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /// The same providers for a running node, where clients choose the files.
  public ConfigProviders reading(Disk disk) {
    return new ConfigProviders(
        settings,
        new Surroundings() {
          @Override
          public Optional<String> variable(String name) {
            return surroundings.variable(name);
          }

          @Override
          public String text(Path path) throws IOException {
            try (Disk.File file = disk.openReadOnly(path)) {
              long size = file.size();
              if (size > MAX_FILE_BYTES) {
                throw new IOException("it is larger than 1 MiB");
              }
              ByteBuffer bytes = ByteBuffer.allocate((int) size);
              file.read(bytes, 0);
              return PropertiesText.decode(path.toString(), bytes.array());
            }
          }
        });
  }

  /// Returns the value of a setting with all placeholders substituted. Substitution is not
  /// recursive.
  ///
  /// Throws [InvalidConfigException] with one line that names the setting.
  public String resolve(String name, String value) {
    if (!value.contains("${") || isOfProviders(name)) {
      return value;
    }
    StringBuilder resolved = new StringBuilder();
    Matcher variable = VARIABLE.matcher(value);
    while (variable.find()) {
      String found;
      try {
        found = look(variable.group(1));
      } catch (InvalidConfigException e) {
        // Without a provider it may be a part of a password.
        boolean isShown = variable.group().contains(":") || !BrokerConfigs.mayBeSecret(name);
        throw new InvalidConfigException(
            name + ": '" + (isShown ? variable.group() : "${...}") + "' " + e.getMessage());
      }
      variable.appendReplacement(resolved, Matcher.quoteReplacement(found));
    }
    return variable.appendTail(resolved).toString();
  }

  /// Error messages from this method and those below are appended to the text of the placeholder.
  private String look(String variable) {
    int colon = variable.indexOf(':');
    if (colon < 0) {
      throw new InvalidConfigException(
          "is not replaced by anything. Write the value, or take it from the environment as"
              + " ${env:NAME} with config.providers=env and config.providers.env.class="
              + PACKAGE
              + "EnvVarConfigProvider");
    }
    String provider = variable.substring(0, colon);
    String rest = variable.substring(colon + 1);
    int second = rest.indexOf(':');
    String path = second < 0 ? "" : rest.substring(0, second);
    String key = rest.substring(second + 1);
    return switch (kind(provider)) {
      case "EnvVarConfigProvider" -> fromEnvironment(provider, path, key);
      case "FileConfigProvider" -> fromFile(provider, path, key);
      case "DirectoryConfigProvider" -> fromDirectory(provider, path, key);
      case String other ->
          throw new InvalidConfigException(
              "needs a provider of class "
                  + other
                  + ", which this version does not have. It has EnvVarConfigProvider,"
                  + " FileConfigProvider and DirectoryConfigProvider");
    };
  }

  /// The class of a provider, without the package if it is Kafka's.
  private String kind(String provider) {
    List<String> named = names(setting(LIST));
    String type = setting(LIST + "." + provider + ".class");
    if (!named.contains(provider)) {
      throw new InvalidConfigException(
          "needs the provider '%s': set config.providers=%s and config.providers.%s.class in server.properties"
              .formatted(provider, provider, provider));
    }
    if (type.isEmpty()) {
      throw new InvalidConfigException("needs " + LIST + "." + provider + ".class");
    }
    return type.startsWith(PACKAGE) ? type.substring(PACKAGE.length()) : type;
  }

  private String setting(String name) {
    return settings.getOrDefault(name, "").strip();
  }

  private String parameter(String provider, String name) {
    return setting(LIST + "." + provider + ".param." + name);
  }

  private String fromEnvironment(String provider, String path, String key) {
    if (!path.isEmpty()) {
      throw new InvalidConfigException("must be the name of a variable alone, as ${env:NAME}");
    }
    String allowed = parameter(provider, "allowlist.pattern");
    try {
      if (!allowed.isEmpty() && !Pattern.matches(allowed, key)) {
        throw new InvalidConfigException(
            "is a variable that allowlist.pattern of the provider does not allow");
      }
    } catch (PatternSyntaxException e) {
      throw new InvalidConfigException(
          "needs allowlist.pattern, which is not a valid regular expression: "
              + e.getDescription());
    }
    return surroundings
        .variable(key)
        .orElseThrow(
            () -> new InvalidConfigException("is an environment variable that is not set"));
  }

  private String fromFile(String provider, String path, String key) {
    Path file = allowed(provider, path);
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(surroundings.text(file)));
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigException("is in a file with a malformed \\uXXXX escape");
    } catch (IOException e) {
      throw unreadable(file, e);
    }
    return Optional.ofNullable(properties.getProperty(key))
        .orElseThrow(() -> new InvalidConfigException("is not in that file"));
  }

  private String fromDirectory(String provider, String path, String key) {
    Path directory = allowed(provider, path);
    if (key.isEmpty() || key.contains("/") || key.equals("..")) {
      throw new InvalidConfigException("must name a file of the directory");
    }
    Path file = directory.resolve(key);
    try {
      return surroundings.text(file);
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  static InvalidConfigException unreadable(Path file, IOException e) {
    String reason =
        switch (e) {
          case NoSuchFileException _ -> "there is no such file";
          case AccessDeniedException _ -> "permission denied";
          default -> String.valueOf(e.getMessage());
        };
    return new InvalidConfigException("cannot be read from " + file + ": " + reason);
  }

  private Path allowed(String provider, String path) {
    if (path.isEmpty()) {
      throw new InvalidConfigException("must name a path and a key, as ${file:/path:key}");
    }
    try {
      Path file = Path.of(path).normalize();
      List<Path> roots = new ArrayList<>();
      for (String root : parameter(provider, "allowed.paths").split(",", -1)) {
        if (!root.isBlank()) {
          roots.add(Path.of(root.strip()).normalize());
        }
      }
      if (roots.isEmpty() || roots.stream().anyMatch(file::startsWith)) {
        return file;
      }
    } catch (InvalidPathException e) {
      throw new InvalidConfigException("has no valid path: " + e.getReason());
    }
    throw new InvalidConfigException("is outside of allowed.paths of the provider");
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return "providers " + names(setting(LIST));
  }
}
