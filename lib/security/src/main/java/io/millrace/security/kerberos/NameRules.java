package io.millrace.security.kerberos;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Maps a Kerberos principal to a user name, by `sasl.kerberos.principal.to.local.rules`.
///
/// `RULE:[n:format](pattern)s/from/to/gL` is for principals with n parts. In its format, `$0` is
/// the realm, and `$1` and `$2` are the parts. `DEFAULT` takes the first part in the default realm.
public final class NameRules {
  private static final String DEFAULT = "DEFAULT";
  private static final Pattern RULE =
      Pattern.compile(
          "RULE:\\[(?<parts>\\d+):(?<format>[^]]*)](?:\\((?<filter>[^)]*)\\))?"
              + "(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g?))?/?(?<letters>[LU]?)");
  private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(?:/([^/@]*))?@([^/@]*)");
  private static final Pattern PARAMETER = Pattern.compile("\\$(\\d*)");

  private final List<String> rules;

  /// Checks the rules.
  ///
  /// @throws IllegalArgumentException with the first invalid rule
  public NameRules(List<String> rules) {
    this.rules = List.copyOf(rules);
    for (String text : rules) {
      try {
        if (!text.equals(DEFAULT)) {
          Matcher rule = parse(text);
          Stream.of(rule.group("filter"), rule.group("from"))
              .filter(Objects::nonNull)
              .forEach(Pattern::compile);
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "'" + text + "' must be DEFAULT, or a rule as RULE:[2:$1@$0](pattern)s/from/to/L", e);
      }
    }
  }

  private static Matcher parse(String text) {
    Matcher rule = RULE.matcher(text);
    if (!rule.matches()) {
      throw new IllegalArgumentException(text);
    }
    return rule;
  }

  /// Returns the user name. Empty if no rule matches, or the first that does leaves a `/` or an
  /// `@`.
  public Optional<String> find(String principal, String defaultRealm) {
    Matcher name = PRINCIPAL.matcher(principal);
    if (!name.matches()) {
      return Optional.empty();
    }
    List<String> parts =
        Stream.of(name.group(3), name.group(1), name.group(2)).filter(Objects::nonNull).toList();
    Optional<String> byDefault =
        Optional.of(parts.get(1)).filter(first -> parts.getFirst().equals(defaultRealm));
    try {
      return rules.stream()
          .flatMap(rule -> (rule.equals(DEFAULT) ? byDefault : apply(parse(rule), parts)).stream())
          .findFirst()
          .filter(user -> user.matches("[^/@]+"));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty(); // The rule refers to a part or a group that does not exist.
    }
  }

  private static Optional<String> apply(Matcher rule, List<String> parts) {
    if (Integer.parseInt(rule.group("parts")) != parts.size() - 1) {
      return Optional.empty();
    }
    String name =
        PARAMETER
            .matcher(rule.group("format"))
            .replaceAll(
                found -> Matcher.quoteReplacement(parts.get(Integer.parseInt(found.group(1)))));
    if (rule.group("filter") != null && !name.matches(rule.group("filter"))) {
      return Optional.empty();
    }
    if (rule.group("from") != null) {
      name =
          rule.group("all").isEmpty()
              ? name.replaceFirst(rule.group("from"), rule.group("to"))
              : name.replaceAll(rule.group("from"), rule.group("to"));
    }
    return Optional.of(
        switch (rule.group("letters")) {
          case "L" -> name.toLowerCase(Locale.ROOT);
          case "U" -> name.toUpperCase(Locale.ROOT);
          default -> name;
        });
  }
}
