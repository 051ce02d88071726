package io.millrace.cli.cluster;

import io.millrace.cli.client.Bootstrap;
import io.millrace.cli.client.SecurityFile;
import io.millrace.host.Net;
import io.millrace.security.ClientSecurity;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// A command that asks a running cluster. A failure is reported in one line.
abstract class AdminCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  @Option(
      names = "--bootstrap",
      paramLabel = "HOST:PORT",
      description = "Some brokers of the cluster. " + Bootstrap.HELP)
  private String bootstrap = Bootstrap.DEFAULT;

  @Option(names = "--config", paramLabel = "FILE", description = SecurityFile.HELP)
  private @Nullable String config = SecurityFile.DEFAULT;

  @Override
  public final Integer call() throws InterruptedException {
    try (AdminClient client = new AdminClient(addresses(), security())) {
      PrintWriter out = spec.commandLine().getOut();
      run(client, out);
      out.flush();
      return 0;
    } catch (IOException e) {
      spec.commandLine().getErr().println("millrace: " + bootstrap + ": " + e.getMessage());
      return ClusterCommand.MISTAKE;
    }
  }

  private ClientSecurity security() {
    try {
      return SecurityFile.read(config);
    } catch (IllegalArgumentException e) {
      throw mistake("--config", String.valueOf(e.getMessage()));
    }
  }

  /// Throws `IOException` with one line for people if the cluster does not answer, or refuses.
  abstract void run(AdminClient client, PrintWriter out) throws IOException, InterruptedException;

  private List<Net.Endpoint> addresses() {
    try {
      return Net.Endpoint.parseAll(bootstrap);
    } catch (IllegalArgumentException e) {
      throw mistake("--bootstrap", String.valueOf(e.getMessage()));
    }
  }

  /// Reads the `host:port` that an option has.
  final Net.Endpoint address(String option, String text) {
    try {
      return Net.Endpoint.parse(text);
    } catch (IllegalArgumentException e) {
      throw mistake(option, String.valueOf(e.getMessage()));
    }
  }

  final CommandLine.ParameterException mistake(String option, String what) {
    return new CommandLine.ParameterException(spec.commandLine(), option + ": " + what);
  }
}
