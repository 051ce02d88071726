package io.millrace.cli.client;

import io.millrace.cli.text.UserFiles;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// The named clusters of a user, in a properties file. It holds paths of security files, and no
/// secrets. Methods throw `IllegalArgumentException` with a message for the user.
final class Profiles {
  private static final String IN_USE = "use";
  private static final String BOOTSTRAP = ".bootstrap";
  private static final String CONFIG = ".config";

  private final Path file;
  private final Properties entries = new Properties();

  /// Reads the file in the user's configuration directory, if there is one.
  Profiles(Map<String, String> environment) {
    String base = environment.getOrDefault("XDG_CONFIG_HOME", "");
    if (base.isEmpty()) {
      base = environment.getOrDefault("HOME", System.getProperty("user.home")) + "/.config";
    }
    file = Path.of(base, "millrace", "profiles.properties");
    if (Files.exists(file)) {
      try {
        entries.putAll(UserFiles.properties(file));
      } catch (IOException | IllegalArgumentException e) {
        throw new IllegalArgumentException("'" + file + "' cannot be read: " + e, e);
      }
    }
  }

  List<String> names() {
    return entries.stringPropertyNames().stream()
        .filter(key -> key.endsWith(BOOTSTRAP))
        .map(key -> key.substring(0, key.length() - BOOTSTRAP.length()))
        .sorted()
        .toList();
  }

  Profile get(String name) {
    check(name);
    return new Profile(entries.getProperty(name + BOOTSTRAP), entries.getProperty(name + CONFIG));
  }

  private void check(String name) {
    if (!entries.containsKey(name + BOOTSTRAP)) {
      throw new IllegalArgumentException(
          "there is no profile '" + name + "'; 'millrace profile list' shows the names");
    }
  }

  @Nullable String inUse() {
    return entries.getProperty(IN_USE);
  }

  void add(String name, Profile profile) {
    if (!name.matches("\\w[\\w.-]*")) {
      throw new IllegalArgumentException(
          "'" + name + "' is no name for a profile: use letters, digits, '_', '.' and '-'");
    }
    if (names().contains(name)) {
      throw new IllegalArgumentException(
          "profile '" + name + "' exists; 'millrace profile delete' removes it");
    }
    entries.setProperty(name + BOOTSTRAP, profile.bootstrap());
    if (profile.config() != null) {
      entries.setProperty(name + CONFIG, profile.config());
    }
    save();
  }

  void use(String name) {
    check(name);
    entries.setProperty(IN_USE, name);
    save();
  }

  void delete(String name) {
    check(name);
    entries.remove(name + BOOTSTRAP);
    entries.remove(name + CONFIG);
    entries.remove(IN_USE, name);
    save();
  }

  /// Replaces the file in one step, since other commands may be reading it.
  private void save() {
    try {
      Path folder = Files.createDirectories(Objects.requireNonNull(file.getParent()));
      Path draft = Files.createTempFile(folder, "profiles", ".tmp");
      try {
        try (Writer writer = Files.newBufferedWriter(draft)) {
          entries.store(writer, "Written by millrace profile");
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("'" + file + "' cannot be written: " + e, e);
    }
  }
}
