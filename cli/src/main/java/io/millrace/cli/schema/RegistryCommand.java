package io.millrace.cli.schema;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.RegistryOptions;
import io.millrace.client.Client;
import io.millrace.http.HttpReply;
import io.millrace.schema.Registry;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Mixin;

/// A command that works with a schema registry.
abstract class RegistryCommand extends ClientCommand {
  @Mixin final RegistryOptions options = new RegistryOptions();

  /// Returns the exit code.
  abstract int run(Registry registry, PrintWriter out) throws IOException;

  @Override
  public final int run(Client client, PrintWriter out) throws IOException {
    try {
      return run(options.any(this, client), out);
    } catch (Registry.Refused e) {
      say(e.getMessage());
      return e.status() == HttpReply.NOT_FOUND ? NOT_FOUND : FAILED;
    }
  }
}
