package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.ClientCommands;
import io.millrace.cli.Millrace;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/// A command line that runs in this process, as the main class runs it.
final class Typed {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();
  private final List<String> words;
  private byte[] input = {};
  private boolean isAtTerminal;

  Typed(String... words) {
    this.words = List.of(words);
  }

  Typed input(byte[] bytes) {
    input = bytes;
    return this;
  }

  Typed input(String text) {
    return input(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Has standard error count as a terminal.
  Typed atTerminal() {
    isAtTerminal = true;
    return this;
  }

  int run() {
    CommandLine command = Millrace.commandLine(words).setErr(new PrintWriter(err, true));
    ClientCommands.redirect(command, new ByteArrayInputStream(input), out);
    for (CommandLine each : command.getSubcommands().values()) {
      if (isAtTerminal && each.getCommand() instanceof ClientCommand client) {
        client.showProgressOn(new PrintWriter(new StringWriter()));
      }
    }
    return command.execute(words.toArray(String[]::new));
  }

  /// Runs it, and returns its output.
  String good() {
    int exitCode = run();
    assertThat(exitCode).as(err()).isZero();
    return out();
  }

  /// Runs it, and returns the line about its failure.
  String fails() {
    int exitCode = run();
    assertThat(exitCode).as(err()).isIn(1, 3);
    assertThat(err()).hasLineCount(1);
    return err();
  }

  /// Runs it, and returns its standard error.
  String notices() {
    var _ = good();
    return err();
  }

  String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  String err() {
    return err.toString();
  }
}
