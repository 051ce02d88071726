package io.millrace.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonSchemaTest {
  /// Each schema may refer to `count.json`.
  private static ParsedSchema parse(String text) throws SchemaException {
    return SchemaParser.parseNew(
        new SchemaSource(
            SchemaType.JSON,
            text.replace('\'', '"'),
            List.of(
                new SchemaSource.Dependency(
                    "count.json", "{\"type\":\"integer\",\"minimum\":0}"))));
  }

  private static void validate(ParsedSchema schema, String json) throws SchemaException {
    byte[] payload = json.replace('\'', '"').getBytes(UTF_8);
    schema.select("").validate(payload, payload.length);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      {'type':'integer'} | {'type':'number'}
      {'type':'string'} | {'type':['string','null']}
      {'type':'string','maxLength':3} | {'type':'string','maxLength':4}
      {'type':'string','pattern':'a'} | {'type':'string'}
      {'type':'number','exclusiveMinimum':1} | {'type':'number','exclusiveMinimum':0}
      {'type':'integer','multipleOf':6} | {'type':'integer','multipleOf':3}
      {'enum':[1]} | {'enum':[2,1]}
      {'type':'array','uniqueItems':true} | {'type':'array'}
      {'type':'array','items':{'type':'integer'}} | {'type':'array','items':{'type':'number'}}
      {'type':'string'} | {'oneOf':[{'type':'null'},{'type':'string'}]}
      {'anyOf':[{'type':'null'}]} | {'anyOf':[{'type':'string'},{'type':'null'}]}
      {'allOf':[{'minimum':1},{'maximum':5}]} | {'allOf':[{'minimum':1}]}
      {'not':{'type':'number'}} | {'not':{'type':'integer'}}
      {'type':'object','required':['a']} | {'type':'object'}
      {'type':'object','properties':{'a':{'type':'string'}}} | {'type':'object'}
      {'additionalProperties':false} | {'additionalProperties':false,'properties':{'a':{'type':'string'}}}
      {'type':'object','additionalProperties':false} | {'type':'object'}
      {'type':'string','if':{'minLength':2},'then':{'pattern':'a'}} | {'type':'string','if':{'minLength':2},'then':{'type':'string'}}
      {'maximum':9,'if':{'minimum':5},'else':{'multipleOf':2}} | {'maximum':9,'if':{'minimum':5},'else':{'maximum':9}}
      {'$schema':'https://json-schema.org/draft/2020-12/schema','enum':[]} | {'enum':['a']}
      {'$ref':'count.json'} | {'type':'integer'}
      {'oneOf':[{'allOf':[{'required':['a']},{'required':['b'],'maxProperties':2}]},{'type':'null'}]} | {'oneOf':[{'allOf':[{'required':['a']},{'required':['b']}]},{'type':'null'}]}
      {'if':{'title':'a','minimum':1},'then':{'maximum':2}} | {'if':{'title':'b','minimum':1},'then':{'maximum':3}}
      {'properties':{'n':{'$ref':'#'},'v':{'type':'integer'}}} | {'properties':{'n':{'$ref':'#'},'v':{'type':'number'}}}
      """)
  void onlyTheWiderSchemaReadsTheOther(String narrow, String wide) throws SchemaException {
    assertThat(parse(wide).problemsReading(parse(narrow), false)).isEmpty();
    assertThat(parse(narrow).problemsReading(parse(narrow), false)).isEmpty();
    assertThat(parse(narrow).problemsReading(parse(wide), false)).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changingAPropertyOfABranchIsIncompatible(boolean isLenient) throws SchemaException {
    String text =
        "{'$schema':'https://json-schema.org/draft/2020-12/schema','unevaluatedProperties':false,"
            + "'if':{'required':['a']},'then':{'properties':{'a':{'type':'TYPE'}}}}";
    ParsedSchema writer = parse(text.replace("TYPE", "string"));
    assertThat(parse(text.replace("TYPE", "integer")).problemsReading(writer, isLenient))
        .singleElement()
        .asString()
        .contains("TYPE_CHANGED");
  }

  @Test
  void addingToAnOpenObjectNeedsTheLenientPolicy() throws SchemaException {
    ParsedSchema writer = parse("{'type':'object','properties':{'a':{}}}");
    ParsedSchema reader = parse("{'type':'object','properties':{'a':{},'b':{'type':'string'}}}");
    assertThat(reader.problemsReading(writer, false))
        .singleElement()
        .asString()
        .contains("LENIENT");
    assertThat(reader.problemsReading(writer, true)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://127.0.0.1:1/a.json",
        "classpath:draft-07/schema",
        "other.json",
        "#/definitions/none"
      })
  void resolvesOnlyItsOwnReferences(String reference) {
    String text = "{\"$ref\":\"" + reference + "\"}";
    assertThatExceptionOfType(SchemaException.class)
        .isThrownBy(() -> parse(text))
        .withMessageContaining(reference);
    assertThatExceptionOfType(SchemaException.class)
        .isThrownBy(
            () -> validate(SchemaParser.parseStored(SchemaSource.of(SchemaType.JSON, text)), "{}"))
        .withMessageContaining(reference);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", "{", "{'type':'text'}", "{'required':true}"})
  void refusesInvalidSchemas(String text) {
    assertThatExceptionOfType(SchemaException.class).isThrownBy(() -> parse(text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      {'properties':{'n':{'$ref':'count.json'}}} | {'n':1} | {'n':-1} | $.n
      {'items':{'$ref':'#/definitions/s'},'definitions':{'s':{'pattern':'^a+$'}}} | ['aa'] | ['a','b'] | $[1]
      {'required':['id']} | {'id':null} | {} | id
      {'if':{'required':['a']},'then':{'required':['b']}} | {} | {'a':1} | b
      {'$schema':'https://json-schema.org/draft/2020-12/schema','prefixItems':[{'type':'null'}]} | [null,1] | [1] | $[0]
      {'$schema':'http://json-schema.org/draft-04/schema#','minimum':1,'exclusiveMinimum':true} | 2 | 1 | 1
      {'$schema':'http://json-schema.org/draft-04/schema#','additionalProperties':false} | {} | {'x':1} | x
      {} | {'a':1} | {'a':1,'a':2} | twice
      true | 1 | 1 2 | not JSON
      {'additionalProperties':false,'properties':{'':{'type':'null'}}} | {'':null} | {'':1} | $['']
      {'$ref':'http://json-schema.org/draft-07/schema#'} | {'minLength':1} | {'minLength':-1} | $.minLength
      {'$ref':'https://json-schema.org/draft/2020-12/schema'} | {'not':{'type':'null'}} | {'not':{'type':1}} | $.not.type
      {'$id':'file:///a/b.json','items':{'$ref':'#/definitions/n'},'definitions':{'n':{'type':'null'}}} | [null] | [1] | $[0]
      {'$id':'http://a/x/','items':{'$id':'http://a/y/','$ref':'n'},'definitions':{'x':{'$id':'n','type':'null'},'y':{'$id':'../y/n','type':'integer'}}} | [null] | [1] | $[0]
      {'$schema':'https://json-schema.org/draft/2020-12/schema','$ref':'list','$defs':{'n':{'$dynamicAnchor':'T','type':'null'},'l':{'$id':'list','items':{'$dynamicRef':'#T'},'$defs':{'any':{'$dynamicAnchor':'T'}}}}} | [null] | [1] | $[0]
      {'$schema':'https://json-schema.org/draft/2019-09/schema','$recursiveAnchor':true,'maxItems':1,'$ref':'tree','$defs':{'t':{'$id':'tree','$recursiveAnchor':true,'items':{'$recursiveRef':'#'}}}} | [[1]] | [[1,2]] | $[0]
      """)
  void validatesData(String text, String valid, String invalid, String message)
      throws SchemaException {
    ParsedSchema schema = parse(text);
    validate(schema, valid);
    assertThatExceptionOfType(SchemaException.class)
        .isThrownBy(() -> validate(schema, invalid))
        .withMessageContaining(message);
  }

  @Test
  void limitsTheStepsOfAValidation() throws SchemaException {
    StringBuilder text = new StringBuilder("{'$ref':'#/definitions/d0','definitions':{");
    for (int i = 0; i < 40; i++) {
      String next = "{'$ref':'#/definitions/d" + (i + 1) + "'}";
      text.append("'d%d':{'allOf':[%s,%s]},".formatted(i, next, next));
    }
    ParsedSchema schema = parse(text + "'d40':{}}}");
    assertThatExceptionOfType(SchemaException.class)
        .isThrownBy(() -> validate(schema, "1"))
        .withMessageContaining("too many steps");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      {'$ref':'#'} | loop
      {'anyOf':[{'type':'null'},{'not':{'$ref':'#'}}]} | loop
      {'pattern':'(a'} | pattern
      {'patternProperties':{'[b-a]':{}}} | pattern
      """)
  void whatCannotValidateIsNotRegisteredButStillLoads(String text, String reason)
      throws SchemaException {
    assertThatExceptionOfType(SchemaException.class)
        .isThrownBy(() -> parse(text))
        .withMessageContaining(reason);
    ParsedSchema stored =
        SchemaParser.parseStored(SchemaSource.of(SchemaType.JSON, text.replace('\'', '"')));
    assertThat(stored.problemsReading(stored, false)).isEmpty();
    assertThatExceptionOfType(SchemaException.class)
        .isThrownBy(() -> validate(stored, "{'a':'b'}"));
  }

  @Test
  void aRandomSchemaIsCompatibleWithItselfWhateverItsAnnotations() throws SchemaException {
    long seed = new SplittableRandom().nextLong();
    for (int i = 0; i < 200; i++) {
      SplittableRandom random = new SplittableRandom(seed + i);
      String text =
          "{'definitions':{'d':{'items':%s}},'allOf':[%s]}"
              .formatted(schema(random, 2), schema(random, 3));
      ParsedSchema one = parse(text.replace("NOTE", "one"));
      assertThat(parse(text.replace("NOTE", "other")).problemsReading(one, i % 2 == 0))
          .as("seed %d", seed + i)
          .isEmpty();
    }
  }

  private static String schema(SplittableRandom random, int depth) {
    List<String> leaves =
        List.of(
            "'type':'string'",
            "'type':['null','object']",
            "'required':['a']",
            "'enum':[1,'a']",
            "'$ref':'#/definitions/d'");
    List<String> forms =
        List.of(
            "'allOf':[%s,%s]",
            "'anyOf':[%s,%s]",
            "'oneOf':[%s,%s]",
            "'if':%s,'then':%s",
            "'properties':{'a':%s},'additionalProperties':%s",
            "'not':%s,'contains':%s");
    String leaf = leaves.get(random.nextInt(leaves.size()));
    String form =
        depth == 0
            ? ""
            : ","
                + forms
                    .get(random.nextInt(forms.size()))
                    .formatted(schema(random, depth - 1), schema(random, depth - 1));
    return "{'title':'NOTE'," + leaf + form + "}";
  }

  @Test
  void aChangeBehindAReferenceInAConditionIsFound() throws SchemaException {
    String text =
        "{'definitions':{'c':{'minimum':N}},'if':{'$ref':'#/definitions/c'},'then':false}";
    assertThat(parse(text.replace("N", "1")).problemsReading(parse(text.replace("N", "2")), false))
        .isNotEmpty();
  }
}
