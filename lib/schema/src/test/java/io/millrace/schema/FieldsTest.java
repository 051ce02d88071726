package io.millrace.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.schema.model.FieldReader;
import io.millrace.schema.model.FieldType;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Payloads as typed values. Quotes are single.
final class FieldsTest {
  private static RecordType parse(SchemaType type, String text) throws IOException {
    var schema = new SchemaSource.Linked(text.replace('\'', '"'), List.of());
    return SchemaParser.parseStored(SchemaSource.gather(type, schema, false, reference -> schema))
        .select("");
  }

  private static String describe(FieldType type) {
    return type.kind()
        + (type.fields().isEmpty()
            ? ""
            : type.fields().stream()
                .map(each -> each.name() + " " + describe(each.type()))
                .collect(Collectors.joining(", ", "(", ")")));
  }

  private static String text(@Nullable Object value) {
    return switch (value) {
      case byte[] bytes -> new String(bytes, StandardCharsets.UTF_8);
      case Object[] fields -> Arrays.stream(fields).map(FieldsTest::text).toList().toString();
      case null, default -> String.valueOf(value).replace('"', '\'');
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          AVRO | {'type':'record','name':'N','fields':[{'name':'next','type':['null','N']},{'name':'n','type':'int'}]} | {'next':{'next':null,'n':2},'n':1} | STRUCT(next JSON, n INT) | [{'next':null,'n':2}, 1]
          AVRO | ['null','int','string'] | {'string':'a'} | STRUCT(int INT, string STRING) | [null, a]
          AVRO | {'type':'map','values':{'type':'array','items':'long'}} | {'a':[1,2]} | MAP(key STRING, value LIST(element LONG)) | {a=[1, 2]}
          AVRO | {'type':'long','logicalType':'local-timestamp-millis'} | 2 | LOCAL_TIMESTAMP | 2000
          AVRO | {'type':'array','items':{'type':'bytes','logicalType':'decimal','precision':40,'scale':1}} | [1.5] | LIST(element STRING) | [1.5]
          PROTOBUF | syntax='proto3'; import 'google/protobuf/timestamp.proto'; import 'google/protobuf/wrappers.proto'; message M { google.protobuf.Timestamp at=1; google.protobuf.UInt32Value n=2; int32 plain=3; optional int32 absent=4; } | {'at':'1970-01-01T00:00:01.000002Z','n':4294967295} | STRUCT(at INSTANT, n LONG, plain INT, absent INT) | [1000002, 4294967295, 0, null]
          PROTOBUF | syntax='proto3'; message M { M next=1; fixed64 n=2; E e=3; enum E { A=0; } } | {'next':{},'n':'18446744073709551615','e':7} | STRUCT(next JSON, n DECIMAL, e STRING) | [{'n':'0','e':'A'}, 18446744073709551615, 7]
          JSON | {'properties':{'n':{'type':'integer'},'self':{'$ref':'#'},'any':{'type':['string','integer']}}} | {'n':1.0,'self':{'n':2},'any':'a','more':[1]} | STRUCT(n LONG, self JSON, any JSON, _other JSON) | [1, {'n':2}, 'a', {'more':[1]}]
          """)
  void typesAndValuesAreMappedAndDamageIsRefused(
      SchemaType language, String schema, String json, String type, String value)
      throws IOException {
    RecordType parsed = parse(language, schema);
    FieldReader reader = parsed.fields();
    byte[] payload = parsed.fromJson(json.replace('\'', '"'));
    assertThat(describe(reader.type())).isEqualTo(type);
    assertThat(text(reader.values().read(payload, new RecordMemory(1 << 20)))).isEqualTo(value);
    int refused = 0;
    for (int seed = 0; seed < 300 * Integer.getInteger("millrace.rounds", 1); seed++) {
      Random random = new Random(seed);
      byte[] damaged = Arrays.copyOf(payload, 1 + random.nextInt(payload.length + 2));
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      try {
        reader.values().read(damaged, new RecordMemory(1 << 20));
      } catch (SchemaException e) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void aSmallSchemaOrPayloadCannotStandForAHugeOne() throws IOException {
    String schema = "{'type':'record','name':'R0','fields':[{'name':'a','type':'int'}]}";
    for (int i = 1; i < 19; i++) {
      schema =
          "{'type':'record','name':'R%d','fields':[{'name':'a','type':%s},{'name':'b','type':'R%d'}]}"
              .formatted(i, schema, i - 1);
    }
    RecordType doubling = parse(SchemaType.AVRO, schema);
    assertThatThrownBy(doubling::fields).hasMessageContaining("more than 1000 fields");
    FieldReader nulls = parse(SchemaType.AVRO, "{'type':'array','items':'null'}").fields();
    assertThatThrownBy(
            () -> nulls.values().read(new byte[] {(byte) 0xd0, 0x0f, 0}, new RecordMemory(10_000)))
        .isInstanceOf(RecordMemory.Exceeded.class);
  }
}
