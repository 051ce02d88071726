package io.millrace.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schema.Registry;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace schema check`
@Command(
    name = "check",
    description =
        "Says whether a schema is compatible with those of a subject. If not, exits with 1.",
    mixinStandardHelpOptions = true)
final class SchemaCheck extends RegistryCommand {
  @Mixin private final SchemaFile schema = new SchemaFile();

  @Override
  int run(Registry registry, PrintWriter out) throws IOException {
    String path =
        "/compatibility"
            + Registry.path(options.inContext(schema.subject))
            + "/versions"
            + schema.query()
            + "&verbose=true";
    JsonNode verdict = registry.call("POST", path, schema.request(this, registry));
    boolean isCompatible = verdict.path("is_compatible").asBoolean();
    out.println(isCompatible ? "compatible" : "not compatible");
    verdict.path("messages").forEach(line -> out.println("  " + Printable.message(line.asText())));
    return isCompatible ? OK : FAILED;
  }
}
