package io.millrace.http;

import java.net.URLDecoder;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The path and the query of a request.
///
/// @param raw as it was sent
/// @param segments the decoded parts of the path, without empty ones. They may contain slashes
public record Target(String raw, List<String> segments, Map<String, List<String>> query) {
  /// Throws [HttpError] if the target is malformed.
  public static Target parse(String raw) {
    String[] parts = raw.split("\\?", 2);
    List<String> segments = new ArrayList<>();
    for (String segment : parts[0].split("/", -1)) {
      if (!segment.isEmpty()) {
        segments.add(decode(segment.replace("+", "%2B")));
      }
    }
    Map<String, List<String>> query = new TreeMap<>();
    for (String pair : parts.length == 1 ? new String[0] : parts[1].split("&", -1)) {
      String[] sides = pair.split("=", 2);
      if (!pair.isEmpty()) {
        query
            .computeIfAbsent(decode(sides[0]), _ -> new ArrayList<>())
            .add(sides.length == 1 ? "" : decode(sides[1]));
      }
    }
    return new Target(raw, List.copyOf(segments), query);
  }

  /// The text has a character for each byte, and `curl` sends UTF-8 without escaping it.
  private static String decode(String text) {
    if (text.chars().allMatch(each -> each < 0x80 && each != '%' && each != '+')) {
      return text;
    }
    try {
      String bytes = URLDecoder.decode(text, StandardCharsets.ISO_8859_1);
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(StandardCharsets.ISO_8859_1.newEncoder().encode(CharBuffer.wrap(bytes)))
          .toString();
    } catch (IllegalArgumentException | CharacterCodingException e) {
      throw new HttpError(
          HttpReply.BAD_REQUEST, "The URL has an invalid percent escape, or is not UTF-8.");
    }
  }

  public String path() {
    return "/" + String.join("/", segments);
  }

  /// The first segment; empty for the root.
  public String head() {
    return segments.isEmpty() ? "" : segments.getFirst();
  }

  /// The last value of a parameter; `otherwise` if it is missing or empty.
  public String text(String name, String otherwise) {
    List<String> values = all(name);
    return values.isEmpty() || values.getLast().isEmpty() ? otherwise : values.getLast();
  }

  public List<String> all(String name) {
    return query.getOrDefault(name, List.of());
  }

  public boolean flag(String name) {
    return text(name, "").equalsIgnoreCase("true");
  }

  /// Throws [HttpError] if the parameter is no whole number from `min` to `max`.
  public int number(String name, int otherwise, int min, int max) {
    String text = text(name, "");
    if (text.isEmpty()) {
      return otherwise;
    } else if (!text.matches("-?\\d{1,10}")
        || Long.parseLong(text) < min
        || Long.parseLong(text) > max) {
      throw new HttpError(
          HttpReply.BAD_REQUEST,
          "%s is '%s', but must be a number from %d to %d.".formatted(name, text, min, max));
    }
    return Integer.parseInt(text);
  }
}
