package io.millrace.cli.client;

import io.millrace.cli.text.StandardOutput;
import io.millrace.cli.text.Table;
import io.millrace.cli.text.Terminal;
import io.millrace.cli.text.Trouble;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.error.ClientException;
import io.millrace.connection.NoResponseException;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.ops.text.Yaml;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.JsonLine;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// A command that works with a running cluster. A failure is reported in one line.
public abstract class ClientCommand implements Callable<Integer> {
  public static final int OK = 0;
  public static final int FAILED = 1;
  public static final int NOT_FOUND = 3;

  /// The timeout for the cluster's first response. After that the address counts as wrong.
  private static final Duration FIRST_RESPONSE = Duration.ofSeconds(3);

  /// The additional timeout if the connection was accepted: the machine may be busy.
  private static final Duration SLOW_RESPONSE = Duration.ofSeconds(30);

  /// How soon a command that follows a topic sees partitions that are added.
  private static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(2);

  /// How results are printed.
  public enum Output {
    table,
    json,
    jsonl,
    yaml
  }

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  /// Where results go.
  private StandardOutput stdout = new StandardOutput();

  private InputStream stdin = System.in;
  private boolean isRedirected;

  /// Null until the command runs.
  private @Nullable ClusterAccess access;

  /// Stands in for the terminal in tests.
  private @Nullable PrintWriter screen;

  void showProgressOn(PrintWriter standIn) {
    screen = standIn;
  }

  /// The terminal for a line of progress; null if standard error is none.
  public final @Nullable PrintWriter terminal() {
    return screen == null && Terminal.hasErrors() ? spec.commandLine().getErr() : screen;
  }

  public final StandardOutput stdout() {
    return stdout;
  }

  public final InputStream stdin() {
    return stdin;
  }

  /// Whether results go to a terminal, wherever the input comes from.
  public final boolean isShownOnTerminal() {
    return !isRedirected && Terminal.hasOutput();
  }

  /// Replaces standard output.
  public void printTo(OutputStream out) {
    stdout = new StandardOutput(out);
    isRedirected = true;
  }

  /// Replaces standard input.
  public void readFrom(InputStream in) {
    stdin = in;
  }

  @Override
  public final Integer call() throws Exception {
    PrintWriter out = new PrintWriter(stdout, false, StandardCharsets.UTF_8);
    int result = call(out);
    out.flush();
    try {
      stdout.check();
      return result;
    } catch (IOException e) {
      return explain(e);
    }
  }

  private int call(PrintWriter out) throws Exception {
    ClusterAccess chosen = cluster.access(spec.commandLine());
    access = chosen;
    try (Client client = connect(chosen, this::settings)) {
      return run(client, out);
    } catch (ClientException e) {
      out.flush();
      say(Trouble.describe(e));
      return exitCode(e);
    } catch (IOException e) {
      out.flush();
      return explain(e);
    }
  }

  public static int exitCode(ClientException failure) {
    return failure instanceof ClientException.Refused refused && isMissing(refused.code())
        ? NOT_FOUND
        : FAILED;
  }

