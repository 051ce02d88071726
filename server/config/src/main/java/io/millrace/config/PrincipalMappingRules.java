package io.millrace.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Maps the distinguished name of a certificate to a user name by `ssl.principal.mapping.rules`
/// (KIP-371): `RULE:pattern/replacement/L,DEFAULT`. The first rule whose pattern matches the whole
/// name applies. `L` and `U` convert the result to lower or upper case; `DEFAULT` keeps the name
/// unchanged. A name that no rule matches has no user.
public final class PrincipalMappingRules {
  /// One element of the list, which may be empty.
  private static final Pattern RULE =
      Pattern.compile(
          "\\s*(?:(DEFAULT)|RULE:((?:\\\\.|[^\\\\/])*+)/((?:\\\\.|[^\\\\/])*+)/([LU]?))?\\s*(?:,|\\z)");

  /// An escaped character, or a reference to a group with the first digit of its number.
  private static final Pattern REFERENCE = Pattern.compile("\\\\.|\\$(\\d)");

  private static final Rule AS_IT_IS = new Rule(Pattern.compile("(?s)^.*$"), "$0", "");

  /// Keeps every name unchanged.
  static final PrincipalMappingRules DEFAULT = new PrincipalMappingRules(List.of(AS_IT_IS));

  private final List<Rule> rules;

  private record Rule(Pattern pattern, String replacement, String letters) {
    /// Replaces every match, as Kafka does: ACLs written for Kafka name the result of that.
    Optional<String> apply(String distinguishedName) {
      Matcher matcher = pattern.matcher(distinguishedName);
      if (!matcher.matches()) {
        return Optional.empty();
      }
      String name = matcher.replaceAll(replacement);
      return Optional.of(
          switch (letters) {
            case "L" -> name.toLowerCase(Locale.ROOT);
            case "U" -> name.toUpperCase(Locale.ROOT);
            default -> name;
          });
    }
  }

  private PrincipalMappingRules(List<Rule> rules) {
    this.rules = rules;
  }

  /// Throws `IllegalArgumentException` if the text is not a list of rules.
  static PrincipalMappingRules parse(String text) {
    List<Rule> rules = new ArrayList<>();
    Matcher rule = RULE.matcher(text);
    for (int next = 0; next < text.length(); next = rule.end()) {
      if (!rule.region(next, text.length()).lookingAt()) {
        throw new IllegalArgumentException("not a list of rules: " + text);
      }
      if (rule.group(1) != null) {
        rules.add(AS_IT_IS);
      } else if (rule.group(2) != null) {
        rules.add(rule(Pattern.compile(rule.group(2)), rule.group(3), rule.group(4)));
      }
    }
    return new PrincipalMappingRules(rules);
  }

  /// As in Kafka, a reference to a group that the pattern lacks stays as text.
  private static Rule rule(Pattern pattern, String written, String letters) {
    int groups = pattern.matcher("").groupCount();
    String replacement =
        REFERENCE
            .matcher(written)
            .replaceAll(
                found -> {
                  boolean isText =
                      groups > 0
                          && found.group(1) != null
                          && Integer.parseInt(found.group(1)) > groups;
                  return Matcher.quoteReplacement((isText ? "\\" : "") + found.group());
                });
    try {
      // Validates the replacement now, against an alternative that always matches.
      var _ = Pattern.compile("|" + pattern.pattern()).matcher("").replaceFirst(replacement);
    } catch (IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("no such group in " + written, e);
    }
    return new Rule(pattern, replacement, letters);
  }

  /// Returns the user name; empty if no rule matches.
  public Optional<String> find(String distinguishedName) {
    return rules.stream().flatMap(rule -> rule.apply(distinguishedName).stream()).findFirst();
  }

  /// Returns the user name of a connection. The listener has already rejected names that no rule
  /// matches.
  public String user(String distinguishedName) {
    return find(distinguishedName)
        .orElseThrow(() -> new IllegalStateException("no rule matches " + distinguishedName));
  }
}
