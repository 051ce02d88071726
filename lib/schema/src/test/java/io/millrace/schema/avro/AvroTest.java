package io.millrace.schema.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.schema.model.Json;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;

/// The bytes follow from Avro's specification. Apostrophes stand for quotes.
final class AvroTest {
  private static final String PAIR =
      "{'type':'record','name':'test','fields':[{'name':'a','type':'long'},"
          + "{'name':'b','type':'string'}]}";
  private static final String PRICE =
      "{'type':'bytes','logicalType':'decimal','precision':5,'scale':2}";
  private static final String CHAIN =
      "{'type':'record','name':'L','fields':[{'name':'next','type':['null','L']}]}";
  private static final String LONGS = "{'type':'array','items':'long'}";
  private static final String SUIT = "{'type':'enum','name':'x.E','symbols':['A','B']}";

  private static Schema schema(String text) throws IOException {
    return AvroSchema.parse(SchemaSource.of(SchemaType.AVRO, text.replace('\'', '"')), false)
        .avro();
  }

  private static String read(String schema, String hex) throws IOException {
    return AvroReader.json(schema(schema), HexFormat.of().parseHex(hex), memory())
        .replace('"', '\'');
  }

  private static String write(String schema, String json) throws IOException {
    return HexFormat.of()
        .formatHex(AvroWriter.bytes(schema(schema), Json.tree(json.replace('\'', '"')), memory()));
  }

  private static void both(String schema, String json, String hex) throws IOException {
    assertThat(read(schema, hex)).isEqualTo(json);
    assertThat(write(schema, json)).isEqualTo(hex);
  }

  private static void unreadable(String schema, String hex, String why) {
    assertThatThrownBy(() -> read(schema, hex))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining(why);
  }

  private static void unwritable(String schema, String json, String why) {
    assertThatThrownBy(() -> write(schema, json))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining(why);
  }

  @Test
  void everyTypeGoesBothWays() throws IOException {
    both("'null'", "null", "");
    both("'boolean'", "true", "01");
    both("'int'", "-64", "7f");
    both("'long'", "9223372036854775807", "feffffffffffffffff01");
    both("'float'", "0.1", "cdcccc3d");
    both("'double'", "-0.0", "0000000000000080");
    both("'double'", "'NaN'", "000000000000f87f");
    both("'float'", "'-Infinity'", "000080ff");
    both("'string'", "'é\\u001b'", "06c3a91b");
    both("'bytes'", "'\\u0000ÿ'", "0400ff");
    both("{'type':'fixed','name':'F','size':2}", "'ab'", "6162");
    both(SUIT, "'B'", "02");
    both(PAIR, "{'a':27,'b':'foo'}", "3606666f6f");
    both(LONGS, "[3,27]", "04063600");
    both(LONGS, "[]", "00");
    both("{'type':'map','values':'int'}", "{'k':1}", "02026b0200");
    assertThat(read(LONGS, "03040636020200")).as("blocks with sizes").isEqualTo("[3,27,1]");
  }

  @Test
  void decimalsAreNumbers() throws IOException {
    both(PRICE, "12.30", "0404ce");
    both(PRICE, "0.00", "0200");
    both(
        "{'type':'fixed','name':'F','size':3,'logicalType':'decimal','precision':5,'scale':2}",
        "-0.01",
        "ffffff");
    unwritable(PRICE, "0.001", "3 digits before the point and 2 after");
    unwritable(PRICE, "1e999999999", "3 digits before the point");
  }

  @Test
  void aBranchIsNamedOnlyWhereThereIsAChoice() throws IOException {
    both("['null','string']", "null", "00");
    both("['null','string']", "'a'", "020261");
    both("['null','int','long']", "{'long':1}", "0402");
    both("['string'," + SUIT + "]", "{'x.E':'A'}", "0200");
    both("['null',{'type':'map','values':'int'}]", "{'map':1}", "0202066d61700200");
    assertThat(write("['null','string']", "{'string':'a'}")).isEqualTo("020261");
    assertThat(write("['null'," + PAIR + "]", "{'test':{'a':0,'b':''}}")).isEqualTo("020000");
    assertThat(write("['null','int','long']", "4294967296")).isEqualTo("048080808020");
  }

  @Test
  void missingFieldsHaveTheirDefaults() throws IOException {
    String schema =
        "{'type':'record','name':'R','fields':[{'name':'a','type':'int','default':1},"
            + "{'name':'b','type':['string','null']},{'name':'c','type':'bytes','default':'ÿ'},"
            + "{'name':'d','type':['null','int'],'default':null},"
            + "{'name':'e','type':'float','default':1.5}]}";
    assertThat(write(schema, "{}")).isEqualTo("020202ff000000c03f");
  }

  @Test
  void aMisfitIsNamedWithItsPlace() {
    String pairs = "{'type':'array','items':['null'," + PAIR + "]}";
    unwritable(pairs, "[null,{'a':1.5,'b':''}]", "[1].a is 1.5, but must be long");
    unwritable(PAIR, "{'a':1}", "lacks 'b'");
    unwritable(PAIR, "{'a':1,'b':'','c':2}", "has 'c', which is none of the fields a, b");
    unwritable("'int'", "2147483648", "must be int");
    unwritable("'float'", "1e39", "must be float");
    unwritable("'bytes'", "'€'", "U+00FF");
    unwritable(SUIT, "'C'", "one of A, B");
    unwritable("'int'", "1 2", "more after");
    unwritable(
        "{'type':'record','name':'R','fields':[{'name':'r','type':'R','default':{}}]}",
        "{}",
        "nested too deep");
  }

  @Test
  void badBytesCostLittle() {
    unreadable("'string'", "feffffff0f", "length of 2147483647 where 0 bytes are left");
    unreadable("'bytes'", "01", "length of -1");
    unreadable("{'type':'fixed','name':'F','size':2000000000}", "00", "length of 2000000000");
    unreadable("{'type':'array','items':'null'}", "feffffffffffffffff01", "would have more than");
    unreadable(CHAIN, "02".repeat(10_000), "nested more than");
    unreadable(LONGS, "feffffff0f", "ends too early");
    unreadable("'long'", "ff".repeat(11), "too many bytes");
    unreadable("'int'", "0000", "1 bytes are left over");
    unreadable(SUIT, "04", "no number 2");
    unreadable("'string'", "02ff", "UTF-8");
  }

  @Test
  void randomBytesAreJsonOrRefused() throws IOException {
    Schema schema =
        schema(
            "['boolean','float','double',%s,%s,%s,%s,%s,{'type':'map','values':'int'}]"
                .formatted(PAIR, PRICE, CHAIN, LONGS, SUIT));
    long seed = new SplittableRandom().nextLong();
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = new byte[1 + random.nextInt(9)];
      random.nextBytes(bytes);
      bytes[0] = (byte) (2 * random.nextInt(10));
      try {
        String json = AvroReader.json(schema, bytes, memory());
        assertThat(Json.compact(json)).as("seed %d", seed).isEqualTo(json);
      } catch (IOException | RuntimeException e) {
        assertThat(e).as("seed %d", seed).isInstanceOf(SchemaException.class);
      }
    }
  }

  @Test
  void textThatIsNoJsonIsRefusedInPlainWords() {
    assertThatThrownBy(
            () -> AvroSchema.parse(new SchemaSource(SchemaType.AVRO, "{nope", List.of()), true))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("JSON")
        .hasMessageNotContaining("fasterxml");
  }

  private static RecordMemory memory() {
    return new RecordMemory(256 << 20);
  }
}
