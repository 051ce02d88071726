package io.millrace.cli.cluster;

import io.millrace.cli.client.ClusterAccess;
import io.millrace.cli.client.ClusterOptions;
import io.millrace.cli.text.Printable;
import io.millrace.host.Net;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// A command that asks a running cluster. A failure is reported in one line.
abstract class AdminCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Override
  public final Integer call() throws InterruptedException {
    ClusterAccess chosen = cluster.access(spec.commandLine());
    String bootstrap = chosen.bootstrap();
    try (AdminClient client =
        new AdminClient(Net.Endpoint.parseAll(bootstrap), chosen.security())) {
      PrintWriter out = spec.commandLine().getOut();
      run(client, out);
      out.flush();
      return 0;
    } catch (IOException e) {
      spec.commandLine()
          .getErr()
          .println("millrace: " + bootstrap + ": " + Printable.message(e.getMessage()));
      return ClusterCommand.MISTAKE;
    }
  }

  /// Throws `IOException` with one line for people if the cluster does not answer, or refuses.
  abstract void run(AdminClient client, PrintWriter out) throws IOException, InterruptedException;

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
