package io.millrace.cli.text;

import io.millrace.schema.text.Printable;
import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The user's terminal, if there is one.
public final class Terminal {
  private Terminal() {}

  @SuppressWarnings("SystemConsoleNull") // the annotations of the JDK still say that it may be
  private static @Nullable Console console() {
    Console console = System.console();
    return console != null && console.isTerminal() ? console : null;
  }

  public static boolean isPresent() {
    return console() != null;
  }

  /// Whether a person has typed this command at a terminal. An interactive shell makes each command
  /// the leader of the terminal's foreground process group, and a script does not. Only Linux
  /// tells.
  public static boolean isCommandTyped() {
    if (!isPresent()) {
      return false;
    }
    try {
      String status = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
      // After the program's name: state, parent, group, session, terminal, foreground group.
      String foreground = status.substring(status.lastIndexOf(')') + 2).split(" ", -1)[5];
      return Long.parseLong(foreground) == ProcessHandle.current().pid();
    } catch (IOException e) {
      return true;
    }
  }

  /// Whether standard input is typed.
  public static boolean hasInput() {
    return isTerminal(0);
  }

  /// Whether standard output goes to a terminal, also if input is redirected.
  public static boolean hasOutput() {
    return isTerminal(1);
  }

  /// Whether standard error goes to a terminal, also if input or output is redirected.
  public static boolean hasErrors() {
    return isTerminal(2);
  }

  /// The JDK reports only whether both input and output are a terminal. Linux reports each
  /// descriptor.
  private static boolean isTerminal(int descriptor) {
    try {
      String device = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
      return device.startsWith("/dev/pts/")
          || device.startsWith("/dev/tty")
          || device.equals("/dev/console");
    } catch (IOException e) {
      return isPresent();
    }
  }

  /// Prompts for a secret without echo. Returns null without a terminal.
  public static @Nullable String readPassword(String question) {
    Console console = console();
    char[] answer =
        console == null ? null : console.readPassword("%s", Printable.message(question));
    return answer == null ? null : new String(answer);
  }

  /// Asks a question that is answered with yes or no. Without a terminal the answer is no.
  public static boolean confirms(String question) {
    Console console = console();
    String answer =
        console == null ? null : console.readLine("%s [y/N] ", Printable.message(question));
    // The next line of a paste, such as `yum update`, must not confirm.
    return answer != null && Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT));
  }
}
