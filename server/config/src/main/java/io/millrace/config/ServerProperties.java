package io.millrace.config;

import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.ConfigTable;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.Protection;
import io.millrace.metadata.config.SettingName;
import io.millrace.security.sasl.JaasFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The validated settings that a broker was started with, each with its origin. Immutable.
///
/// Later values win: the file is read line by line, and then the command line. Names are Kafka's.
/// Misspelt names, bad values, and settings that ask for unsupported protection are rejected with a
/// one-line [InvalidConfigException] that ends with the origin, as in `(server.properties:12)` or
/// `(--set)`. Other unknown names are ignored.
public final class ServerProperties {
  private static final Pattern QUOTED = Pattern.compile("([\"']).*\\1|[\u201c\u201e\u2018].*");
  private static final Pattern COMMENTED = Pattern.compile("\\s(#|//)");

  private final SortedMap<String, Given> given = new TreeMap<>();
  private final List<String> ignored = new ArrayList<>();
  private final Config config;
  private final Surroundings surroundings;

  private ServerProperties(SortedMap<String, Given> all, Surroundings surroundings) {
    this.surroundings = surroundings;
    TreeMap<String, Given> ofClients = new TreeMap<>();
    for (Map.Entry<String, Given> each : all.entrySet()) {
      if (ClientSettingsCheck.contains(each.getKey())) {
        ofClients.put(each.getKey(), each.getValue());
      } else {
        add(each.getKey(), each.getValue());
      }
    }
    // An error in a combination of settings has no single origin.
    this.config = BrokerConfigs.read(values(given));
    for (Map.Entry<String, Given> each : ofClients.entrySet()) {
      if (ClientSettingsCheck.isHarmless(each.getKey(), each.getValue().value(), config)) {
        ignored.add(each.getKey());
      } else {
        add(each.getKey(), each.getValue());
      }
    }
  }

  private record Given(String value, String origin) {}

  private void add(String name, Given each) {
    try {
      boolean isForeign = ForeignSettings.isForeign(name);
      if (isForeign && ForeignSettings.meant(name).isPresent()) {
        throw new InvalidConfigException(
            "unknown broker setting '%s'; %s"
                .formatted(name, ConfigTable.suggestion(name, ForeignSettings.meant(name).get())));
      }
      checkProtection(name, each.value());
      if (isForeign) {
        ignored.add(ForeignSettings.describe(name));
        return;
      }
      checkOnce(name, each.value());
      if (!BrokerConfigs.mayBeSecret(name)) {
        checkForm(name, each.value().strip());
      }
      // One at a time, so that an error is attributed to this setting.
      BrokerConfigs.read(Map.of(name, each.value()));
      given.put(name, each);
    } catch (InvalidConfigException e) {
      throw at(each.origin(), String.valueOf(e.getMessage()));
    }
  }

  private static void checkProtection(String name, String value) {
    Optional<String> violation = Protection.validationError(name, value);
    if (violation.isPresent()) {
      throw new InvalidConfigException(
          violation.get() + ". Remove the setting if the broker may run without");
    }
  }

  /// Prefixes may be written in any case, so two names can be one setting.
  private void checkOnce(String name, String value) {
    Optional<String> other =
        find(SettingName.of(name)::equals).filter(earlier -> !value(earlier).equals(value));
    if (other.isPresent()) {
      throw new InvalidConfigException(
          "%s and %s are the same setting, with two values: remove one"
              .formatted(other.get(), name));
    }
  }

  /// Rejects syntax that other formats allow but a properties file treats as part of the value: a
  /// directory name would include quotation marks or a comment.
  private static void checkForm(String name, String value) {
    if (QUOTED.matcher(value).matches()) {
      throw new InvalidConfigException(
          name + ": the quotation marks would belong to the value " + value + ": leave them out");
    }
    if (COMMENTED.matcher(value).find()) {
      throw new InvalidConfigException(
          "%s: a comment needs a line of its own, or it belongs to the value '%s'"
              .formatted(name, value));
    }
  }

