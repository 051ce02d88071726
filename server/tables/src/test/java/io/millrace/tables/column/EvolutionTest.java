package io.millrace.tables.column;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.schema.model.FieldType;
import io.millrace.schema.model.FieldType.Field;
import io.millrace.schema.model.FieldType.Kind;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EvolutionTest {
  private Column row = KafkaColumns.ROW;

  private static Field field(String name, Kind kind, String... aliases) {
    return new Field(name, List.of(aliases), "", FieldType.of(kind));
  }

  private static Field numbered(String name, String tag, Kind kind) {
    return new Field(name, List.of(), tag, FieldType.of(kind));
  }

  /// Returns the id of each field's column.
  private List<Integer> adapt(int schemaId, Field... fields) throws SchemaException {
    Evolution.Result result = Evolution.adapt(row, FieldType.struct(List.of(fields)), schemaId);
    row = result.column();
    assertThat(Column.fromJson(row.toJson())).isEqualTo(row);
    return result.binding().slots().stream().map(slot -> row.children().get(slot).id()).toList();
  }

  private List<String> columns() {
    return row.children().stream().skip(1).map(each -> each.name() + " " + each.kind()).toList();
  }

  @Test
  void anAliasKeepsItsColumnWhenANewFieldTakesTheOldName() throws SchemaException {
    for (int round = 0; round < 2; round++) {
      assertThat(adapt(1, field("a", Kind.INT))).containsExactly(14);
      assertThat(adapt(2, field("a", Kind.INT), field("b", Kind.LONG, "a")))
          .containsExactly(15, 14);
    }
    assertThat(columns()).containsExactly("b LONG", "a INT");
  }

  @Test
  void aFieldThatHasTakenAnOldNameKeepsItsColumnWhenTheRenamedOneIsRemoved()
      throws SchemaException {
    var _ = adapt(1, field("a", Kind.INT));
    var _ = adapt(2, field("a", Kind.INT), field("b", Kind.INT, "a"));
    assertThat(adapt(3, field("a", Kind.INT))).containsExactly(15);
    assertThat(adapt(1, field("a", Kind.INT))).containsExactly(14);
    assertThat(columns()).containsExactly("b INT", "a INT");
  }

  /// Partitions are read one after the other, so a table may meet the newest schema first.
  @Test
  void anAliasJoinsAnEarlierSchemaThatArrivesLater() throws SchemaException {
    assertThat(adapt(3, field("c", Kind.INT, "b"))).containsExactly(14);
    assertThat(adapt(2, field("b", Kind.INT, "a"))).containsExactly(14);
    assertThat(adapt(1, field("a", Kind.INT))).containsExactly(14);
    assertThat(columns()).containsExactly("c INT");
  }

  @Test
  void aNameThatCannotBeStoredIsRefused() {
    assertThatThrownBy(() -> adapt(1, field("\ud800", Kind.INT))).hasMessageContaining("Unicode");
  }

  @Test
  void protobufFieldsFollowTheirNumbersWithinAMessageOnly() throws SchemaException {
    var _ = adapt(1, numbered("a", "M#1", Kind.INT), numbered("b", "M#2", Kind.INT));
    assertThat(adapt(2, numbered("b", "M#1", Kind.INT), numbered("a", "M#2", Kind.INT)))
        .containsExactly(14, 15);
    assertThat(adapt(3, numbered("c", "Other#1", Kind.INT), numbered("a", "M#3", Kind.INT)))
        .containsExactly(16, 17);
    assertThat(columns()).containsExactly("b INT", "a INT", "c INT", "a_2 INT");
  }

  @Test
  void anEarlierSchemaThatArrivesLaterRenamesNothing() throws SchemaException {
    var _ = adapt(5, numbered("new", "M#1", Kind.DOUBLE));
    assertThat(adapt(4, numbered("old", "M#1", Kind.FLOAT))).containsExactly(14);
    assertThat(columns()).containsExactly("new DOUBLE");
  }

  @Test
  void aTableHasABoundedNumberOfColumns() {
    Field[] many =
        IntStream.range(0, Evolution.MAX_COLUMNS)
            .mapToObj(i -> field("f" + i, Kind.INT))
            .toArray(Field[]::new);
    assertThatThrownBy(() -> adapt(1, many)).hasMessageContaining("more than 1000 columns");
  }

  /// The oracle: without aliases, a column is a name with a family of types.
  @Test
  void randomSchemasInAnyOrderKeepTheirColumns() throws SchemaException {
    List<Kind> kinds =
        List.of(Kind.INT, Kind.LONG, Kind.FLOAT, Kind.DOUBLE, Kind.STRING, Kind.JSON);
    for (int seed = 0; seed < 100 * Integer.getInteger("millrace.rounds", 1); seed++) {
      Random random = new Random(seed);
      row = KafkaColumns.ROW;
      Map<String, Integer> ids = new HashMap<>();
      for (int step = 0; step < 15; step++) {
        List<String> names = new ArrayList<>(List.of("a", "A", "a_2", "a.2", "kafka", "_pos", ""));
        Collections.shuffle(names, random);
        Field[] fields =
            names.stream()
                .limit(1 + random.nextInt(5))
                .map(name -> field(name, kinds.get(random.nextInt(kinds.size()))))
                .toArray(Field[]::new);
        List<Integer> found = adapt(random.nextInt(20), fields);
        for (int i = 0; i < fields.length; i++) {
          String key = fields[i].name() + " " + Matching.widest(fields[i].type().kind());
          ids.putIfAbsent(key, found.get(i));
          assertThat(found.get(i)).as("seed %d", seed).isEqualTo(ids.get(key));
        }
      }
      assertThat(ids.values()).as("seed %d", seed).doesNotHaveDuplicates();
      assertThat(row.children())
          .map(each -> each.name().toLowerCase(Locale.ROOT))
          .doesNotHaveDuplicates()
          .doesNotContain("", "_pos");
    }
  }
}
