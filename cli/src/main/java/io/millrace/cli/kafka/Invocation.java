package io.millrace.cli.kafka;

import io.millrace.schema.text.Printable;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One run of a tool: its arguments and its standard streams.
record Invocation(
    String tool, List<String> args, InputStream in, PrintStream out, PrintStream err) {
  /// Prints one line on standard error.
  void say(@Nullable String message) {
    out.flush();
    err.println(
        (tool.startsWith("-") ? "millrace" : Printable.message(tool))
            + ": "
            + Printable.message(message));
  }

  /// Returns the first argument, which must be one of `supported`.
  String subcommand(String... supported) {
    if (args.isEmpty() || args.getFirst().startsWith("-")) {
      throw new IllegalArgumentException(
          "the first argument must be " + String.join(" or ", supported));
    }
    if (!List.of(supported).contains(args.getFirst())) {
      throw Flags.unsupported("the command " + args.getFirst());
    }
    return args.getFirst();
  }

  List<String> afterSubcommand() {
    return args.subList(1, args.size());
  }
}
