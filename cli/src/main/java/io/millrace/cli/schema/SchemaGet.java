package io.millrace.cli.schema;

import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.SchemaText;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.Reference;
import io.millrace.schema.text.JsonLine;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace schema get`
@Command(name = "get", description = "Prints a schema.", mixinStandardHelpOptions = true)
final class SchemaGet extends RegistryCommand {
  @Parameters(arity = "0..1", paramLabel = "SUBJECT")
  private String subject = "";

  @Parameters(arity = "0..1", paramLabel = "VERSION", description = "Default: latest.")
  private String version = "latest";

  @Option(names = "--id", paramLabel = "ID", description = "Names the schema by its ID instead.")
  private @Nullable Integer id;

  @Option(names = "--json", description = "Prints it with its ID, version and references.")
  private boolean isJson;

  @Override
  int run(Registry registry, PrintWriter out) throws IOException {
    if ((id == null) == subject.isEmpty()) {
      throw usageError("Name either a subject or --id");
    }
    Registry.Entry entry =
        id == null
            ? registry.version(options.inContext(subject), version)
            : registry.byId(SchemaId.of(id), options.inContext(""));
    if (isJson) {
      JsonLine line =
          new JsonLine()
              .put("id", id == null ? entry.id() : id)
              .put("version", entry.version())
              .put("schemaType", entry.type());
      out.println(
          line.raw("references", Json.compact(Reference.toJson(entry.references()).toString()))
              .put("schema", entry.text()));
    } else {
      SchemaText.indented(entry.type(), entry.text())
          .lines()
          .forEach(line -> out.println(isShownOnTerminal() ? Printable.message(line) : line));
    }
    return OK;
  }
}
