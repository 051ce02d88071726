package io.millrace.cli.cluster;

import io.millrace.cli.client.ClusterOptions;
import io.millrace.cli.client.Profile;
import io.millrace.cli.client.SecurityFile;
import io.millrace.host.Net;
import io.millrace.security.ClientSecurity;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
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
    Profile chosen = cluster.choose(spec.commandLine());
    String bootstrap = chosen.bootstrap();
    try (AdminClient client = new AdminClient(addresses(bootstrap), security(chosen.config()))) {
      PrintWriter out = spec.commandLine().getOut();
      run(client, out);
      out.flush();
      return 0;
    } catch (IOException e) {
      spec.commandLine().getErr().println("millrace: " + bootstrap + ": " + e.getMessage());
      return ClusterCommand.MISTAKE;
    }
  }

  private ClientSecurity security(@Nullable String config) {
    try {
      return SecurityFile.read(config);
    } catch (IllegalArgumentException e) {
      throw mistake("--config", String.valueOf(e.getMessage()));
    }
  }

  /// Throws `IOException` with one line for people if the cluster does not answer, or refuses.
  abstract void run(AdminClient client, PrintWriter out) throws IOException, InterruptedException;

  private List<Net.Endpoint> addresses(String bootstrap) {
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
