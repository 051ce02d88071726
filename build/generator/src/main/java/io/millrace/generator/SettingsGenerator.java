package io.millrace.generator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates the tables of settings and their typed keys from text files. `ConfigTable` in module
/// `metadata` describes the format.
///
/// Usage: `SettingsGenerator FOLDER PACKAGE OUT`.
public final class SettingsGenerator {
  /// The traits that request a typed key. They are omitted from the generated table.
  private static final List<String> KEY_TRAITS = List.of("key", "duration", "long");

  private static final List<Table> TABLES =
      List.of(
          new Table("broker", "BrokerKeys"),
          new Table("topic", "TopicKeys"),
          new Table("group", "GroupKeys"),
          new Table("client-metrics", "ClientMetricKeys"));

  private record Table(String file, String keysClass) {
    String noun() {
      return file.replace('-', ' ') + " setting";
    }
  }

  private record Setting(List<String> columns) {
    static Setting parse(String line) {
      List<String> columns = Stream.of(line.split("\\|", 6)).map(String::strip).toList();
      if (columns.size() < 6) {
        throw new InvalidSchemaException("a setting needs six columns: " + line);
      }
      return new Setting(columns);
    }

    String name() {
      return columns.getFirst();
    }

    List<String> traits() {
      return List.of(columns.get(4).split(" ", -1));
    }

    boolean hasKey() {
      return traits().stream().anyMatch(KEY_TRAITS::contains);
    }

    /// The broker settings that provide the default for this setting.
    Stream<String> synonyms() {
      return traits().stream()
          .dropWhile(word -> !word.equals("="))
          .skip(1)
          .takeWhile(word -> !word.endsWith("="))
          .map(word -> word.replaceFirst("\\*.*", ""));
    }

    String line(boolean hasEffect) {
      List<String> traits = new ArrayList<>(traits());
      traits.removeAll(KEY_TRAITS);
      List<String> shown = new ArrayList<>(columns);
      shown.set(4, (hasEffect ? "used " : "") + String.join(" ", traits));
      return String.join("|", shown);
    }
  }

  /// A key's type in code, and the method of `ConfigKey` that creates it.
  private record Form(String type, String factory) {
    static Form of(Setting setting) {
      String type = setting.columns().get(1);
      if (setting.traits().contains("duration")) {
        String unit = setting.name().substring(setting.name().lastIndexOf('.') + 1);
        return new Form(
            "java.time.Duration",
            unit.equals("seconds") || unit.equals("minutes") ? unit : "millis");
      }
      return switch (setting.traits().contains("long") ? "LONG" : type) {
        case "BOOLEAN" -> new Form("Boolean", "bool");
        case "STRING", "PASSWORD" -> new Form("String", "text");
        case "LIST" -> new Form("java.util.List<String>", "list");
        case "INT", "SHORT" -> new Form("Integer", "integer");
        case "LONG" -> new Form("Long", "number");
        case "DOUBLE" -> new Form("Double", "decimal");
        default -> throw new InvalidSchemaException(setting.name() + ": no key reads a " + type);
      };
    }
  }

  private SettingsGenerator() {}

  public static void main(String[] args) throws IOException {
    Map<Table, List<Setting>> tables = new LinkedHashMap<>();
    for (Table table : TABLES) {
      tables.put(
          table,
          Files.readAllLines(Path.of(args[0], table.file() + ".txt")).stream()
              .map(Setting::parse)
              .toList());
    }
    String head = "// Generated from src/main/settings. Do not edit.\npackage " + args[1] + ";\n\n";
    SourceFolder folder = new SourceFolder(Path.of(args[2]), args[1]);
    tables.forEach(
        (table, settings) -> folder.add(table.keysClass(), head + keys(table, settings)));
    folder.add("Tables", head + tables(tables));
    folder.write();
  }

  private static String keys(Table table, List<Setting> settings) {
    StringBuilder source = new StringBuilder();
    source.append(
        "/// The %ss that code reads.\npublic final class %s {\n"
            .formatted(table.noun(), table.keysClass()));
    for (Setting setting : settings) {
      if (setting.hasKey()) {
        Form form = Form.of(setting);
        source.append(
            "  public static final ConfigKey<%s> %s = ConfigKey.%s(\"%s\");\n"
                .formatted(form.type(), constant(setting.name()), form.factory(), setting.name()));
      }
    }
    return source.append("\n  private %s() {}\n}\n".formatted(table.keysClass())).toString();
  }

  /// The tables are constants, because opening a resource would slow the start of a broker down.
  private static String tables(Map<Table, List<Setting>> tables) {
    Set<String> givers =
        tables.values().stream()
            .flatMap(List::stream)
            .filter(Setting::hasKey)
            .flatMap(Setting::synonyms)
            .collect(Collectors.toSet());
    StringBuilder source = new StringBuilder("/// The tables of settings.\nfinal class Tables {\n");
    tables.forEach(
        (table, settings) -> {
          source.append(
              "  static final ConfigTable %s = ConfigTable.of(\"\"\"\n"
                  .formatted(constant(table.file())));
          for (Setting setting : settings) {
            boolean isGiver = table.equals(TABLES.getFirst()) && givers.contains(setting.name());
            source
                .append("      ")
                .append(setting.line(setting.hasKey() || isGiver).replace("\\", "\\\\"))
                .append('\n');
          }
          source.append("      \"\"\", \"%s\");\n\n".formatted(table.noun()));
        });
    return source.append("  private Tables() {}\n}\n").toString();
  }

  private static String constant(String name) {
    return name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
  }
}
