package io.millrace.cli.schema;

import io.millrace.schema.Registry;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace schema delete`
@Command(
    name = "delete",
    aliases = "rm",
    description = "Soft-deletes a subject or one of its versions. Their records can still be read.",
    mixinStandardHelpOptions = true)
final class SchemaDelete extends RegistryCommand {
  @SuppressWarnings("NullAway.Init") // required
  @Parameters(index = "0", paramLabel = "SUBJECT")
  private String subject;

  @Parameters(index = "1", arity = "0..1", paramLabel = "VERSION", description = "Default: all.")
  private @Nullable Integer version;

  @Option(
      names = "--permanent",
      description = "Removes it for good, so that its records can no longer be read.")
  private boolean isPermanent;

  @Option(names = "--yes", description = "Skips the confirmation.")
  private boolean isSure;

  @Override
  int run(Registry registry, PrintWriter out) throws IOException {
    String what =
        Printable.message(
            (version == null ? "" : "version " + version + " of ")
                + "subject "
                + options.inContext(subject));
    if (!confirm(isSure, "delete " + what + (isPermanent ? " for good" : ""))) {
      return FAILED;
    }
    registry.delete(
        options.inContext(subject), version == null ? "" : version.toString(), isPermanent);
    out.println("deleted " + what + (isPermanent ? " for good" : ""));
    return OK;
  }
}