  private static SortedMap<String, String> values(SortedMap<String, Given> given) {
    TreeMap<String, String> values = new TreeMap<>();
    for (Map.Entry<String, Given> each : given.entrySet()) {
      values.put(each.getKey(), each.getValue().value());
    }
    return values;
  }

  private static InvalidConfigException at(String origin, String message) {
    return new InvalidConfigException(message + " (" + origin + ")");
  }

  public static Builder builder() {
    return builder(Surroundings.NONE);
  }

  /// For settings that may contain placeholders, such as `${env:NAME}`.
  public static Builder builder(Surroundings surroundings) {
    return new Builder(surroundings);
  }

  /// The validated values, with defaults for unset settings.
  public Config config() {
    return config;
  }

  public boolean isSet(ConfigKey<?> key) {
    return given.containsKey(key.name());
  }

  /// The configured names that have no effect in this version, in order.
  public List<String> namesWithoutEffect() {
    return given.keySet().stream()
        .filter(name -> !name.startsWith("config.providers."))
        .filter(name -> !BrokerConfigs.hasEffect(name))
        .toList();
  }

  /// The per-listener settings, `listener.name.<listener>.<setting>`, by their full names.
  SortedMap<String, String> ofListeners() {
    TreeMap<String, String> ofListeners = new TreeMap<>();
    for (Map.Entry<String, Given> each : given.entrySet()) {
      if (each.getKey().startsWith("listener.name.")) {
        ofListeners.put(each.getKey(), each.getValue().value());
      }
    }
    return Collections.unmodifiableSortedMap(ofListeners);
  }

  /// The effective settings of one listener: those with its prefix take precedence.
  Config ofListener(String listener) {
    return over(config, name -> name.isOfListener(listener));
  }

  /// The same for one mechanism of a listener, whose prefix takes precedence over the listener's.
  Config ofMechanism(String listener, String mechanism) {
    return over(ofListener(listener), name -> name.isOfMechanism(listener, mechanism));
  }

  private Config over(Config below, Predicate<SettingName> wanted) {
    TreeMap<String, String> settings = new TreeMap<>(below.given());
    ofListeners()
        .forEach(
            (name, value) -> {
              SettingName split = SettingName.of(name);
              if (wanted.test(split)) {
                settings.put(split.setting(), value);
              }
            });
    return Config.of(BrokerConfigs.table(), settings);
  }

  /// The full name under which a setting is configured for one listener, if any.
  Optional<String> nameOfListener(String listener, String setting) {
    return find(name -> name.isOfListener(listener) && name.setting().equals(setting));
  }

  /// The full name under which a setting is configured for one mechanism of a listener, if any.
  Optional<String> nameOfMechanism(String listener, String mechanism, String setting) {
    return find(name -> name.isOfMechanism(listener, mechanism) && name.setting().equals(setting));
  }

  private Optional<String> find(Predicate<SettingName> wanted) {
    return ofListeners().keySet().stream()
        .filter(name -> wanted.test(SettingName.of(name)))
        .findFirst();
  }

  /// The value configured under a name; an empty string if there is none.
  String value(String name) {
    Given each = given.get(name);
    return each == null ? "" : each.value();
  }

  ConfigProviders providers() {
    return new ConfigProviders(values(given), surroundings);
  }

  /// Reads the JAAS file that the JVM's system property names, if any.
  Optional<JaasFile> jaasFile() {
    return JaasFiles.read(surroundings);
  }

  /// The configured names that are not broker settings, in order, formatted for the operator.
  public List<String> ignored() {
    return List.copyOf(ignored);
  }

  /// Returns an error about the value of a setting. Not for secrets: it shows the value.
  InvalidConfigException invalidValue(ConfigKey<?> key, String violation) {
    return errorAt(
        key.name(), key + ": '" + config.findText(key.name()).orElse("") + "' " + violation);
  }

  /// Returns an error whose message says where the name was set.
  InvalidConfigException errorAt(String name, String message) {
    Given each = given.get(name);
    return at(each == null ? "the default" : each.origin(), message);
  }

  /// Collects settings; later ones win.
  public static final class Builder {
    private final TreeMap<String, Given> given = new TreeMap<>();
    private final Surroundings surroundings;

