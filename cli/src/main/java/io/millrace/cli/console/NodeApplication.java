package io.millrace.cli.console;

import io.millrace.console.Console;
import io.millrace.host.Host;
import io.millrace.http.Authenticator;
import io.millrace.http.Pages;
import io.millrace.rest.RestApi;
import io.millrace.rest.UserClients;

/// The HTTP pages that `millrace server` adds to those of its broker.
public final class NodeApplication {
  private NodeApplication() {}

  /// Returns records over HTTP, and the console.
  public static Pages of(Host host, Authenticator users) {
    UserClients clients = UserClients.ofNode(host);
    return new RestApi(users, clients).and(new Console(users, clients));
  }
}
