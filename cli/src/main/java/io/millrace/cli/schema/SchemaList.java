package io.millrace.cli.schema;

import io.millrace.cli.client.Glob;
import io.millrace.schema.Registry;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace schema list`
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists subjects with their latest versions.",
    mixinStandardHelpOptions = true)
final class SchemaList extends RegistryCommand {
  @Parameters(arity = "0..1", paramLabel = "PATTERN", description = "Subjects, with * and ?.")
  private String pattern = "*";

  @Option(names = "--ignore-case", description = "Matches the pattern in any case.")
  private boolean ignoresCase;

  @Option(names = "--versions", description = "Lists all versions, and the soft-deleted ones too.")
  private boolean listsVersions;

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  int run(Registry registry, PrintWriter out) throws IOException {
    Glob glob = new Glob(options.inContext(pattern), ignoresCase);
    Rows rows = new Rows("subject", "version", "id", "type", "state");
    registry.forEachSchema(
        listsVersions ? "deleted=true" : "latestOnly=true",
        each -> {
          if (glob.matches(each.path("subject").asText())) {
            rows.add(
                each.path("subject").asText(),
                each.path("version").asInt(),
                each.path("id").asInt(),
                each.path("schemaType").asText("AVRO"),
                each.path("deleted").asBoolean() ? "deleted" : "live");
          }
        });
    rows.print(out, output);
    return OK;
  }
}
