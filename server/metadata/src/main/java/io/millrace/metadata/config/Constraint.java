package io.millrace.metadata.config;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// The allowed values of a setting, within its type. The tables write them as `any`, `>= 1`,
/// `1..9`, `1..9 or -1`, `of a, b` (of a list: of its elements), `some of a, b` (a list that is not
/// empty), `any case of a, b`, `not empty`, `unique` (a list in which repeated elements count
/// once), `throttled replicas`, `counts of hosts`, `client patterns`, `offset reset` or `mask
/// rules`.
sealed interface Constraint {

  /// Returns why a parsed value is not allowed, phrased to follow the value in a sentence; empty if
  /// it is allowed.
  Optional<String> validationError(Object value);

  /// Removes duplicates from a list. Lists of free text stay as they are.
  default Object normalized(Object value) {
    return value;
  }

  private static Object withoutRepetitions(Object value) {
    return value instanceof List<?> elements ? elements.stream().distinct().toList() : value;
  }

  static Constraint parse(String text) {
    if (text.startsWith(">= ")) {
      return new Range(
          Double.parseDouble(text.substring(3)),
          OptionalDouble.empty(),
          OptionalDouble.empty(),
          text.substring(3),
          "");
    }
    if (text.startsWith("of ")) {
      return new OneOf(List.of(text.substring(3).split(", ", -1)), false);
    }
    if (text.startsWith("some of ")) {
      return new SomeOf(List.of(text.substring(8).split(", ", -1)));
    }
    if (text.startsWith("any case of ")) {
      return new OneOf(List.of(text.substring(12).split(", ", -1)), true);
    }
    return switch (text) {
      case "any" -> new Anything();
      case "not empty" -> new NotEmpty();
      case "unique" -> new Unique();
      case "unique, not empty" -> new UniqueNotEmpty();
      case "throttled replicas" -> new ThrottledReplicas();
      case "counts of hosts" -> new CountsOfHosts();
      case "client patterns" -> new ClientPatterns();
      case "offset reset" -> new OffsetReset();
      case "mask rules" -> new Masks();
      default -> parseRange(text);
    };
  }

  private static Constraint parseRange(String text) {
    List<String> parts = Arrays.asList(text.split("\\.\\.| or ", -1));
    if (parts.size() < 2) {
      throw new IllegalArgumentException("'" + text + "' is not a constraint");
    }
    OptionalDouble exception =
        parts.size() > 2
            ? OptionalDouble.of(Double.parseDouble(parts.get(2)))
            : OptionalDouble.empty();
    return new Range(
        Double.parseDouble(parts.get(0)),
        OptionalDouble.of(Double.parseDouble(parts.get(1))),
        exception,
        parts.get(0),
        text.substring(parts.get(0).length() + 2));
  }

  /// All values of the type.
  record Anything() implements Constraint {
    @Override
    public Optional<String> validationError(Object value) {
      return Optional.empty();
    }
  }

  /// A number between two bounds, or one special value. Every bound in the tables is a whole number
  /// below 2^53 or a short fraction, so comparing them as doubles is exact.
  record Range(
      double lowest,
      OptionalDouble highest,
      OptionalDouble exception,
      String lowestText,
      String rest)
      implements Constraint {
    @Override
    public Optional<String> validationError(Object value) {
      double number = ((Number) value).doubleValue();
      boolean allowed =
          (number >= lowest && (highest.isEmpty() || number <= highest.getAsDouble()))
              || (exception.isPresent() && number == exception.getAsDouble());
      if (allowed) {
        return Optional.empty();
      }
      return Optional.of(
          highest.isEmpty()
              ? "must be at least " + lowestText
              : "must be from " + lowestText + " to " + rest);
    }
  }

  /// One of a fixed set of words, or a list of them.
  record OneOf(List<String> words, boolean anyCase) implements Constraint {
    @Override
    public Object normalized(Object value) {
      return withoutRepetitions(value);
    }

    @Override
    public Optional<String> validationError(Object value) {
      if (value instanceof List<?> elements) {
        return elements.stream().allMatch(words::contains)
            ? Optional.empty()
            : Optional.of("may only contain " + String.join(", ", words));
      }
      String word = value.toString();
      boolean allowed =
          anyCase ? words.contains(word.toUpperCase(Locale.ROOT)) : words.contains(word);
      return allowed ? Optional.empty() : Optional.of("must be one of " + String.join(", ", words));
    }
  }

  /// A non-empty list of words from a fixed set.
  record SomeOf(List<String> words) implements Constraint {
    @Override
    public Object normalized(Object value) {
      return withoutRepetitions(value);
    }

    @Override
    public Optional<String> validationError(Object value) {
      return new NotEmpty()
          .validationError(value)
          .or(() -> new OneOf(words, false).validationError(value));
    }
  }

