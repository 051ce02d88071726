package io.millrace.manual;

import java.util.List;
import java.util.regex.Pattern;

/// Compares real output with what a page shows.
final class ShownOutput {
  private ShownOutput() {}

  static void compare(String place, String shown, String printed, List<Pattern> varying) {
    for (Pattern value : varying) {
      if (!value.matcher(shown).find()) {
        throw new AssertionError(place + ": the output has no " + value + ". Remove that rule.");
      }
    }
    if (!mask(shown, varying).equals(mask(printed, varying))) {
      throw new AssertionError(
          "%s: the page shows%n%s%nbut the output is%n%s".formatted(place, shown, printed));
    }
  }

  private static String mask(String output, List<Pattern> varying) {
    // A reader cannot see spaces at the end of a line.
    String masked = output.replaceAll("(?m) +$", "").stripTrailing();
    for (int i = 0; i < varying.size(); i++) {
      masked = varying.get(i).matcher(masked).replaceAll("<value" + i + ">");
    }
    return masked;
  }
}
