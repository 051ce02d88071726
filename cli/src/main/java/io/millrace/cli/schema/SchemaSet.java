package io.millrace.cli.schema;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.schema.Registry;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace schema set`
@Command(
    name = "set",
    description = "Changes the compatibility level, the mode or another setting of a subject.",
    mixinStandardHelpOptions = true)
final class SchemaSet extends RegistryCommand {
  @SuppressWarnings("NullAway.Init") // required
  @Parameters(
      index = "0",
      paramLabel = "SUBJECT",
      description = "all for those without a value of their own.")
  private String subject;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "NAME=VALUE",
      description =
          "compatibility, compatibilityPolicy, compatibilityGroup, normalize, alias or mode.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Override
  int run(Registry registry, PrintWriter out) throws IOException {
    String scope = options.inContext(subject.equals("all") ? "" : subject);
    for (Map.Entry<String, String> each : settings.entrySet()) {
      String path =
          (each.getKey().equals("mode") ? "/mode" : "/config")
              + (scope.isEmpty() ? "" : "/" + Registry.encoded(scope));
      registry.call(
          "PUT", path, JsonNodeFactory.instance.objectNode().put(each.getKey(), each.getValue()));
      out.println(Printable.message("set " + each.getKey() + "=" + each.getValue()));
    }
    return OK;
  }
}
