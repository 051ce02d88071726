package io.millrace.cli.schema;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.cli.text.UserFiles;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaText;
import io.millrace.schema.model.Reference;
import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments that name a subject, and a schema in a file.
final class SchemaFile {
  private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+?)(?:@(\\d{1,9}))?");

  @SuppressWarnings("NullAway.Init") // required
  @Parameters(index = "0", paramLabel = "SUBJECT", description = "Such as orders-value.")
  String subject;

  @SuppressWarnings("NullAway.Init") // required
  @Parameters(index = "1", paramLabel = "FILE", description = "The schema; - for standard input.")
  private String file;

  @Option(
      names = "--type",
      paramLabel = "avro|protobuf|json",
      description = "Default: by the file's name (.avsc, .proto) or content.")
  private @Nullable String type;

  @Option(
      names = {"-r", "--reference"},
      paramLabel = "NAME=SUBJECT[@VERSION]",
      description =
          "A schema that this one refers to, by type name, import path or $$ref. Default version: the latest.")
  private List<String> references = new ArrayList<>();

  @Option(
      names = "--normalize",
      description = "Ignores the order of properties, fields and imports.")
  private boolean isNormalized;

  String query() {
    return "?normalize=" + isNormalized;
  }

  /// Reads the file, and returns the body of a request.
  ObjectNode request(RegistryCommand command, Registry registry) throws IOException {
    String text =
        UserFiles.decode(
            file,
            file.equals("-") ? command.stdin().readAllBytes() : Files.readAllBytes(Path.of(file)));
    List<Reference> resolved = new ArrayList<>();
    for (String each : references) {
      Matcher parts = REFERENCE.matcher(each);
      if (!parts.matches()) {
        throw command.usageError(
            "--reference: '" + each + "' is not NAME=SUBJECT or NAME=SUBJECT@VERSION");
      }
      int version =
          parts.group(3) == null
              ? registry.version(command.options.inContext(parts.group(2)), "latest").version()
              : Integer.parseInt(parts.group(3));
      resolved.add(new Reference(parts.group(1), parts.group(2), version));
    }
    return Registry.request(type(command, text), text, resolved);
  }

  private SchemaType type(RegistryCommand command, String text) {
    if (type != null) {
      return SchemaType.named(type.toUpperCase(Locale.ROOT))
          .orElseThrow(
              () ->
                  command.usageError("--type: '" + type + "' is none of avro, protobuf and json"));
    }
    return file.endsWith(".avsc")
        ? SchemaType.AVRO
        : file.endsWith(".proto")
            ? SchemaType.PROTOBUF
            : SchemaText.guessType(text)
                .orElseThrow(
                    () ->
                        command.usageError(
                            "The type of "
                                + file
                                + " is not obvious: add --type avro or --type json"));
  }
}
