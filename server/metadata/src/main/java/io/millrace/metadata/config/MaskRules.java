package io.millrace.metadata.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The value of `console.mask`: which fields of a topic's records the console hides from whom.
///
/// Semicolons separate rules. A rule is `FIELDS [for PRINCIPALS] [except PRINCIPALS]`, such as
/// `value.card, key for Group:support except User:ann`. A word with a space, a comma or a semicolon
/// is in double quotes.
public final class MaskRules {
  /// The fields that hide all of a record.
  public static final List<String> EVERYTHING = List.of("header", "key", "value");

  private static final int MAX_CHARS = 10_000;
  private static final Pattern WORD =
      Pattern.compile("\\G[\\s,]*+(?:\"([^\"]++)\"|([^\\s,;\"]++|;))(?:(?<=;)|(?=[\\s,;]|$))");

  /// A step that would be an index, a wildcard or another language's syntax matches no field.
  private static final String STEP = "(?!(-?\\d++|\\$|[-_]++)(\\.|$)|/)[^.*?|,;'\\[\\]]++(?<!:)";

  private static final Pattern FIELD =
      Pattern.compile("(?!.* (for|except) )(key|value|header)(\\." + STEP + ")*+");

  /// Quotes around several principals would make one name of them.
  private static final Pattern PRINCIPAL =
      Pattern.compile("User:\\*|(User|Group):(?!.*[ ,;](User|Group):)[^*]++");

  private static final String EXAMPLE =
      "must be like 'value.card, header.token for Group:support except User:ann', but ";

  /// @param included empty for everybody
  private record Rule(List<String> fields, List<String> included, List<String> excepted) {}

  private final List<Rule> rules;

  private MaskRules(List<Rule> rules) {
    this.rules = rules;
  }

  /// Throws `IllegalArgumentException` with a phrase that follows the value in a sentence.
  public static MaskRules parse(String text) {
    if (text.length() > MAX_CHARS) {
      throw new IllegalArgumentException("must have at most " + MAX_CHARS + " characters");
    }
    List<Rule> rules = new ArrayList<>();
    List<String> words = new ArrayList<>();
    Matcher next = WORD.matcher(text);
    int end = 0;
    for (; next.find(); end = next.end()) {
      if (";".equals(next.group(2))) {
        addRule(words, rules);
        words.clear();
      } else {
        words.add(Objects.requireNonNullElse(next.group(1), next.group(2)));
      }
    }
    if (!text.substring(end).replace(',', ' ').isBlank()) {
      throw new IllegalArgumentException(EXAMPLE + "double quotes do not enclose a whole word");
    }
    addRule(words, rules);
    return new MaskRules(rules);
  }

  private static void addRule(List<String> words, List<Rule> rules) {
    if (words.isEmpty()) {
      return;
    }
    int except = words.contains("except") ? words.indexOf("except") : words.size();
    int included = words.subList(0, except).contains("for") ? words.indexOf("for") : except;
    if (included == 0) {
      throw new IllegalArgumentException(EXAMPLE + "a rule names no field");
    }
    rules.add(
        new Rule(
            checked(
                words.subList(0, included), FIELD, "a path that begins with key, value or header"),
            principals(words.subList(included, except)),
            principals(words.subList(except, words.size()))));
  }

  /// @param clause empty, or a keyword and what follows it
  private static List<String> principals(List<String> clause) {
    if (clause.size() == 1) {
      throw new IllegalArgumentException(EXAMPLE + "nobody follows '" + clause.getFirst() + "'");
    }
    return checked(clause.stream().skip(1).toList(), PRINCIPAL, "User:NAME or Group:NAME");
  }

  private static List<String> checked(List<String> words, Pattern form, String expected) {
    for (String word : words) {
      if (!form.matcher(word).matches()) {
        throw new IllegalArgumentException(
            EXAMPLE
                + "'"
                + word
                + "' is not "
                + expected
                + ", without wildcards or indexes. Quotes may enclose only one");
      }
    }
    return List.copyOf(words);
  }

  /// Returns the fields that are hidden from a user, in alphabetical order.
  public List<String> fieldsFor(String user, Collection<String> groups) {
    Set<String> principals = new HashSet<>(List.of("User:*", "User:" + user));
    groups.forEach(group -> principals.add("Group:" + group));
    return rules.stream()
        .filter(rule -> rule.included.isEmpty() || !Collections.disjoint(principals, rule.included))
        .filter(rule -> Collections.disjoint(principals, rule.excepted))
        .flatMap(rule -> rule.fields.stream())
        .distinct()
        .sorted()
        .toList();
  }
}
