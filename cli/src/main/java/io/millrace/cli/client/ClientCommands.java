package io.millrace.cli.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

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

  /// Null if it is none of them.
  public static @Nullable Object find(String first, String second) {
    return switch (first + " " + second) {
      case "topic list" -> new TopicList();
      case "topic create" -> new TopicCreate();
      case "topic describe" -> new TopicDescribe();
      case "group list" -> new GroupList();
      case "group describe" -> new GroupDescribe();
      case "group lag" -> new GroupLag();
      default -> null;
    };
  }
}
