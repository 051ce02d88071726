package io.millrace.cli.client;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Converters for numeric options with an optional unit.
public final class Amounts {
  private Amounts() {}

  /// `100` or `100/s`.
  public static final class PerSecond implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return number(text, "/s", "100 or 100/s");
    }
  }

  /// `2` or `2s`.
  public static final class Seconds implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return number(text, "s", "2 or 2s");
    }
  }

  private static int number(String text, String unit, String example) {
    try {
      return Integer.parseInt(
          text, 0, text.length() - (text.endsWith(unit) ? unit.length() : 0), 10);
    } catch (NumberFormatException e) {
      throw new TypeConversionException("'" + text + "' is not a whole number such as " + example);
    }
  }
}
