package io.millrace.schema.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.annotation.Annotations;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.path.PathType;
import com.networknt.schema.regex.RegularExpression;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.Payload;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Validates JSON with NetworkNT's library, unless it passes the [Screen]. The steps of a
/// validation are limited, because references can multiply them, and so are its depth and its
/// memory.
final class JsonValidator {
  private static final int MAX_DEPTH = 100;
  private static final int FREE_STEPS = 10_000;
  private static final int STEPS_PER_BYTE = 200;

  /// How many schemas may be in progress, one inside the other.
  private static final int MAX_OPEN_SCHEMAS = 800;

  /// No tree takes more for a byte of JSON.
  private static final int MAX_TREE_FACTOR = 64;

  /// The heap for a character of a string that is compiled as a pattern.
  private static final int PATTERN_FACTOR = 100;

  /// Its table of names outlives the records, so it takes only short ones.
  private static final JsonFactory SCREENING = factory(256);

  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .build();

  private static final SchemaRegistryConfig CONFIG =
      SchemaRegistryConfig.builder()
          .regularExpressionFactory(JsonValidator::pattern)
          .pathType(PathType.JSON_PATH)
          .locale(Locale.ROOT)
          .preloadSchema(false)
          .build();

  /// The schemas of the drafts, which are in the library's jar.
  private static final SchemaRegistry DRAFTS =
      SchemaRegistry.withDefaultDialect(
          SpecificationVersion.DRAFT_7, builder -> builder.schemaRegistryConfig(CONFIG));

  private final Screen screen;
  private final Schema schema;
  private final ExecutionConfig execution;
  private final boolean readsPatterns;

  JsonValidator(Documents documents) throws SchemaException {
    Linker linker = new Linker(documents.root());
    Map<String, JsonNode> linked = linker.schemas();
    readsPatterns = linker.readsPatterns();
    Map<String, String> texts = new HashMap<>();
    linked.forEach((address, json) -> texts.put(address, json.toString()));
    try {
      screen = Screen.of(Linker.ROOT, linked);
      schema =
          SchemaRegistry.withDefaultDialect(
                  SpecificationVersion.DRAFT_7,
                  builder -> builder.schemaRegistryConfig(CONFIG).schemas(texts))
              .getSchema(SchemaLocation.of(Linker.ROOT));
      execution = schema.createExecutionContext().getExecutionConfig();
    } catch (RuntimeException | StackOverflowError e) {
      throw unusable(e);
    }
  }

