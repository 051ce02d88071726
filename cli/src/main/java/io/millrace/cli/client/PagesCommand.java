package io.millrace.cli.client;

import io.millrace.client.Client;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.http.Pages;
import io.millrace.http.WebServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Option;

/// A command that serves pages to the browsers of this machine, until Ctrl-C.
public abstract class PagesCommand extends ClientCommand {
  @Option(names = "--port", paramLabel = "PORT", description = "Default: ${DEFAULT-VALUE}.")
  private int port = 9490;

  /// The pages, which work with the cluster through `client`.
  protected abstract Pages pages(Client client);

  @Override
  public final int run(Client client, PrintWriter out) throws IOException, InterruptedException {
    Host host = new JdkHost((task, failure) -> say(task + " failed: " + failure));
    try (WebServer server = new WebServer(host)) {
      Net.Listener listener = host.net().listen(new Net.Endpoint("127.0.0.1", port));
      server.serve(listener, pages(client));
      out.println("the console is at http://" + listener.endpoint());
      out.flush();
      new CountDownLatch(1).await();
    }
    return OK;
  }
}
