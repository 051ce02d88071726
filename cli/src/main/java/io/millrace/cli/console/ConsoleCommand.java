package io.millrace.cli.console;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.RegistryOptions;
import io.millrace.cli.text.Summary;
import io.millrace.client.Client;
import io.millrace.console.Console;
import io.millrace.formats.ClusterRegistry;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpLimits;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.WebServer;
import io.millrace.rest.UserClients;
import io.millrace.schema.Registry;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace console`: serves the console to the browsers of this machine, until Ctrl-C. Every
/// visitor has the permissions of the command's user.
@Command(name = "console", description = Summary.CONSOLE, mixinStandardHelpOptions = true)
public final class ConsoleCommand extends ClientCommand {
  @Option(names = "--port", paramLabel = "PORT", description = "Default: ${DEFAULT-VALUE}.")
  private int port = 9490;

  @Mixin private final RegistryOptions registry = new RegistryOptions();

  @Override
  public int run(Client client, PrintWriter out) throws IOException, InterruptedException {
    if (!registry.inContext("").isEmpty()) {
      throw usageError("--schema-context: the console shows all contexts");
    }
    Optional<Registry> named = registry.named(this);
    UserClients clients =
        new UserClients(
            (_, _, bufferBytes) -> connect(access(), usual -> usual.bufferBytes(bufferBytes)),
            each -> named.orElseGet(() -> ClusterRegistry.of(each)));
    Host host = new JdkHost((task, failure) -> say(task + " failed: " + failure));
    try (WebServer server = new WebServer(host, HttpLimits.DEFAULT)) {
      Net.Listener listener = host.net().listen(new Net.Endpoint("127.0.0.1", port));
      server.serve(
          listener,
          new HttpRequest.Entrance(true, false),
          new Console(new LocalVisitors(), clients));
      out.println("the console is at http://" + listener.endpoint());
      out.flush();
      new CountDownLatch(1).await();
    }
    return OK;
  }

  /// Admits the browsers of this machine, and knows no users.
  private static final class LocalVisitors implements Authenticator, Authenticator.Identity {
    @Override
    public Identity identify(HttpRequest request) {
      if (!request.namesLocalHost()) {
        throw new HttpError(
            HttpReply.FORBIDDEN,
            "This console is for the browsers of its own machine: call it localhost.");
      }
      return this;
    }

    @Override
    public Identity signIn(HttpRequest request, String user, String password) {
      throw new HttpError(
          HttpReply.FORBIDDEN, "This console acts as the user of the command that has started it.");
    }

    @Override
    public Optional<String> user() {
      return Optional.empty();
    }

    @Override
    public Set<String> groups() {
      return Set.of();
    }

    @Override
    public boolean isValid() {
      return true;
    }

    @Override
    public Tunnel tunnel(String address) {
      throw new IllegalStateException("the command connects by itself");
    }
  }
}
