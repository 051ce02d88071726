package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;

final class MillraceCommandTest {
  @Test
  void theListOfCommandsIsWhatTheyCallThemselves() {
    for (MillraceCommand.Listed each : MillraceCommand.COMMANDS) {
      Command declared = each.command().getAnnotation(Command.class);
      assertThat(declared.name()).isEqualTo(each.name());
      assertThat(declared.description()).as(each.name()).containsExactly(each.summary());
    }
  }

  /// The help of a command needs its options, and the list only names.
  @Test
  void helpIsTheSameWhicheverCommandIsUsed() {
    String help = MillraceCommand.commandLine("").getUsageMessage(CommandLine.Help.Ansi.OFF);
    assertThat(help).contains("-V, --version   Print version information and exit.", "  topic ");
    assertThat(MillraceCommand.commandLine(null).getUsageMessage(CommandLine.Help.Ansi.OFF))
        .isEqualTo(help);
  }

  @Test
  @Tag("slow")
  void everyCommandHasExamplesThatParse() {
    CommandLine all = MillraceCommand.commandLine(null);
    Examples.addTo(all);
    for (CommandLine command : all.getSubcommands().values()) {
      if (!List.of("bench", "chaos").contains(command.getCommandName())) {
        assertThat(command.getUsageMessage()).contains("Examples:");
        command
            .getSubcommands()
            .values()
            .forEach(each -> assertThat(each.getUsageMessage()).contains("Examples:"));
      }
    }
    for (String line : Examples.LINES) {
      String arguments = line.replaceAll(".*millrace | > .*", "").replaceAll("'[^']*'", "word");
      String[] words = arguments.split(" ", -1);
      assertThat(MillraceCommand.commandLine(words[0]).parseArgs(words).hasSubcommand()).isTrue();
    }
  }

  @Test
  void argumentsThatTheLocaleHasDamagedAreRecoveredOrRefused() {
    List<String> damaged = List.of("-k", "m\ufffd\ufffdller", "");
    String line = "java\0Main\0-k\0m\u00fcller\0\0";
    assertThat(Arguments.recover(damaged, line.getBytes(StandardCharsets.UTF_8)))
        .containsExactly("-k", "m\u00fcller", "");
    assertThatThrownBy(() -> Arguments.recover(damaged, line.getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessageContaining("is not UTF-8");
  }

  @Test
  void fishCompletesCommandsOptionsAndValues() {
    StringWriter script = new StringWriter();
    MillraceCommand.commandLine(null).setOut(new PrintWriter(script)).execute("completion", "fish");
    assertThat(script.toString())
        .contains(
            "-n '__millrace_at' -f -a topic ",
            "-n '__millrace_at group' -f -a list ",
            "-n '__millrace_in group list' -l lagging -d ",
            "-n '__millrace_in consume' -l decode -x -a 'auto text hex base64 avro'",
            "-l config -r -d 'Settings for TLS and authentication, as Kafka\\'s tools take them'\n");
  }
}
