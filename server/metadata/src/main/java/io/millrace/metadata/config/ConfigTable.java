package io.millrace.metadata.config;

import io.millrace.metadata.config.ConfigDefinition.Related;
import io.millrace.metadata.config.ConfigDefinition.Synonym;
import io.millrace.metadata.config.ConfigDefinition.Trait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The setting definitions of one resource type, by name.
///
/// A table is a file in `src/main/settings`, with one line per setting and these columns, separated
/// by bars: name, type, default (`-` for none), allowed values ([Constraint]), traits and related
/// settings, description. The build generates [Tables] and the typed keys from these files. The
/// traits are:
///
/// - `key`: code reads the setting, so it gets a [ConfigKey]. `duration` asks for a key of type
///   `Duration` instead, and `long` for one of type `Long`
/// - `used`: has an effect. The generator adds this to settings that have a key or that provide the
///   default of one
/// - `internal`: not described to clients
/// - `own`: not a Kafka setting
/// - `per-broker`, `cluster-wide`: may change while the broker runs
/// - `dynamic-only`: not allowed in `server.properties`
/// - `local-only`: only allowed there, although it is dynamic in Kafka, because it names code or
///   files on the broker or is read only at startup
///
/// The traits are followed by the broker settings that affect this one. `=` lists the settings that
/// provide the default; the first one that is set wins. `*60000` converts minutes to milliseconds.
/// `>=` names the setting that holds the minimum, and `<=` the one that holds the maximum.
///
/// A line is parsed on first use. A broker has about 380 settings, but startup needs only a few
/// dozen, and at that time the code is still interpreted.
public final class ConfigTable {
  /// The maximum edit distance at which a known name is suggested.
  private static final int NEAREST_LIMIT = 12;

  private static final List<String> RELATIONS = List.of("=", ">=", "<=");

  private final String noun;
  private final TreeMap<String, Entry> entries = new TreeMap<>();

  /// The same entries, for lookups: names share long prefixes, which makes comparing them slow.
  private final Map<String, Entry> byName = new HashMap<>();

  private ConfigTable(String noun) {
    this.noun = noun;
  }

