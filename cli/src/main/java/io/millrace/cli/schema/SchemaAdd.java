package io.millrace.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schema.Registry;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace schema add`
@Command(
    name = "add",
    description = "Registers a schema, if it is compatible with those of its subject.",
    mixinStandardHelpOptions = true)
final class SchemaAdd extends RegistryCommand {
  @Mixin private final SchemaFile schema = new SchemaFile();

  @Override
  int run(Registry registry, PrintWriter out) throws IOException {
    String subject = options.inContext(schema.subject);
    ObjectNode request = schema.request(this, registry);
    JsonNode added =
        registry.call("POST", Registry.path(subject) + "/versions" + schema.query(), request);
    // Older registries return only the ID.
    JsonNode found =
        added.has("version")
            ? added
            : registry.call("POST", Registry.path(subject) + schema.query(), request);
    out.printf(
        "%s has the schema as version %d, with ID %d%n",
        Printable.message(subject), found.path("version").asInt(), found.path("id").asInt());
    return OK;
  }
}