  /// Anything but an empty text or list.
  record NotEmpty() implements Constraint {
    @Override
    public Optional<String> validationError(Object value) {
      boolean isEmpty = value instanceof List<?> list ? list.isEmpty() : value.equals("");
      return isEmpty ? Optional.of("must not be empty") : Optional.empty();
    }
  }

  /// A list without empty elements, in which repeated elements count once.
  record Unique() implements Constraint {
    @Override
    public Object normalized(Object value) {
      return withoutRepetitions(value);
    }

    @Override
    public Optional<String> validationError(Object value) {
      return ((List<?>) value).contains("")
          ? Optional.of("must not have empty elements")
          : Optional.empty();
    }
  }

  /// A [Unique] list with at least one element.
  record UniqueNotEmpty() implements Constraint {
    @Override
    public Object normalized(Object value) {
      return withoutRepetitions(value);
    }

    @Override
    public Optional<String> validationError(Object value) {
      Optional<String> violation = new NotEmpty().validationError(value);
      return violation.isPresent() ? violation : new Unique().validationError(value);
    }
  }

  /// `*`, or pairs `partition:broker`.
  record ThrottledReplicas() implements Constraint {
    private static final Pattern PAIR = Pattern.compile("\\d+:\\d+");

    @Override
    public Optional<String> validationError(Object value) {
      List<?> elements = (List<?>) value;
      boolean allowed =
          elements.equals(List.of("*"))
              || elements.stream().allMatch(each -> PAIR.matcher(each.toString()).matches());
      return allowed
          ? Optional.empty()
          : Optional.of("must be '*' or a list of partition:broker pairs such as 0:1,1:2");
    }
  }

  /// Pairs `host:count`, separated by commas.
  record CountsOfHosts() implements Constraint {
    private static final Pattern PAIR = Pattern.compile("[^\\s,]+:(\\d{1,10})");

    @Override
    public Optional<String> validationError(Object value) {
      String text = value.toString();
      boolean allowed =
          text.isBlank()
              || Arrays.stream(text.split(",", -1))
                  .map(pair -> PAIR.matcher(pair.strip()))
                  .allMatch(
                      pair -> pair.matches() && Long.parseLong(pair.group(1)) <= Integer.MAX_VALUE);
      return allowed
          ? Optional.empty()
          : Optional.of("must be host:count pairs such as 10.0.0.7:100,backup.example:5");
    }
  }

  /// The text of [MaskRules].
  record Masks() implements Constraint {
    @Override
    public Optional<String> validationError(Object value) {
      try {
        var _ = MaskRules.parse(value.toString());
        return Optional.empty();
      } catch (IllegalArgumentException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
  }

  /// Pairs `parameter=pattern` that select clients (KIP-714).
  record ClientPatterns() implements Constraint {
    private static final List<String> PARAMETERS =
        List.of(
            "client_instance_id",
            "client_id",
            "client_software_name",
            "client_software_version",
            "client_source_address",
            "client_source_port");

    /// Limits the recursion of the pattern compiler, which calls itself for every bracket.
    private static final int LONGEST_PATTERN = 1_000;

    @Override
    public Optional<String> validationError(Object value) {
      return ((List<?>) value).stream().allMatch(each -> isPair(each.toString()))
          ? Optional.empty()
          : Optional.of(
              "must be pairs such as client_id=app-.*, of a regular expression and one of "
                  + String.join(", ", PARAMETERS));
    }

    private static boolean isPair(String text) {
      String[] parts = text.split("=", -1);
      if (parts.length != 2
          || parts[1].length() > LONGEST_PATTERN
          || !PARAMETERS.contains(parts[0].strip())) {
        return false;
      }
      try {
        Pattern.compile(parts[1].strip());
        return true;
      } catch (PatternSyntaxException e) {
        return false;
      }
    }
  }

  /// `latest`, `earliest` or `by_duration:` and an ISO-8601 duration that is not negative.
  record OffsetReset() implements Constraint {
    private static final String BY_DURATION = "by_duration:";

    @Override
    public Optional<String> validationError(Object value) {
      String text = value.toString().toLowerCase(Locale.ROOT);
      if (text.equals("latest") || text.equals("earliest")) {
        return Optional.empty();
      }
      if (text.startsWith(BY_DURATION)) {
        try {
          if (!Duration.parse(text.substring(BY_DURATION.length())).isNegative()) {
            return Optional.empty();
          }
        } catch (DateTimeParseException e) {
          return violationAboutAll();
        }
      }
      return violationAboutAll();
    }

    private static Optional<String> violationAboutAll() {
      return Optional.of("must be latest, earliest or by_duration:PnDTnHnMn.nS");
    }
  }
}