    private Builder(Surroundings surroundings) {
      this.surroundings = surroundings;
    }

    /// Adds the settings of a Java properties file, given by its name and text.
    public Builder addFile(String fileName, String text) {
      int number = 0;
      int first = 1;
      StringBuilder logical = new StringBuilder();
      for (String line : text.lines().toList()) {
        number++;
        if (logical.isEmpty()) {
          first = number;
        }
        logical.append(line).append('\n');
        if (!isContinued(line, logical.length() == line.length() + 1)) {
          addLine(logical.toString(), fileName + ":" + first);
          logical.setLength(0);
        }
      }
      if (!logical.isEmpty()) {
        addLine(logical.toString(), fileName + ":" + first);
      }
      return this;
    }

    /// Whether the next line belongs to the same setting: a comment is never continued.
    private static boolean isContinued(String line, boolean isFirst) {
      String stripped = line.strip();
      if (isFirst && (stripped.startsWith("#") || stripped.startsWith("!"))) {
        return false;
      }
      int backslashes = 0;
      while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
        backslashes++;
      }
      return backslashes % 2 == 1;
    }

    /// Reads one logical line with the JDK's own parser, which knows the escapes.
    private void addLine(String line, String origin) {
      Properties properties = new Properties();
      try {
        properties.load(new StringReader(line));
      } catch (IllegalArgumentException e) {
        throw at(origin, "malformed \\uXXXX escape");
      } catch (IOException e) {
        throw new UncheckedIOException("reading a string failed", e);
      }
      for (String name : properties.stringPropertyNames()) {
        put(name, properties.getProperty(name), origin);
      }
    }

    /// Adds a setting as the command line gives it, `name=value`.
    public Builder set(String assignment) {
      int equals = assignment.indexOf('=');
      if (equals <= 0) {
        throw new InvalidConfigException(
            "--set takes a setting as name=value, not '" + assignment + "'");
      }
      return put(
          assignment.substring(0, equals).strip(), assignment.substring(equals + 1), "--set");
    }

    /// Adds a setting; `origin` says where it was set, for error messages.
    public Builder put(ConfigKey<?> key, String value, String origin) {
      return put(key.name(), value, origin);
    }

    /// Like [#put], by the name as the operator wrote it.
    public Builder put(String name, String value, String origin) {
      given.put(name, new Given(value, origin));
      return this;
    }

    /// Whether any of the settings is set.
    public boolean hasAny(ConfigKey<?>... keys) {
      return List.of(keys).stream().anyMatch(key -> given.containsKey(key.name()));
    }

    /// The value that a setting has so far, with its placeholders.
    public Optional<String> value(String name) {
      return Optional.ofNullable(given.get(name)).map(Given::value);
    }

    /// Whether a placeholder refers to an environment variable.
    public boolean mentions(String variable) {
      return given.values().stream().anyMatch(each -> each.value().contains(":" + variable + "}"));
    }

    /// Drops a setting that another one has replaced.
    public Builder remove(ConfigKey<?> key) {
      given.remove(key.name());
      return this;
    }

    /// Checks everything. Throws [InvalidConfigException].
    public ServerProperties build() {
      ConfigProviders providers = new ConfigProviders(values(given), surroundings);
      TreeMap<String, Given> resolved = new TreeMap<>();
      for (Map.Entry<String, Given> each : given.entrySet()) {
        String name = each.getKey();
        resolved.put(name, resolve(providers, name, each.getValue()));
      }
      JaasFiles.warnOfKafkaOptions(surroundings);
      return new ServerProperties(resolved, surroundings);
    }

    private static Given resolve(ConfigProviders providers, String name, Given each) {
      if (BrokerConfigs.find(name).isEmpty()) {
        return each; // the value is unused, and its provider may belong to another program
      }
      try {
        return new Given(providers.resolve(name, each.value()), each.origin());
      } catch (InvalidConfigException e) {
        throw at(each.origin(), String.valueOf(e.getMessage()));
      }
    }
  }

  @Override
  public String toString() {
    List<String> names = new ArrayList<>(given.keySet());
    return "settings " + names; // no values: some are secrets
  }
}
