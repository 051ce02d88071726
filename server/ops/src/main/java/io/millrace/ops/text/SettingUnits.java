package io.millrace.ops.text;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts `7d` and `1GB` in a setting's value to the number that brokers accept. The setting's
/// name determines the unit.
public final class SettingUnits {
  private static final Pattern AMOUNT = Pattern.compile("(\\d{1,18}(?:\\.\\d{1,9})?) ?([a-z]+)");
  private static final Pattern SIZE_UNIT = Pattern.compile("b|[kmgt](?:i?b|i)?");
  private static final Pattern SIZE_NAME =
      Pattern.compile(".*\\.(?:bytes(?:\\.per\\.second)?|throttled\\.rate|buffer\\.size)");

  private static final Map<String, Long> MILLISECONDS =
      Map.of(
          "ms",
          1L,
          "s",
          1_000L,
          "m",
          60_000L,
          "min",
          60_000L,
          "h",
          3_600_000L,
          "d",
          86_400_000L,
          "w",
          604_800_000L);

  private static final Map<String, Long> NAME_ENDINGS =
      Map.of("ms", 1L, "seconds", 1_000L, "minutes", 60_000L, "hours", 3_600_000L);

  private SettingUnits() {}

  /// Returns the value unchanged unless it is a whole amount of the setting's unit. The broker then
  /// rejects the unconverted value, and names the setting.
  public static String plain(String name, String value) {
    Matcher amount = AMOUNT.matcher(value.strip().toLowerCase(Locale.ROOT));
    // In a time, M may mean months as well as minutes.
    boolean isAmbiguous = value.strip().endsWith("M") && !SIZE_NAME.matcher(name).matches();
    if (!amount.matches() || isAmbiguous) {
      return value;
    }
    Long wanted = NAME_ENDINGS.get(name.substring(name.lastIndexOf('.') + 1));
    Long given = wanted != null ? MILLISECONDS.get(amount.group(2)) : bytes(name, amount.group(2));
    if (given == null) {
      return value;
    }
    BigDecimal[] wholeAndRest =
        new BigDecimal(amount.group(1))
            .multiply(BigDecimal.valueOf(given))
            .divideAndRemainder(BigDecimal.valueOf(wanted == null ? 1 : wanted));
    return wholeAndRest[1].signum() == 0 ? wholeAndRest[0].toBigInteger().toString() : value;
  }

  private static @Nullable Long bytes(String name, String unit) {
    if (!SIZE_NAME.matcher(name).matches() || !SIZE_UNIT.matcher(unit).matches()) {
      return null;
    }
    return 1L << (10 * "bkmgt".indexOf(unit.charAt(0)));
  }
}
