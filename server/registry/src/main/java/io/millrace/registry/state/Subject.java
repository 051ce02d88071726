package io.millrace.registry.state;

import java.util.Comparator;

/// A subject, or with an empty name a whole context. Its text is `name` in the default context, and
/// `:.context:name` in others.
///
/// @param context begins with a dot
public record Subject(String context, String name) implements Comparable<Subject> {
  public static final String DEFAULT_CONTEXT = ".";

  /// In a prefix, stands for all contexts.
  public static final String ANY_CONTEXT = "*";

  /// The default context, whose settings the API calls global.
  public static final Subject TOP = new Subject(DEFAULT_CONTEXT, "");

  /// Has the settings for all contexts.
  public static final Subject GLOBAL = new Subject(".__GLOBAL", "");

  private static final Comparator<Subject> ORDER =
      Comparator.comparing(Subject::context).thenComparing(Subject::name);

  public static Subject parse(String text) {
    return parse(text, DEFAULT_CONTEXT);
  }

  /// Parses a subject, which is in `context` unless it names another.
  public static Subject parse(String text, String context) {
    if (!text.startsWith(":.") && !text.startsWith(":*:")) {
      return new Subject(context, text);
    }
    int end = text.indexOf(':', 1);
    return end < 0
        ? new Subject(text.substring(1), "")
        : new Subject(text.substring(1, end), text.substring(end + 1));
  }

  public boolean isContext() {
    return name.isEmpty();
  }

  /// The context of this subject.
  public Subject scope() {
    return new Subject(context, "");
  }

  @Override
  public int compareTo(Subject other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return context.equals(DEFAULT_CONTEXT) ? name : ":" + context + ":" + name;
  }
}