  private static JsonFactory factory(int maxNameLength) {
    return JsonFactory.builder()
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNestingDepth(MAX_DEPTH)
                .maxNameLength(maxNameLength)
                .build())
        .build();
  }

  private static RegularExpression pattern(String regex) {
    return Patterns.compile(regex)::test;
  }

  private static SchemaException unusable(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof SchemaException reason) {
        return reason;
      } else if (each instanceof Patterns.TooSlow) {
        return new SchemaException(String.valueOf(each.getMessage()));
      } else if (each instanceof Patterns.Invalid) {
        return new SchemaException.Unsupported(
            "the schema cannot validate data: " + each.getMessage());
      }
    }
    return new SchemaException(
        cause instanceof StackOverflowError
            ? "its validation is nested too deep"
            : "the schema cannot validate it: " + cause.getClass().getSimpleName(),
        cause);
  }

  /// Checks a schema against the schema of its draft.
  static void checkAgainstDraft(Subschema root) throws SchemaException {
    List<com.networknt.schema.Error> errors;
    try {
      errors =
          DRAFTS
              .getSchema(SchemaLocation.of(root.draft().getDialectId()))
              .validate(
                  root.json(),
                  (ExecutionContext context) ->
                      context.executionConfig(config -> config.formatAssertionsEnabled(false)));
    } catch (StackOverflowError e) {
      throw new SchemaException("it is nested too deep", e);
    }
    // The errors are those of all alternatives, and the deepest one is the most telling.
    Optional<com.networknt.schema.Error> deepest =
        errors.stream()
            .max(Comparator.comparingInt(error -> error.getInstanceLocation().getNameCount()));
    if (deepest.isPresent()) {
      throw new SchemaException(describe(deepest.get()));
    }
  }

  void validate(byte[] payload, int length, RecordMemory memory) throws SchemaException {
    // Jackson would take UTF-16, and some sequences that are not UTF-8.
    if (!Payload.isUtf8(payload, 0, length)
        || (length > 1 && (payload[0] <= 0 || payload[1] == 0))) {
      throw new SchemaException("it is not JSON in UTF-8");
    }
    long before = memory.left();
    if (!passesScreen(payload, length, memory)) {
      memory.restore(before);
      validateFully(payload, length, memory);
    }
  }

  boolean passesScreen(byte[] payload, int length, RecordMemory memory)
      throws RecordMemory.Exceeded {
    memory.require(4L * length); // the parser's copies of one string
    try (JsonParser parser = SCREENING.createParser(payload, 0, length)) {
      parser.nextToken();
      return screen.passes(parser, memory) && parser.nextToken() == null;
    } catch (RecordMemory.Exceeded e) {
      throw e;
    } catch (IOException e) {
      return false; // the full validation says why
    }
  }

  void validateFully(byte[] payload, int length, RecordMemory memory) throws SchemaException {
    JsonNode data = read(payload, length, memory);
    if (readsPatterns) {
      memory.require((long) PATTERN_FACTOR * Math.min(longestString(data), Patterns.MAX_CHARS));
    }
    Bounded context = new Bounded(execution, FREE_STEPS + (long) STEPS_PER_BYTE * length, memory);
    try {
      schema.validate(context, data);
    } catch (RuntimeException | StackOverflowError e) {
      throw unusable(e);
    }
    if (!context.getErrors().isEmpty()) {
      throw new SchemaException(describe(context.getErrors().getFirst()));
    }
  }

  private static int longestString(JsonNode data) {
    int longest = data.isTextual() ? data.textValue().length() : 0;
    for (Map.Entry<String, JsonNode> each : data.properties()) {
      longest = Math.max(longest, each.getKey().length());
    }
    for (JsonNode part : data) {
      longest = Math.max(longest, longestString(part));
    }
    return longest;
  }

  private static JsonNode read(byte[] payload, int length, RecordMemory memory)
      throws SchemaException {
    JsonFactory factory = factory(StreamReadConstraints.DEFAULT_MAX_NAME_LEN);
    try {
      long bytes = (long) MAX_TREE_FACTOR * length;
      if (bytes > memory.left() / 2) {
        try (JsonParser parser = factory.createParser(payload, 0, length)) {
          parser.nextToken();
          bytes = Json.treeBytes(parser);
        }
      }
      memory.take(bytes);
      try (JsonParser parser = factory.createParser(payload, 0, length)) {
        JsonNode data = MAPPER.readTree(parser);
        if (data == null) {
          throw new SchemaException("it is empty, which is not JSON");
        }
        return data;
      }
    } catch (SchemaException e) {
      throw e;
    } catch (IOException e) {
      // Jackson's message would show data.
      throw new SchemaException(
          "it is not JSON, has a property twice, or is nested more than " + MAX_DEPTH + " deep", e);
    }
  }

  private static String describe(com.networknt.schema.Error error) {
    return Json.excerpt(pathOf(error.getInstanceLocation()) + ": " + error.getMessage());
  }

  /// The library cannot print a path with an empty name.
  private static String pathOf(NodePath location) {
    StringBuilder path = new StringBuilder("$");
    for (int i = 0; i < location.getNameCount(); i++) {
      Object step = location.getElement(i);
      if (step instanceof Integer index) {
        PathType.JSON_PATH.append(path, index);
      } else if (step.equals("")) {
        path.append("['']");
      } else {
        PathType.JSON_PATH.append(path, step.toString());
      }
    }
    return path.toString();
  }

  /// Limits one validation.
  private static final class Bounded extends ExecutionContext {
    private static final int ANNOTATION_BYTES = 400;
    private static final int ANNOTATED_PART_BYTES = 50;

    private final Annotations annotations;
    private long stepsLeft;

    Bounded(ExecutionConfig config, long steps, RecordMemory memory) {
      super(config);
      this.stepsLeft = steps;
      // For unevaluatedProperties and unevaluatedItems, the library keeps what it has evaluated.
      this.annotations =
          new Annotations() {
            @Override
            public void put(Annotation annotation) {
              Object value = annotation.getValue();
              try {
                memory.take(
                    ANNOTATION_BYTES
                        + (value instanceof Collection<?> parts
                            ? (long) ANNOTATED_PART_BYTES * parts.size()
                            : 0));
              } catch (RecordMemory.Exceeded e) {
                throw new UncheckedIOException(e);
              }
              super.put(annotation);
            }
          };
    }

    @Override
    public Annotations getAnnotations() {
      return annotations;
    }

    @Override
    public void evaluationPathAddLast(String token) {
      if (--stepsLeft < 0) {
        throw new UncheckedIOException(new SchemaException("its validation takes too many steps"));
      } else if (getEvaluationSchema().size() > MAX_OPEN_SCHEMAS) {
        throw new UncheckedIOException(new SchemaException("its validation is nested too deep"));
      }
      keepFirstError();
      super.evaluationPathAddLast(token);
    }

    @Override
    public void addError(com.networknt.schema.Error error) {
      keepFirstError();
      super.addError(error);
    }

    /// The library collects an error for every wrong item, also in a branch that it then discards.
    /// Each branch has a list of its own, and one error decides it.
    private void keepFirstError() {
      List<com.networknt.schema.Error> errors = getErrors();
      if (errors.size() > 1) {
        errors.subList(1, errors.size()).clear();
      }
    }
  }
}
