package io.millrace.cli;

import io.millrace.cli.kafka.KafkaTools;
import io.millrace.cli.log.DetachedOutput;
import io.millrace.cli.log.LineLogging;
import io.millrace.cli.stored.LogVerify;
import io.millrace.cli.text.StandardOutput;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;

/// The main class of the `millrace` command.
///
/// Exit codes: 0 after a clean stop, 1 for a user error (one line on standard error says what is
/// wrong and how to fix it), 2 for a bug (with its stack trace). `log verify` has its own.
public final class Millrace {
  static final int OK = 0;
  static final int FAILED = 1;
  static final int BUG = 2;

  private static final Set<String> VERSION_OPTIONS = Set.of("--version", "-V");

  private Millrace() {}

  /// Runs the command and ends the process with its exit code.
  public static void main(String[] args) {
    // Named, because looking for it on the class path costs some milliseconds.
    System.setProperty("slf4j.provider", LineLogging.NAME);
    // picocli would look for it in every jar.
    System.setProperty("org.fusesource.jansi.Ansi.disable", "true");
    System.setProperty("slf4j.internal.verbosity", "WARN");
    nameSelectors();
    if (args.length > 0 && args[0].equals("server")) {
      DetachedOutput.replaceStandardError();
    }
    List<String> typed;
    try {
      typed = Arguments.asTyped(List.of(args));
    } catch (IllegalArgumentException e) {
      System.err.println("millrace: " + e.getMessage());
      System.exit(FAILED);
      return;
    }
    int exitCode = run(typed);
    DetachedOutput.drainStandardError();
    if (ClientCommands.isClientCommand(List.of(args)) || isAboutMillrace(args)) {
      // Nothing needs cleaning up, and an orderly exit takes 200 ms.
      System.out.flush();
      System.err.flush();
      Runtime.getRuntime().halt(exitCode);
    }
    System.exit(exitCode);
  }

  /// Names the JDK's selector provider. Otherwise the JDK searches every jar for one, which takes a
  /// tenth of a server's start. It still searches where the class has another name, as on macOS.
  private static void nameSelectors() {
    try {
      Class<?> selectors =
          Class.forName("sun.nio.ch.EPollSelectorProvider", false, Object.class.getClassLoader());
      System.setProperty("java.nio.channels.spi.SelectorProvider", selectors.getName());
    } catch (ClassNotFoundException e) {
      // The JDK finds its own.
    }
  }

  /// Whether only a help text or a version was asked for.
  private static boolean isAboutMillrace(String[] args) {
    return args.length > 0 && (args[0].startsWith("-") || args[args.length - 1].equals("--help"));
  }

  static int run(List<String> args) {
    if (!args.isEmpty() && args.getFirst().equals("help")) {
      List<String> asked = new ArrayList<>(args.subList(1, args.size()));
      asked.add("--help");
      return run(asked);
    }
    if (!args.isEmpty() && args.getFirst().equals("kafka")) {
      return KafkaTools.run(args.subList(1, args.size()));
    }
    // picocli needs about 80 ms for a valid command line, even with the AOT cache: half of a start.
    // So it handles only help, versions and errors.
    Optional<ServerOptions> options = ServerOptions.parse(args);
    if (options.isPresent()) {
      return ServerProcess.run(options.get());
    }
    if (args.size() == 1 && VERSION_OPTIONS.contains(args.getFirst())) {
      System.out.println(MillraceCommand.Version.line());
      return OK;
    }
    Object single = args.size() < 2 ? null : ClientCommands.find(args.get(0), args.get(1));
    if (single != null) {
      // Building the model of one command takes a tenth of the time for all of them.
      CommandLine command = new CommandLine(single);
      command.setCommandName("millrace " + args.get(0) + " " + args.get(1));
      return withHandlers(command, args)
          .execute(args.subList(2, args.size()).toArray(String[]::new));
    }
    StandardOutput stdout = new StandardOutput();
    PrintWriter out = new PrintWriter(stdout, true, StandardCharsets.UTF_8);
    CommandLine all = commandLine(args).setOut(out);
    int exitCode = all.execute(args.toArray(String[]::new));
    out.flush();
    try {
      stdout.check();
    } catch (IOException e) {
      if (exitCode == OK && !StandardOutput.isClosedByReader(e)) {
        System.err.println("millrace: not everything could be printed: " + e.getMessage());
        return usageExitCode(asked(all));
      }
    }
    return exitCode;
  }

  /// picocli's view of the command, as far as `args` need it.
  public static CommandLine commandLine(List<String> args) {
    String first = args.isEmpty() ? "" : args.getFirst();
    return withHandlers(
        MillraceCommand.commandLine(first.equals("completion") ? null : first), args);
  }

  private static CommandLine withHandlers(CommandLine command, List<String> args) {
    if (args.contains("--help") || args.contains("-h")) {
      Examples.addTo(command);
    }
    return command
        // A key or a group may begin with @.
        .setExpandAtFiles(false)
        .setParameterExceptionHandler(Millrace::explainUsageError)
        .setExecutionExceptionHandler(
            (e, failed, parsed) -> {
              e.printStackTrace(failed.getErr());
              return BUG;
            });
  }

  private static int explainUsageError(CommandLine.ParameterException mistake, String[] args) {
    CommandLine command = mistake.getCommandLine();
    String text =
        Printable.message(String.valueOf(mistake.getMessage()).lines().findFirst().orElse(""));
    command
        .getErr()
        .printf(
            "millrace: %s. See '%s --help'.%n",
            text.endsWith(".") ? text.substring(0, text.length() - 1) : text,
            command.getCommandSpec().qualifiedName());
    command.getErr().flush();
    return usageExitCode(command);
  }

  /// The command that was run: `dump` of `millrace log dump`.
  private static CommandLine asked(CommandLine all) {
    return all.getParseResult().asCommandLineList().getLast();
  }

  /// The exit code 1 of `log verify` means that something is damaged.
  private static int usageExitCode(CommandLine command) {
    return command.getCommand() instanceof LogVerify ? LogVerify.UNKNOWN : FAILED;
  }
}
