package io.millrace.cli.console;

import io.millrace.cli.client.PagesCommand;
import io.millrace.cli.text.Summary;
import io.millrace.client.Client;
import io.millrace.console.Console;
import io.millrace.http.Pages;
import picocli.CommandLine.Command;

/// `millrace console`
@Command(name = "console", description = Summary.CONSOLE, mixinStandardHelpOptions = true)
public final class ConsoleCommand extends PagesCommand {
  @Override
  protected Pages pages(Client client) {
    return new Console(() -> client);
  }
}