  /// Reads a table. `noun` is the word for its settings in messages.
  static ConfigTable of(String text, String noun) {
    ConfigTable table = new ConfigTable(noun);
    int start = 0;
    for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
      String line = text.substring(start, end);
      table.entries.put(line.substring(0, line.indexOf('|')).strip(), new Entry(line));
      start = end + 1;
    }
    table.byName.putAll(table.entries);
    return table;
  }

  /// A line of the table, parsed on first use. Two tasks may parse a line at the same time: their
  /// results are equal and immutable.
  private static final class Entry {
    private final String line;
    private volatile @Nullable ConfigDefinition definition;
    private volatile @Nullable Object defaultValue;

    Entry(String line) {
      this.line = line;
    }

    ConfigDefinition definition() {
      ConfigDefinition known = definition;
      if (known == null) {
        known = parse(line);
        definition = known;
      }
      return known;
    }

    @Nullable Object defaultValue() {
      Object known = defaultValue;
      if (known == null) {
        known = definition().defaultValue().orElse(null);
        defaultValue = known;
      }
      return known;
    }
  }

  private static ConfigDefinition parse(String line) {
    String[] columns = line.split("\\|", 6);
    String defaultText = columns[2].strip();
    EnumSet<Trait> traits = EnumSet.noneOf(Trait.class);
    UpdateMode mode = UpdateMode.READ_ONLY;
    List<String> words = List.of(columns[4].strip().split(" ", -1));
    int end = 0;
    while (end < words.size() && !RELATIONS.contains(words.get(end))) {
      switch (words.get(end)) {
        case "used" -> traits.add(Trait.USED);
        case "internal" -> traits.add(Trait.INTERNAL);
        case "own" -> traits.add(Trait.OWN);
        case "dynamic-only" -> traits.add(Trait.DYNAMIC_ONLY);
        case "local-only" -> traits.add(Trait.LOCAL_ONLY);
        case "per-broker" -> mode = UpdateMode.PER_BROKER;
        case "cluster-wide" -> mode = UpdateMode.CLUSTER_WIDE;
        case "" -> {}
        default -> throw new IllegalArgumentException("unknown trait in: " + line);
      }
      end++;
    }
    return new ConfigDefinition(
        columns[0].strip(),
        ConfigType.valueOf(columns[1].strip()),
        switch (defaultText) {
          case "-" -> Optional.empty();
          case "\"\"" -> Optional.of("");
          default -> Optional.of(defaultText);
        },
        Constraint.parse(columns[3].strip()),
        mode,
        traits,
        parseRelated(words.subList(end, words.size())),
        columns[5].strip());
  }

  private static Related parseRelated(List<String> words) {
    List<Synonym> synonyms = new ArrayList<>();
    Optional<String> lowest = Optional.empty();
    Optional<String> highest = Optional.empty();
    String relation = "=";
    for (String word : words) {
      if (RELATIONS.contains(word)) {
        relation = word;
      } else if (relation.equals("=")) {
        synonyms.add(parseSynonym(word));
      } else if (relation.equals(">=")) {
        lowest = Optional.of(word);
      } else {
        highest = Optional.of(word);
      }
    }
    return new Related(List.copyOf(synonyms), lowest, highest);
  }

  private static Synonym parseSynonym(String word) {
    int star = word.indexOf('*');
    return star < 0
        ? new Synonym(word, 1)
        : new Synonym(word.substring(0, star), Long.parseLong(word.substring(star + 1)));
  }

  /// All settings, ordered by name.
  public Collection<ConfigDefinition> keys() {
    List<ConfigDefinition> keys = new ArrayList<>(entries.size());
    for (Entry entry : entries.values()) {
      keys.add(entry.definition());
    }
    return keys;
  }

  public Optional<ConfigDefinition> find(String name) {
    Entry entry = byName.get(name);
    return entry == null ? Optional.empty() : Optional.of(entry.definition());
  }

  /// The setting with that name. Throws an [InvalidConfigException] that names the nearest known
  /// setting.
  public ConfigDefinition get(String name) {
    return entry(name).definition();
  }

  /// The parsed default of a known setting; null if it has none.
  @Nullable Object defaultValue(String name) {
    return entry(name).defaultValue();
  }

  private Entry entry(String name) {
    Entry entry = byName.get(name);
    if (entry == null) {
      throw unknown(name);
    }
    return entry;
  }

  /// Reads and checks a value. Throws [InvalidConfigException] for a wrong value or an unknown
  /// name.
  public Object parse(String name, String text) {
    return get(name).parse(text);
  }

  /// Returns why a value is invalid, as a sentence; empty if it is valid.
  public Optional<String> validationError(String name, String text) {
    try {
      parse(name, text);
      return Optional.empty();
    } catch (InvalidConfigException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /// The exception for a name that is not in the table.
  public InvalidConfigException unknown(String name) {
    return new InvalidConfigException(
        "unknown "
            + noun
            + " '"
            + name
            + "'"
            + inOtherUnit(name)
                .or(() -> nearest(name))
                .map(near -> "; " + suggestion(name, near))
                .orElse(""));
  }

  /// Suggests a known name, and mentions its unit if that differs.
  public static String suggestion(String written, String meant) {
    return "did you mean '" + meant + "'?" + Units.note(written, meant);
  }

  /// The known name that differs from an unknown one only in the unit at its end.
  public Optional<String> inOtherUnit(String name) {
    return Units.variants(name).stream().filter(entries::containsKey).findFirst();
  }

  /// The known name with the fewest edits (Levenshtein) to `name`; empty if none is near.
  public Optional<String> nearest(String name) {
    int limit = Math.min(NEAREST_LIMIT, 1 + name.length() / 3);
    String best = null;
    for (String known : entries.keySet()) {
      int atLeast = Math.abs(name.length() - known.length());
      int distance = atLeast > limit ? atLeast : distance(name, known);
      if (distance <= limit) {
        best = known;
        limit = distance - 1;
      }
    }
    return Optional.ofNullable(best);
  }

  /// The known name that an unknown one was clearly meant to be: they differ by a typo, in case or
  /// separators, or the last word is missing. Stricter than [#nearest], which is only good for a
  /// suggestion: names that may belong to other software are ignored.
  public Optional<String> typo(String name) {
    String plain = name.toLowerCase(Locale.ROOT).replaceAll("[_\\-\\s]", ".");
    if (entries.containsKey(plain)) {
      return Optional.of(plain);
    }
    int limit = name.length() < 6 ? 1 : name.length() < 16 ? 2 : 3;
    Optional<String> near =
        nearest(plain).filter(known -> distance(swapped(plain, known), known) <= limit);
    String longer = entries.higherKey(plain + ".");
    boolean lacksWord =
        longer != null
            && longer.startsWith(plain + ".")
            && longer.indexOf('.', plain.length() + 1) < 0
            && plain.chars().filter(letter -> letter == '.').count() >= 2;
    return near.map(known -> inOtherUnit(plain).orElse(known))
        .or(() -> lacksWord ? Optional.of(longer) : Optional.empty());
  }

  /// Undoes the first swap of two adjacent letters, if there is one. A swap is one typo, but counts
  /// as two edits.
  private static String swapped(String name, String known) {
    for (int i = 0; i + 1 < Math.min(name.length(), known.length()); i++) {
      if (name.charAt(i) != known.charAt(i)) {
        boolean isSwapped =
            name.charAt(i) == known.charAt(i + 1) && name.charAt(i + 1) == known.charAt(i);
        return isSwapped ? known.substring(0, i + 2) + name.substring(i + 2) : name;
      }
    }
    return name;
  }

  private static int distance(String a, String b) {
    int[] above = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      above[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int[] row = new int[b.length() + 1];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = above[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(replaced, Math.min(above[j], row[j - 1]) + 1);
      }
      above = row;
    }
    return above[b.length()];
  }
}
