package io.millrace.cli;

import java.util.LinkedHashSet;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/// Writes the manual page millrace(1) from the help texts. The build of the Debian package runs it.
public final class ManualPage {
  private ManualPage() {}

  public static void main(String[] args) {
    CommandLine root = Millrace.commandLine(List.of("completion"));
    StringBuilder page =
        new StringBuilder(
            """
        .TH MILLRACE 1
        .SH NAME
        millrace \\- streaming log that speaks the Kafka protocol
        .SH SYNOPSIS
        """);
    appendHelp(root, page);
    page.append(".SH COMMANDS\n");
    appendSubcommands(root, page);
    page.append(
        """
        .SH FILES
        .TP
        .I /etc/millrace/server.properties
        The settings of the service.
        .TP
        .I /etc/default/millrace
        Its environment variables.
        .TP
        .I /var/lib/millrace
        Its data.
        .TP
        .I /usr/share/doc/millrace
        The manual.
        """);
    System.out.print(page);
  }

  private static void appendSubcommands(CommandLine parent, StringBuilder page) {
    // Aliases map to the same command.
    for (CommandLine command : new LinkedHashSet<>(parent.getSubcommands().values())) {
      page.append(".SS ").append(escaped(command.getCommandSpec().qualifiedName())).append('\n');
      appendHelp(command, page);
      appendSubcommands(command, page);
    }
  }

  private static void appendHelp(CommandLine command, StringBuilder page) {
    page.append(".nf\n");
    command
        .getUsageMessage(Help.Ansi.OFF)
        .lines()
        .forEach(line -> page.append("\\&").append(escaped(line)).append('\n'));
    page.append(".fi\n");
  }

  private static String escaped(String text) {
    return text.replace("\\", "\\e").replace("-", "\\-");
  }
}
