package io.millrace.cli.client;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// The commands that people type most, by their two words.
public final class ClientCommands {
  private ClientCommands() {}

  /// Whether the arguments are those of a command that only asks a cluster, or of none.
  public static boolean arePart(List<String> args) {
    return args.isEmpty()
        || switch (args.getFirst()) {
          case "topic",
              "produce",
              "consume",
              "tail",
              "group",
              "find",
              "copy",
              "config",
              "user",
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

  /// Null if it is none of them.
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
