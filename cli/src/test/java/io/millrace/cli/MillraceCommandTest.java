package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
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
  void fishCompletesCommandsOptionsAndValues() {
    StringWriter script = new StringWriter();
    MillraceCommand.commandLine(null).setOut(new PrintWriter(script)).execute("completion", "fish");
    assertThat(script.toString())
        .contains(
            "-n '__millrace_at' -f -a topic ",
            "-n '__millrace_at group' -f -a list ",
            "-n '__millrace_in group list' -l lagging -d ",
            "-n '__millrace_in consume' -l decode -x -a 'auto text hex base64 avro'",
            "-l config -r -d 'Settings for TLS and logins, as Kafka\\'s tools take them'\n");
  }
}
