package io.millrace.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Turns the name in a certificate into that of a user, as `ssl.principal.mapping.rules` says
/// (KIP-371): `RULE:pattern/replacement/L,DEFAULT`. The first rule counts whose pattern fits the
/// whole name. `L` and `U` make the result lower or upper case; `DEFAULT` takes the name as it is.
/// A name that no rule fits has no user.
public final class CertificateNames {
  /// One element of the list, which may be empty.
  private static final Pattern RULE =
      Pattern.compile(
          "\\s*(?:(DEFAULT)|RULE:((?:\\\\.|[^\\\\/])*+)/((?:\\\\.|[^\\\\/])*+)/([LU]?))?\\s*(?:,|\\z)");

  /// An escaped character, or a reference to a group with the first digit of its number.
  private static final Pattern REFERENCE = Pattern.compile("\\\\.|\\$(\\d)");

  private static final Rule AS_IT_IS = new Rule(Pattern.compile("(?s)^.*$"), "$0", "");

  /// Takes every name as it is.
  static final CertificateNames DEFAULT = new CertificateNames(List.of(AS_IT_IS));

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

  private CertificateNames(List<Rule> rules) {
    this.rules = rules;
  }

  /// Throws `IllegalArgumentException` if it is no list of rules.
  static CertificateNames parse(String text) {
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
    return new CertificateNames(rules);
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
      // Tries the replacement now, on an alternative that always matches.
      var _ = Pattern.compile("|" + pattern.pattern()).matcher("").replaceFirst(replacement);
    } catch (IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("no such group in " + written, e);
    }
    return new Rule(pattern, replacement, letters);
  }

  /// The name of the user; empty if no rule fits.
  public Optional<String> find(String distinguishedName) {
    return rules.stream().flatMap(rule -> rule.apply(distinguishedName).stream()).findFirst();
  }

  /// The name of the user of a connection. A listener has refused those for which no rule fits.
  public String user(String distinguishedName) {
    return find(distinguishedName)
        .orElseThrow(() -> new IllegalStateException("no rule fits " + distinguishedName));
  }
}
