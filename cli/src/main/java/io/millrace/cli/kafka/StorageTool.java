package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.protocol.Uuid;
import java.util.UUID;

/// `kafka-storage random-uuid` and `format`
final class StorageTool {
  /// Excludes `--add-scram` and the like: ignoring them would leave out what the script relies on.
  private static final String FORMAT_FLAGS =
      "config|c= cluster-id|t= ignore-formatted|g standalone|s no-initial-controllers|N";

  private StorageTool() {}

  static int run(Invocation call) {
    if (call.subcommand("random-uuid", "format").equals("format")) {
      var _ = new Flags(call.afterSubcommand(), FORMAT_FLAGS);
      call.out()
          .println(
              "No formatting is needed: Millrace prepares its data directory at its first start, from its own settings.");
      return ClientCommand.OK;
    }
    if (!call.afterSubcommand().isEmpty()) {
      throw Flags.unsupported(call.afterSubcommand().getFirst());
    }
    String id;
    do {
      UUID random = UUID.randomUUID();
      id = new Uuid(random.getMostSignificantBits(), random.getLeastSignificantBits()).toString();
    } while (id.startsWith("-")); // It would look like a flag.
    call.out().println(id);
    return ClientCommand.OK;
  }
}
