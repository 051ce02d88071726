package io.millrace.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Struct;
import com.google.type.DateTime;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import io.millrace.schema.protobuf.ProtobufSchema;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class ProtobufSchemaTest {
  private static final String PROTO3 = "syntax='proto3'; ";
  private static final String ORDER =
      PROTO3
          + "message Order {int32 id=1; string the_name=2; map<string,int64> tags=3; repeated int32 ns=4; oneof o {bool b=5; Order next=6;}}";

  private static ProtobufSchema parse(String text) throws SchemaException {
    return ProtobufSchema.parse(SchemaSource.of(SchemaType.PROTOBUF, text.replace('\'', '"')));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      syntax='proto3'; package p; message M {map<int32,N> by_id=1; message N {}} | map<int32, N> by_id = 1;
      syntax='proto3'; message M {optional int32 a=1; oneof o {bool b=2; M c=3;}} | oneof o {
      syntax='proto3'; message M {optional int32 a=1;} | optional int32 a = 1;
      syntax='proto3'; option java_package='x.y'; option optimize_for=SPEED; message M {} | option java_package = 'x.y';
      syntax='proto3'; message M {repeated int32 a=1 [packed=false, json_name='b'];} | json_name = 'b'
      syntax='proto3'; message M {reserved 2, 5 to max; reserved 'x';} | 5 to max
      syntax='proto3'; enum E {option allow_alias=true; A=0; B=0; C=-1;} | C = -1;
      syntax='proto3'; message M {} service S {rpc Get(stream M) returns (M);} | stream M
      syntax='proto3'; import 'google/type/date.proto'; message M {google.type.Date d=1;} | google.type.Date d = 1;
      syntax='proto3'; import 'confluent/type/decimal.proto'; message M {confluent.type.Decimal d=1;} | Decimal d = 1;
      syntax='proto3'; import 'confluent/meta.proto'; message M {bytes d=1 [(confluent.field_meta)={tags:['PII','X'], params:[{key:'k',value:'v'}]}];} | 'PII'
      syntax='proto3'; import 'confluent/meta.proto'; message M {bytes d=1 [(confluent.field_meta).tags='A', (confluent.field_meta).tags='B'];} | 'B'
      import 'google/protobuf/descriptor.proto'; extend google.protobuf.FileOptions {optional double w=5000;} option (w)=-1.5; | option (w) = -1.5;
      message M {required string s=1 [default='a\\nb']; optional double d=2 [default=-inf]; extensions 10 to 20;} | default = -inf
      message M {optional int32 h=1 [default=0x10]; repeated group G=2 {optional bool b=1;}} | group G = 2
      """)
  void textAndDescriptorHaveOneCanonicalText(String text, String part) throws SchemaException {
    ProtobufSchema schema = parse(text);
    assertThat(schema.canonical()).contains(part.replace('\'', '"'));
    assertThat(parse(schema.canonical()).canonical()).isEqualTo(schema.canonical());
    assertThat(parse(schema.serialized()).canonical()).isEqualTo(schema.canonical());
    assertThat(parse(schema.normalized()).normalized()).isEqualTo(schema.normalized());
  }

  @Test
  void printsTheDescriptorsOfProtoc() throws SchemaException {
    for (FileDescriptor file :
        List.of(
            Struct.getDescriptor().getFile(),
            DateTime.getDescriptor().getFile(),
            DescriptorProtos.getDescriptor())) {
      String text =
          parse(Base64.getEncoder().encodeToString(file.toProto().toByteArray())).canonical();
      assertThat(ProtobufSchema.parse(SchemaSource.of(SchemaType.PROTOBUF, text)).canonical())
          .isEqualTo(text);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "message M {",
        "message M {Missing m=1;}",
        "message M {bool a=1; bool b=1;}",
        "message M {bool a=1; bool a=2;}",
        "message M {bool a=0;}",
        "message M {required bool a=1;}",
        "message M {map<M,bool> a=1;}",
        "import 'other.proto';"
      })
  void refusesInvalidSource(String text) {
    assertThatExceptionOfType(SchemaException.class).isThrownBy(() -> parse(PROTO3 + text));
  }

  @Test
  void importsReferences() throws IOException {
    ParsedSchema schema =
        SchemaParser.parseNew(
            new SchemaSource(
                SchemaType.PROTOBUF,
                "import \"o.proto\"; message M {optional Order o=1;}",
                List.of(new SchemaSource.Dependency("o.proto", parse(ORDER).serialized()))));
    assertThat(schema.select("").fromJson("{\"o\":{\"id\":1}}"))
        .asHexString()
        .isEqualTo("0A020801");
  }

  @ParameterizedTest
  @CsvSource({"p.A, 00", "p.B, 0202", "p.A.X, 040000", "p.B.Z, 040202"})
  void selectsMessagesByIndex(String name, String hex) throws SchemaException {
    ProtobufSchema schema =
        parse(
            PROTO3
                + "package p; message A {map<bool,bool> m=1; message X {}} message B {message Y {} message Z {}}");
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex + "ff"));
    assertThat(schema.select(bytes).name()).isEqualTo(name);
    assertThat(bytes.remaining()).isEqualTo(1);
    assertThat(schema.select(name).selector()).asHexString().isEqualTo(hex);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "01", "02", "0202", "0201", "ffffffffff"})
  void refusesInvalidIndexes(String hex) {
    assertThatExceptionOfType(SchemaException.class)
        .isThrownBy(() -> parse(ORDER).select(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
        .withMessageContaining("message index");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      optional int32 a=1; | optional uint64 renamed=1; optional bool b=2; | true
      optional string a=1; | repeated bytes a=1; | true
      optional int32 a=1; | enum E {X=0;} optional E a=1; | true
      optional int32 a=1; | oneof o {int32 a=1; bool b=2;} | true
      oneof o {int32 a=1; bool b=2;} | oneof o {int32 a=1;} optional bool b=2; | true
      optional int32 a=1; | optional sint32 a=1; | false
      optional float a=1; | optional double a=1; | false
      optional int32 a=1; | repeated int32 a=1; | false
      optional bytes a=1; | optional M a=1; | false
      map<string,int32> a=1; | map<string,int64> b=1; | true
      map<string,int32> a=1; | map<string,string> a=1; | false
      optional int32 a=1; | optional int32 a=1; required bool b=2; | false
      message N {} | optional int32 a=1; | false
      oneof o {int32 a=1; bool b=2;} | oneof o {int32 a=1;} | false
      optional int32 a=1; optional bool b=2; | oneof o {int32 a=1; bool b=2;} | false
      """)
  void comparesFieldsByNumber(String writer, String reader, boolean isCompatible)
      throws SchemaException {
    assertThat(
            parse("message M {" + reader + "}")
                .problemsReading(parse("message M {" + writer + "}"), false)
                .isEmpty())
        .isEqualTo(isCompatible);
  }

  @Test
  void convertsJsonBothWays() throws IOException {
    RecordType type = parse(ORDER).select("");
    String json = "{\"id\":1,\"the_name\":\"x\",\"tags\":{\"k\":\"2\"},\"ns\":[3,4],\"b\":false}";
    byte[] payload = type.fromJson(json);
    assertThat(payload).asHexString().isEqualTo("08011201781A050A016B1002220203042800");
    type.validate(payload, payload.length);
    assertThat(type.toJson(payload)).isEqualTo(json);
    for (String wrong :
        List.of("{\"other\":1}", "{\"id\":\"x\"}", "{id:1}", "[]", "{\"b\":true,\"next\":{}}")) {
      assertThatExceptionOfType(SchemaException.class)
          .as(wrong)
          .isThrownBy(() -> type.fromJson(wrong));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "3801, field number 7",
    "0d00000000, int32",
    "1201ff, the_name",
    "120578, the_name",
    "320108, next",
    "00, tag"
  })
  void refusesPayloadsOfOtherSchemas(String hex, String message) {
    byte[] payload = HexFormat.of().parseHex(hex);
    assertThatExceptionOfType(SchemaException.class)
        .isThrownBy(() -> parse(ORDER).select("").validate(payload, payload.length))
        .withMessageContaining(message);
  }

  @Test
  void anAnyOfAnUnknownTypeKeepsItsBytes() throws IOException {
    RecordType type =
        parse(
                PROTO3
                    + "import 'google/protobuf/any.proto'; message M {int32 id=1; map<string,google.protobuf.Any> parts=2;}")
            .select("");
    String json =
        "{'id':1,'parts':{'a':{'@type':'t/M','id':2,'parts':{'b':{'@type':'t/x.Other','undecoded_base64':'CAc='}}}}}"
            .replace('\'', '"');
    byte[] payload = type.fromJson(json);
    assertThat(payload)
        .asHexString()
        .as("the Any's value, and nothing around it")
        .endsWith("12020807");
    assertThat(type.toJson(payload)).isEqualTo(json);
  }
}
