package io.millrace.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.record.DecodedRecord;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MaskTest {
  private static StoredRecord<byte[], byte[]> record(byte @Nullable [] value, Header... headers) {
    return new StoredRecord<>("t", 0, 0, 0, 0, "k".getBytes(UTF_8), value, List.of(headers));
  }

  private static StoredRecord<byte[], byte[]> masked(
      String field, StoredRecord<byte[], byte[]> record) {
    return Mask.of(List.of(field)).apply(new DecodedRecord(record, null, null)).stored();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          value.card       | {'card':{'number':1},'id':9007199254740993} | {'card':'***','id':9007199254740993}
          value.card       | [{'a':[{'card':1},{'card':null}]}]          | [{'a':[{'card':'***'},{'card':'***'}]}]
          value.user.email | {'user':{'shop.Staff':{'email':1}},'email':2} | {'user':{'shop.Staff':{'email':'***'}},'email':2}
          value.user.email | {'user.email':1}                            | {'user.email':'***'}
          value.card_id    | {'cardId':1,'Card-ID':2,'card':3}           | {'cardId':'***','Card-ID':'***','card':3}
          value.card       | {'c\\u0061rd':1}                            | {'card':'***'}
          value.card       | {'card':1,'card':2}                         | ***
          value.card       | {'card':1} trailing                         | ***
          value.card       | card=4111                                   | ***
          value.card       | '{\\'card\\':1}'                            | ***
          value.straße.café | {'STRASSE':{'cafe\\u0301':1}}               | {'STRASSE':{'cafe\u0301':'***'}}
          value            | {'a':1}                                     | ***
          key.card         | {'card': 1}                                 | {'card': 1}
          """)
  void fieldsAreHiddenWhereverTheyMayBe(String field, String value, String shown) {
    assertThat(masked(field, record(value.replace('\'', '"').getBytes(UTF_8))).value())
        .asString(UTF_8)
        .isEqualTo(shown.replace('\'', '"'));
  }

  @Test
  void binaryValuesAreHiddenAndTombstonesStay() {
    assertThat(masked("value.a", record(new byte[] {-1, 2})).value())
        .asString(UTF_8)
        .isEqualTo("***");
    assertThat(masked("value", record(null)).value()).isNull();
  }

  @Test
  void headersAreHiddenByName() {
    var record =
        record(null, Header.of("X-Token", "a"), Header.of("x-token", "b"), Header.of("id", "c"));
    assertThat(masked("header.x-token", record).headers())
        .hasToString("[X-Token=***, x-token=***, id=c]");
    assertThat(masked("header", record).headers())
        .hasToString("[X-Token=***, x-token=***, id=***]");
  }

  @Test
  void aPathGoesOnIntoAHeader() {
    var record =
        record(
            null,
            Header.of("meta", "{\"email\":1,\"id\":2}"),
            Header.of("meta", "email=1"),
            Header.of("meta.id", "3"),
            Header.of("app.meta", "{\"email\":5}"),
            Header.of("ctx", " {\"meta\":{\"email\":6}}"),
            Header.of("meta.email", "4"));
    assertThat(masked("header.meta.email", record).headers())
        .hasToString(
            "[meta={\"email\":\"***\",\"id\":2}, meta=***, meta.id=3, app.meta={\"email\":\"***\"}, ctx={\"meta\":{\"email\":\"***\"}}, meta.email=***]");
  }

  /// Every secret is below a field of the path, at random depths.
  @Test
  void noSecretSurvivesInRandomTrees() {
    for (int seed = 0; seed < 2000; seed++) {
      String json = "[" + tree(new SplittableRandom(seed), List.of("a", "b"), 5) + "]";
      String shown =
          new String(
              Objects.requireNonNull(masked("value.a.b", record(json.getBytes(UTF_8))).value()),
              UTF_8);
      assertThat(shown).as("seed %d", seed).doesNotContain("secret");
      assertThat(shown.split("open", -1)).as("seed %d", seed).hasSameSizeAs(json.split("open", -1));
    }
  }

  private static String tree(SplittableRandom random, List<String> rest, int depth) {
    if (depth == 0 || random.nextInt(6) == 0) {
      return rest.isEmpty() ? "\"secret\"" : "\"open\"";
    } else if (random.nextInt(4) == 0) {
      return "[" + tree(random, rest, depth - 1) + "," + tree(random, rest, depth - 1) + "]";
    }
    return Stream.of("a", "b", "c")
        .filter(_ -> random.nextBoolean())
        .map(
            name ->
                "\"%s\":%s"
                    .formatted(
                        name,
                        tree(
                            random,
                            rest.indexOf(name) == 0 ? rest.subList(1, rest.size()) : rest,
                            depth - 1)))
        .collect(Collectors.joining(",", "{", "}"));
  }
}
