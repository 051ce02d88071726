package io.millrace.schema.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.path.PathType;
import com.networknt.schema.regex.RegularExpression;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.Payload;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Validates JSON with NetworkNT's library, unless it passes the [Screen]. Patterns run on RE2,
/// which takes linear time, and the steps of a validation are limited, because references can
/// multiply them.
final class JsonValidator {
  private static final int MAX_DEPTH = 100;
  private static final int FREE_STEPS = 10_000;
  private static final int STEPS_PER_BYTE = 200;
  private static final String ADDRESS = "https://schema.invalid/";

  private static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
                  .build())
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

  JsonValidator(Documents documents) throws SchemaException {
    Map<String, JsonNode> linked = new Linker().link(documents.root());
    Map<String, String> texts = new HashMap<>();
    linked.forEach((address, json) -> texts.put(address, json.toString()));
    try {
      screen = Screen.of(ADDRESS + 0, linked);
      schema =
          SchemaRegistry.withDefaultDialect(
                  SpecificationVersion.DRAFT_7,
                  builder -> builder.schemaRegistryConfig(CONFIG).schemas(texts))
              .getSchema(SchemaLocation.of(ADDRESS + 0));
      execution = schema.createExecutionContext().getExecutionConfig();
    } catch (RuntimeException | StackOverflowError e) {
      throw unusable(e);
    }
  }

  /// Turns the target of each `$ref` into a schema of its own, at an address of ours. The library
  /// then never sees an address that a user wrote, which it might load from the class path.
  private static final class Linker {
    private final IdentityHashMap<JsonNode, Integer> numbers = new IdentityHashMap<>();
    private final List<Subschema> targets = new ArrayList<>();

    Map<String, JsonNode> link(Subschema root) throws SchemaException {
      Map<String, JsonNode> linked = new HashMap<>();
      for (int i = numberOf(root); i < targets.size(); i++) {
        JsonNode copy = copy(targets.get(i));
        if (copy instanceof ObjectNode object) {
          object.put("$schema", targets.get(i).draft().getDialectId());
        }
        linked.put(ADDRESS + i, copy);
      }
      return linked;
    }

    private int numberOf(Subschema target) {
      if (!numbers.containsKey(target.json())) {
        numbers.put(target.json(), targets.size());
        targets.add(target);
      }
      return Objects.requireNonNull(numbers.get(target.json()));
    }

    private JsonNode copy(Subschema source) throws SchemaException {
      if (!source.json().isObject()) {
        return source.json();
      }
      ObjectNode copy = JsonNodeFactory.instance.objectNode();
      for (Map.Entry<String, JsonNode> each : source.json().properties()) {
        String keyword = each.getKey();
        if (keyword.equals("$dynamicRef") || keyword.equals("$recursiveRef")) {
          throw new SchemaException.Unsupported(
              "the schema cannot validate data, because it uses " + keyword);
        } else if (keyword.equals("$ref")) {
          copy.put(keyword, ADDRESS + numberOf(source.documents().target(source)));
        } else if (Subschema.restricts(keyword) || keyword.equals("format")) {
          copy.set(keyword, copy(source, keyword, each.getValue()));
        }
      }
      return copy;
    }

    private JsonNode copy(Subschema owner, String keyword, JsonNode value) throws SchemaException {
      if (Subschema.WITH_NAMED_SCHEMAS.contains(keyword)) {
        ObjectNode named = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> each : value.properties()) {
          named.set(
              each.getKey(),
              each.getValue().isArray() ? each.getValue() : copy(owner.child(each.getValue())));
        }
        return named;
      } else if (!Subschema.WITH_SCHEMAS.contains(keyword)) {
        return value;
      } else if (!value.isArray()) {
        return copy(owner.child(value));
      }
      ArrayNode list = JsonNodeFactory.instance.arrayNode();
      for (Subschema part : owner.children(keyword)) {
        list.add(copy(part));
      }
      return list;
    }
  }

  private static RegularExpression pattern(String regex) {
    com.google.re2j.Pattern compiled = Patterns.compile(regex);
    return text -> compiled.matcher(text).find();
  }

  private static SchemaException unusable(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof IllegalArgumentException
          && each.getCause() instanceof PatternSyntaxException) {
        return new SchemaException.Unsupported(
            "the schema cannot validate data: " + each.getMessage());
      }
    }
    return new SchemaException(
        cause instanceof StackOverflowError
            ? "the schema cannot validate data, because its references form a loop"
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

  void validate(byte[] payload, int length) throws SchemaException {
    // Jackson would take UTF-16, and some sequences that are not UTF-8.
    if (!Payload.isUtf8(payload, 0, length)
        || (length > 1 && (payload[0] <= 0 || payload[1] == 0))) {
      throw new SchemaException("it is not JSON in UTF-8");
    }
    if (!passesScreen(payload, length)) {
      validateFully(payload, length);
    }
  }

  boolean passesScreen(byte[] payload, int length) {
    try (JsonParser parser = MAPPER.getFactory().createParser(payload, 0, length)) {
      parser.nextToken();
      return screen.passes(parser) && parser.nextToken() == null;
    } catch (IOException e) {
      return false; // the full validation says why
    }
  }

  void validateFully(byte[] payload, int length) throws SchemaException {
    JsonNode data = read(payload, length);
    Bounded context = new Bounded(execution, FREE_STEPS + (long) STEPS_PER_BYTE * length);
    try {
      schema.validate(context, data);
    } catch (RuntimeException | StackOverflowError e) {
      throw context.stepsLeft < 0
          ? new SchemaException("its validation takes too many steps")
          : unusable(e);
    }
    if (!context.getErrors().isEmpty()) {
      throw new SchemaException(describe(context.getErrors().getFirst()));
    }
  }

  private static JsonNode read(byte[] payload, int length) throws SchemaException {

    try {
      JsonNode data = MAPPER.readTree(payload, 0, length);
      if (data.isMissingNode()) {
        throw new SchemaException("it is empty, which is not JSON");
      }
      return data;
    } catch (SchemaException e) {
      throw e;
    } catch (IOException e) {
      // Jackson's message would show data.
      throw new SchemaException(
          "it is not JSON, has a property twice, or is nested more than " + MAX_DEPTH + " deep", e);
    }
  }

  private static String describe(com.networknt.schema.Error error) {
    return Json.excerpt(error.getInstanceLocation() + ": " + error.getMessage());
  }

  /// Counts the steps of one validation.
  private static final class Bounded extends ExecutionContext {
    long stepsLeft;

    Bounded(ExecutionConfig config, long steps) {
      super(config);
      this.stepsLeft = steps;
    }

    @Override
    public void evaluationPathAddLast(String token) {
      if (--stepsLeft < 0) {
        throw new IllegalStateException("too many steps");
      }
      super.evaluationPathAddLast(token);
    }
  }
}
