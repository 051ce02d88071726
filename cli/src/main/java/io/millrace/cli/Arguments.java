package io.millrace.cli;

import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Recovers arguments that the JVM could not decode with its locale. It replaces such bytes with
/// U+FFFD, which would make different keys one key.
final class Arguments {
  private static final char REPLACEMENT = '\uFFFD';

  private Arguments() {}

  /// Returns the arguments as they were typed.
  ///
  /// @throws IllegalArgumentException with a message for the user if one of them is not UTF-8
  static List<String> asTyped(List<String> decoded) {
    for (String each : decoded) {
      if (each.indexOf(REPLACEMENT) >= 0) {
        try {
          return recover(decoded, Files.readAllBytes(Path.of("/proc/self/cmdline")));
        } catch (IOException e) {
          throw unreadable(each);
        }
      }
    }
    return decoded;
  }

  /// @param commandLine the arguments of the process, each terminated by a zero byte
  static List<String> recover(List<String> decoded, byte[] commandLine) {
    String[] words = new String(commandLine, StandardCharsets.ISO_8859_1).split("\0", -1);
    int first = words.length - 1 - decoded.size();
    List<String> typed = new ArrayList<>(decoded);
    for (int i = 0; i < typed.size(); i++) {
      String damaged = decoded.get(i);
      if (damaged.indexOf(REPLACEMENT) >= 0) {
        if (first < 0) {
          throw unreadable(damaged);
        }
        ByteBuffer bytes = StandardCharsets.ISO_8859_1.encode(words[first + i]);
        typed.set(i, Printable.utf8(bytes).orElseThrow(() -> unreadable(damaged)));
      }
    }
    return typed;
  }

  private static IllegalArgumentException unreadable(String argument) {
    return new IllegalArgumentException(
        "the argument '"
            + Printable.message(argument)
            + "' is not UTF-8. Set LC_ALL to the locale of the terminal, or give bytes as base64 with -i jsonl");
  }
}
