package io.millrace.generator;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The options of the command.
///
/// @param schemas folders of schemas (`*.json`). Each message becomes a class
/// @param ownFields the file of [OwnFields]
/// @param packageName the package of the generated classes
/// @param out the root folder of the generated sources
/// @param apiKeys whether to generate the enum `ApiKey` from the request and response schemas
/// @param errorCodeJars the folder with the jars kafka-clients and slf4j-api, from which to
///   generate the enum `ErrorCode`
record Options(
    List<Path> schemas,
    Optional<Path> ownFields,
    String packageName,
    Path out,
    boolean apiKeys,
    Optional<Path> errorCodeJars) {
  private static final String USAGE =
      "usage: --package NAME --out DIR [--schemas DIR]... [--own-fields FILE] [--api-keys] [--error-codes JAR_DIR]";

  static Options parse(String[] args) {
    List<Path> schemas = new ArrayList<>();
    Optional<Path> errorCodeJars = Optional.empty();
    Optional<Path> ownFields = Optional.empty();
    String packageName = "";
    String out = "";
    boolean apiKeys = false;
    for (int i = 0; i < args.length; i++) {
      switch (args[i]) {
        case "--schemas" -> schemas.add(Path.of(value(args, ++i)));
        case "--own-fields" -> ownFields = Optional.of(Path.of(value(args, ++i)));
        case "--package" -> packageName = value(args, ++i);
        case "--out" -> out = value(args, ++i);
        case "--api-keys" -> apiKeys = true;
        case "--error-codes" -> errorCodeJars = Optional.of(Path.of(value(args, ++i)));
        default -> throw new InvalidSchemaException("unknown argument " + args[i] + "; " + USAGE);
      }
    }
    if (packageName.isEmpty() || out.isEmpty()) {
      throw new InvalidSchemaException("--package and --out are needed; " + USAGE);
    }
    return new Options(schemas, ownFields, packageName, Path.of(out), apiKeys, errorCodeJars);
  }

  private static String value(String[] args, int index) {
    if (index == args.length) {
      throw new InvalidSchemaException(args[index - 1] + " needs a value; " + USAGE);
    }
    return args[index];
  }
}