  /// Returns a client whose cluster has answered.
  public final Client connect(ClusterAccess to, UnaryOperator<ClientSettings> adjustment) {
    Notices notices = new Notices(this::say, isEndless() || terminal() != null);
    ClientSettings usual =
        ClientSettings.of(to.bootstrap())
            .clientId("millrace-cli")
            .security(to.security())
            .requestTimeout(Duration.ofSeconds(15))
            .discoveryInterval(DISCOVERY_INTERVAL)
            .createTopics(false)
            .logEvents(false)
            .pushMetrics(false)
            .listener(notices);
    Client client = Client.on(host(), adjustment.apply(usual));
    try {
      await(client);
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
    notices.enable();
    return client;
  }

  public final Host host() {
    return JdkHost.brief((task, e) -> say(task + " failed: " + e));
  }

  /// Whether the command waits indefinitely for an unavailable cluster.
  public boolean isEndless() {
    return false;
  }

  /// Waits until the cluster answers.
  private static void await(Client client) {
    try {
      client.awaitCluster(FIRST_RESPONSE);
    } catch (ClientException.TimedOut e) {
      if (!(e.getCause() instanceof NoResponseException)) {
        throw e;
      }
      client.awaitCluster(SLOW_RESPONSE);
    }
  }

  private int explain(IOException failure) {
    if (StandardOutput.isClosedByReader(failure)) {
      return OK;
    }
    say(describe(failure));
    return FAILED;
  }

  public static String describe(IOException failure) {
    return switch (failure) {
      case NoSuchFileException e -> "there is no file '" + e.getFile() + "'";
      case AccessDeniedException e -> "file '" + e.getFile() + "' may not be read";
      default -> String.valueOf(failure.getMessage());
    };
  }

  private static boolean isMissing(ErrorCode code) {
    return code == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || code == ErrorCode.GROUP_ID_NOT_FOUND;
  }

  public final ClusterAccess access() {
    return Objects.requireNonNull(access);
  }

  public final Map<String, String> config() {
    return access().settings();
  }

  /// For commands that need other settings.
  public ClientSettings settings(ClientSettings usual) {
    return usual;
  }

  /// Returns the exit code.
  public abstract int run(Client client, PrintWriter out) throws Exception;

  public final CommandLine.ParameterException usageError(String what) {
    return new CommandLine.ParameterException(spec.commandLine(), what);
  }

  /// Prints a message for the user on standard error.
  public final void say(@Nullable String what) {
    spec.commandLine().getErr().println("millrace: " + Printable.message(what));
    spec.commandLine().getErr().flush();
  }

  /// Asks for confirmation before a command deletes or moves something. Without a terminal, only
  /// `--yes` confirms it.
  public final boolean confirm(boolean isSure, String what) {
    if (isSure) {
      return true;
    }
    if (!Terminal.isPresent()) {
      say("would " + what + ". Nothing was changed; --yes does it");
      return false;
    }
    return Terminal.confirms("This will " + what + ". Continue?");
  }

  /// Like [#confirm(boolean, String)], but refuses if the targets change while the question is
  /// open.
  public final boolean confirm(boolean isSure, String what, Supplier<Targets> targets) {
    if (isSure || !Terminal.isPresent()) {
      return confirm(isSure, what);
    }
    Targets before = targets.get();
    if (!confirm(isSure, what)) {
      return false;
    }
    Optional<String> change = before.firstChange(targets.get());
    change.ifPresent(
        target ->
            say(
                target
                    + " has changed since the question, so nothing was done: run the command again"));
    return change.isEmpty();
  }

  /// Rows with the same cells, as a table, as JSON or as YAML.
  public static final class Rows {
    private final List<String> titles;
    private final List<String> headings;
    private final List<List<Object>> rows = new ArrayList<>();

    public Rows(String... titles) {
      this.titles = List.of(titles);
      this.headings = new ArrayList<>(this.titles);
    }

    /// Gives a column another heading in tables. Its name in JSON and YAML stays.
    public Rows heading(String title, String heading) {
      headings.set(titles.indexOf(title), heading);
      return this;
    }

    /// Adds a row of texts and numbers.
    public void add(Object... cells) {
      rows.add(List.of(cells));
    }

    /// Converts a title to a field name: `in sync` is `inSync`, `in/s` is `inPerSecond`.
    private static String name(String title) {
      StringBuilder name = new StringBuilder();
      for (String word : title.replace("/s", " per second").split(" ", -1)) {
        name.append(
            name.isEmpty()
                ? word
                : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1));
      }
      return name.toString();
    }

    /// Returns each row as a JSON object.
    public List<String> objects() {
      List<String> objects = new ArrayList<>();
      for (List<Object> row : rows) {
        JsonLine line = new JsonLine();
        for (int i = 0; i < titles.size(); i++) {
          if (row.get(i) instanceof Number number) {
            line.put(name(titles.get(i)), number.longValue());
          } else {
            line.put(name(titles.get(i)), row.get(i).toString());
          }
        }
        objects.add(line.toString());
      }
      return objects;
    }

    /// Prints JSON objects in any format but a table.
    public static void printObjects(List<String> objects, PrintWriter out, Output how) {
      if (how == Output.json) {
        out.println("[" + String.join(",\n", objects) + "]");
      } else if (how == Output.yaml) {
        Yaml.list(objects, out);
      } else {
        objects.forEach(out::println);
      }
    }

    public void print(PrintWriter out, Output how) {
      if (how != Output.table) {
        printObjects(objects(), out, how);
        return;
      }
      List<List<String>> table = new ArrayList<>();
      table.add(headings);
      for (List<Object> row : rows) {
        table.add(row.stream().map(cell -> Printable.text(cell.toString())).toList());
      }
      Table.print(out, table);
    }
  }
}
