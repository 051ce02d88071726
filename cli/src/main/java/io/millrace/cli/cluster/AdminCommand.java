package io.millrace.cli.cluster;

import io.millrace.cli.client.ClusterAccess;
import io.millrace.cli.client.ClusterOptions;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterSettings;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Observers;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// A command that asks a running cluster. A failure is reported in one line.
public abstract class AdminCommand implements Callable<Integer> {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Override
  public final Integer call() throws InterruptedException {
    ClusterAccess chosen = cluster.access(spec.commandLine());
    String bootstrap = chosen.bootstrap();
    try (Cluster connection = connect(chosen)) {
      PrintWriter out = spec.commandLine().getOut();
      run(new ClusterOperations(connection), out);
      out.flush();
      return exitCode();
    } catch (IOException | ClientException e) {
      spec.commandLine()
          .getErr()
          .println(
              "millrace: "
                  + (asksCluster() ? bootstrap + ": " : "")
                  + Printable.message(e.getMessage()));
      return ClusterCommand.FAILED;
    }
  }

  private static Cluster connect(ClusterAccess to) {
    return new Cluster(
        JdkHost.brief((_, failure) -> failure.printStackTrace()),
        new ClusterSettings(
            Net.Endpoint.parseAll(to.bootstrap()),
            "millrace-cluster",
            REQUEST_TIMEOUT,
            false,
            to.security(),
            ClusterSettings.DISCOVERY_INTERVAL,
            new Observers(false, null, null)));
  }

  /// Throws `IOException` with a message for the user if the cluster does not answer, or refuses.
  protected abstract void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException;

  /// Whether a failure comes from the cluster, so that its message names that.
  protected boolean asksCluster() {
    return true;
  }

  /// The exit code after [#run] has returned.
  protected int exitCode() {
    return 0;
  }

  final Retries retries() {
    return new Retries(err());
  }

  final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  /// Reads the `host:port` that an option has.
  final Net.Endpoint address(String option, String text) {
    try {
      return Net.Endpoint.parse(text);
    } catch (IllegalArgumentException e) {
      throw usageError(option, String.valueOf(e.getMessage()));
    }
  }

  final CommandLine.ParameterException usageError(String option, String what) {
    return new CommandLine.ParameterException(spec.commandLine(), option + ": " + what);
  }
}
