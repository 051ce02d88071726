package io.millrace.schema.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The full validator is the oracle: the screen may pass only what that accepts.
final class ScreenTest {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final List<String> SCALARS =
      List.of(
          "null",
          "true",
          "0",
          "1",
          "2",
          "-1",
          "1.0",
          "1.5",
          "2.00000000000000000001",
          "1e300",
          "9007199254740993",
          "''",
          "'a'",
          "'ab'",
          "'\\ud83d\\ude00'",
          "'\\x'",
          "01",
          "'\t'");
  private static final List<String> TYPES =
      List.of("'object'", "'array'", "'string'", "'integer'", "'number'", "['null','boolean']");
  private static final List<String> ASSERTIONS =
      List.of(
          "'minimum':1",
          "'maximum':2",
          "'maximum':1.2",
          "'maximum':9007199254740992",
          "'minLength':2",
          "'maxLength':1",
          "'minItems':1",
          "'maxItems':1",
          "'enum':['a',1]",
          "'required':['a']",
          "'pattern':'b'",
          "'format':'date'",
          "'const':1",
          "'uniqueItems':true",
          "'items':{'$ref':'#'}",
          "'items':{'$ref':'#','type':'null'}",
          "'not':{'type':'null'}");
  private static final List<String> DRAFTS =
      List.of(
          "http://json-schema.org/draft-04/schema#",
          "http://json-schema.org/draft-07/schema#",
          "https://json-schema.org/draft/2020-12/schema");

  @Test
  @Tag("slow")
  void passesOnlyValidData() throws SchemaException {
    int passed = 0;
    int refused = 0;
    for (int seed = 0; seed < 1500 * Integer.getInteger("millrace.rounds", 1); seed++) {
      Random random = new Random(seed);
      String schema = "{'$schema':'%s',%s}".formatted(pick(random, DRAFTS), keywords(random, 2));
      JsonValidator validator = validator(schema);
      for (int i = 0; i < 20; i++) {
        String data = value(random, 2) + (random.nextInt(30) == 0 ? " 1" : "");
        byte[] payload = bytes(data);
        if (validator.passesScreen(payload, payload.length, new RecordMemory(1 << 20))) {
          passed++;
          assertThatCode(
                  () -> validator.validateFully(payload, payload.length, new RecordMemory(1 << 20)))
              .as("seed %d: %s against %s", seed, data, schema)
              .doesNotThrowAnyException();
        } else {
          refused++;
        }
      }
    }
    assertThat(passed).isGreaterThan(refused / 10);
  }

  @Test
  void passesWhatSerializersDeriveFromClasses() throws SchemaException {
    JsonValidator validator =
        validator(
            """
            {'type':'object','additionalProperties':false,'required':['id'],
             'properties':{'id':{'type':'integer','minimum':1},
               'lines':{'type':'array','items':{'$ref':'#/definitions/line'}},
               'note':{'oneOf':[{'type':'null','title':'Not included'},{'type':'string'}]}},
             'definitions':{'line':{'type':'object','properties':{'size':{'enum':['S','M']}}}}}
            """);
    byte[] payload = bytes("{'id':1,'lines':[{'size':'S'},{'more':[1.5]}],'note':null}");

    assertThat(validator.passesScreen(payload, payload.length, new RecordMemory(1 << 20))).isTrue();
  }

  private static JsonValidator validator(String schema) throws SchemaException {
    return new JsonValidator(
        new Documents(
            new SchemaSource(SchemaType.JSON, schema.replace('\'', '"'), List.of()), true));
  }

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }

  private static String keywords(Random random, int depth) {
    Map<String, String> byName = new TreeMap<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      String keyword =
          switch (random.nextInt(depth == 0 ? 2 : 7)) {
            case 0 -> "'type':" + pick(random, TYPES);
            case 1 -> pick(random, ASSERTIONS);
            case 2 -> "'properties':{'%s':%s}".formatted(pick(random, NAMES), part(random, depth));
            case 3 ->
                "'additionalProperties':" + (random.nextBoolean() ? "false" : part(random, depth));
            case 4 -> "'items':" + part(random, depth);
            case 5 -> "'oneOf':[%s,%s]".formatted(part(random, depth), part(random, depth));
            default -> "'anyOf':[%s,%s]".formatted(part(random, depth), part(random, depth));
          };
      byName.put(keyword.substring(0, keyword.indexOf(':')), keyword);
    }
    return String.join(",", byName.values());
  }

  private static String part(Random random, int depth) {
    return "{" + keywords(random, depth - 1) + "}";
  }

  private static String value(Random random, int depth) {
    int kind = depth == 0 ? 0 : random.nextInt(3);
    if (kind == 0) {
      return pick(random, SCALARS);
    }
    StringJoiner parts =
        kind == 1 ? new StringJoiner(",", "[", "]") : new StringJoiner(",", "{", "}");
    for (int i = random.nextInt(3); i > 0; i--) {
      parts.add((kind == 1 ? "" : "'" + pick(random, NAMES) + "':") + value(random, depth - 1));
    }
    return parts.toString();
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
