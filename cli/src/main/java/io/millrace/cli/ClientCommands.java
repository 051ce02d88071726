package io.millrace.cli;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.group.GroupDescribe;
import io.millrace.cli.group.GroupLag;
import io.millrace.cli.group.GroupList;
import io.millrace.cli.topic.TopicCreate;
import io.millrace.cli.topic.TopicDescribe;
import io.millrace.cli.topic.TopicList;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// Shortcuts for the most frequently used commands, which start faster without the full picocli
/// model.
public final class ClientCommands {
  private ClientCommands() {}

  /// Whether the arguments name a client command, or no command at all.
  public static boolean isClientCommand(List<String> args) {
    return args.isEmpty()
        || switch (args.getFirst()) {
          case "topic",
              "produce",
              "consume",
              "tail",
              "group",
              "find",
              "copy",
              "schema",
              "config",
              "user",
              "whoami",
              "kafka",
              "acl" ->
              true;
          case "completion", "profile", "--help", "-h", "--version", "-V" -> true;
          default -> false;
        };
  }

  /// Replaces standard input and output for a command and its subcommands.
  public static void redirect(CommandLine command, InputStream in, OutputStream out) {
    if (command.getCommand() instanceof ClientCommand client) {
      client.readFrom(in);
      client.printTo(out);
    }
    command.getSubcommands().values().forEach(each -> redirect(each, in, out));
  }

  /// Returns the command with these two words, or null if it has no shortcut.
  public static @Nullable Object find(String first, String second) {
    return switch (first + " " + second) {
      case "topic list", "topic ls" -> new TopicList();
      case "topic create" -> new TopicCreate();
      case "topic describe" -> new TopicDescribe();
      case "group list", "group ls" -> new GroupList();
      case "group describe" -> new GroupDescribe();
      case "group lag" -> new GroupLag();
      default -> null;
    };
  }
}
