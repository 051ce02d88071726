package io.millrace.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.UnknownFieldSet;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import java.util.Collections;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No key or value takes more heap or stack than it is given.
@Tag("slow")
final class RecordMemoryTest {
  private static final int LIMIT = 8 << 20;
  private static final String PROTO =
      "syntax='proto3'; import 'google/protobuf/any.proto'; message M {repeated M ms=1; google.protobuf.Any any=2;}";

  private static RecordType type(SchemaType type, String text) throws SchemaException {
    return SchemaParser.parseNew(SchemaSource.of(type, text.replace('\'', '"'))).select("");
  }

  private static String list(String item, int count) {
    return "[" + String.join(",", Collections.nCopies(count, item.replace('\'', '"'))) + "]";
  }

  private static void validate(String schema, String json) throws SchemaException {
    byte[] payload = json.getBytes(UTF_8);
    type(SchemaType.JSON, schema).validate(payload, payload.length, new RecordMemory(LIMIT));
  }

  private static void exceeds(ThrowableAssert.ThrowingCallable work) {
    assertThatThrownBy(work).isInstanceOf(RecordMemory.Exceeded.class);
  }

  @Test
  void json() throws SchemaException {
    exceeds(() -> validate("{'items':{'required':['a']}}", list("{}", 300_000)));
    exceeds(
        () ->
            validate(
                "{}",
                IntStream.range(0, 100_000)
                    .mapToObj(i -> "\"" + i + "\":0")
                    .collect(Collectors.joining(",", "{", "}"))));
    String annotating =
        "{'$schema':'https://json-schema.org/draft/2020-12/schema','items':{'unevaluatedProperties':false,'allOf':PARTS}}";
    exceeds(
        () ->
            validate(
                annotating.replace("PARTS", list("{'properties':{'a':{}}}", 10)),
                list("{'a':1}", 5_000)));
    // The errors of the first branch are not kept.
    validate(
        "{'anyOf':[{'items':{'type':'null'}},{'items':{'type':'integer'}}]}", list("1", 100_000));
  }

  @Test
  void avro() throws SchemaException {
    byte[] millionsOfNulls = HexFormat.of().parseHex("80c8d00700");
    exceeds(
        () ->
            type(SchemaType.AVRO, "{'type':'array','items':'null'}")
                .toJson(millionsOfNulls, new RecordMemory(LIMIT)));
    RecordType defaults =
        type(
            SchemaType.AVRO,
            "{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'a','type':'string','default':'%s'}]}}"
                .formatted("x".repeat(10_000)));
    exceeds(() -> defaults.fromJson(list("{}", 1000), new RecordMemory(LIMIT)));
    exceeds(() -> defaults.fromJson(list("{'a':''}", 100_000), new RecordMemory(LIMIT)));
  }

  @Test
  void protobuf() throws SchemaException {
    RecordType message = type(SchemaType.PROTOBUF, PROTO);
    exceeds(
        () ->
            message.toJson(
                HexFormat.of().parseHex("0a00".repeat(100_000)), new RecordMemory(LIMIT)));
    exceeds(
        () -> message.fromJson("{\"ms\":" + list("{}", 100_000) + "}", new RecordMemory(LIMIT)));
  }

  @Test
  void anAnyInAnAnyCountsAsDepth() throws SchemaException {
    Any any = Any.getDefaultInstance();
    for (int i = 0; i < 200; i++) {
      any = Any.pack(any);
    }
    byte[] payload =
        UnknownFieldSet.newBuilder()
            .mergeLengthDelimitedField(2, any.toByteString())
            .build()
            .toByteArray();
    RecordType message = type(SchemaType.PROTOBUF, PROTO);
    assertThatThrownBy(() -> message.toJson(payload))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("deep");
  }

  @Test
  void largeWorkIsRepeatedWithMoreMemory() throws SchemaException {
    long heap = Runtime.getRuntime().maxMemory();
    assertThat(
            RecordMemory.<Long, SchemaException>within(
                memory -> {
                  memory.take(heap / 8);
                  return memory.left();
                }))
        .isPositive();
    exceeds(
        () ->
            RecordMemory.within(
                memory -> {
                  memory.take(heap / 2);
                  return true;
                }));
  }
}
