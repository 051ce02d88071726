package io.millrace.tables.column;

import io.millrace.schema.model.FieldType;
import io.millrace.schema.model.FieldType.Field;
import io.millrace.schema.model.FieldType.Kind;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Adapts the columns of a table to a schema. A field that no column can hold gets a new one, so no
/// change of a schema is refused, and no column changes its meaning.
public final class Evolution {
  /// Each column of each open file has buffers.
  public static final int MAX_COLUMNS = 1_000;

  /// The names, and the numbers, that a column remembers.
  private static final int MAX_ORIGINS = 16;

  private static final int MAX_NAME_CHARS = 255;

  /// Engines use these names at the top of a row.
  private static final List<String> RESERVED =
      List.of(
          KafkaColumns.DAY,
          "_file",
          "_pos",
          "_deleted",
          "_spec_id",
          "_partition",
          "_row_id",
          "_last_updated_sequence_number");

  private final int schemaId;
  private int lastId;

  /// A column that holds a type, and the way into it.
  public record Result(Column column, Binding binding) {}

  private Evolution(int schemaId, int lastId) {
    this.schemaId = schemaId;
    this.lastId = lastId;
  }

  /// Returns the row that also holds the fields of a struct.
  ///
  /// @param schemaId only a later schema renames a column; 0 if the order is unknown
  public static Result adapt(Column row, FieldType struct, int schemaId) throws SchemaException {
    Evolution evolution = new Evolution(schemaId, row.lastId());
    Result result = evolution.adapt(row, struct);
    if (evolution.lastId > MAX_COLUMNS) {
      throw new SchemaException(
          "its schema would give the table more than " + MAX_COLUMNS + " columns");
    }
    return result;
  }

  private Result adapt(Column column, FieldType type) throws SchemaException {
    List<Field> fields = type.fields();
    List<Column> children = new ArrayList<>(column.children());
    List<Integer> slots =
        type.kind() == Kind.STRUCT
            ? Matching.of(fields, children, schemaId)
            : new ArrayList<>(
                IntStream.range(0, fields.size())
                    .mapToObj(index -> index < children.size() ? index : Matching.NONE)
                    .toList());
    List<Binding> parts = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      Field field = fields.get(i);
      if (Math.max(field.name().length(), field.tag().length() / 2) > MAX_NAME_CHARS) {
        throw new SchemaException(
            "its schema has a name of more than " + MAX_NAME_CHARS + " characters");
      } else if (!isUnicode(field.name())) {
        // It would be read back as another name, and get a column with that name in each round.
        throw new SchemaException("its schema has a name that is not valid Unicode");
      }
      if (slots.get(i) == Matching.NONE) {
        slots.set(i, children.size());
        FieldType of = field.type();
        children.add(
            new Column(++lastId, "", of.kind(), 0, of.scale(), List.of(), Column.Origin.NONE));
      }
      Result child = adapt(noting(field, children.get(slots.get(i)), children), field.type());
      children.set(slots.get(i), child.column);
      parts.add(child.binding);
    }
    return new Result(
        new Column(
            column.id(),
            column.name(),
            column.kind() == type.kind() ? type.kind() : Matching.widest(type.kind()),
            Math.max(column.precision(), type.precision()),
            column.scale(),
            named(children, column.id() == KafkaColumns.ROW.id() ? RESERVED : List.of()),
            column.origin()),
        new Binding(type.kind(), List.copyOf(slots), List.copyOf(parts), children.size()));
  }

  private static boolean isUnicode(String name) {
    return name.codePoints().noneMatch(each -> Character.getType(each) == Character.SURROGATE);
  }

  /// Adds a field to the origin of its column. A column that is to be renamed loses its name.
  private Column noting(Field field, Column column, List<Column> siblings) {
    Column.Origin origin = column.origin();
    List<String> names = origin.names();
    boolean isKnown = names.contains(field.name());
    boolean renames =
        names.isEmpty()
            || (!names.getLast().equals(field.name())
                && (schemaId == 0 ? !isKnown : schemaId > origin.namedBy()));
    List<String> others = names.stream().filter(each -> !each.equals(field.name())).toList();
    if (renames) {
      names = bounded(Stream.concat(others.stream(), Stream.of(field.name())));
    } else if (!isKnown && names.size() < MAX_ORIGINS) {
      names = Stream.concat(Stream.of(field.name()), others.stream()).toList();
    }
    // Records of the schemas that had these names may still come, from another partition.
    Stream<String> unseen =
        field.aliases().stream()
            .filter(each -> each.length() <= MAX_NAME_CHARS && isUnicode(each))
            .filter(each -> !each.equals(field.name()))
            .filter(each -> siblings.stream().noneMatch(it -> it.origin().names().contains(each)));
    names = bounded(Stream.concat(unseen, names.stream()));
    List<String> tags =
        field.tag().isEmpty()
                || origin.tags().contains(field.tag())
                || origin.tags().size() >= MAX_ORIGINS
            ? origin.tags()
            : Stream.concat(origin.tags().stream(), Stream.of(field.tag())).toList();
    return new Column(
        column.id(),
        renames ? "" : column.name(),
        column.kind(),
        column.precision(),
        column.scale(),
        column.children(),
        new Column.Origin(names, tags, renames ? schemaId : origin.namedBy()));
  }

  private static List<String> bounded(Stream<String> names) {
    List<String> all = names.toList();
    return all.subList(Math.max(0, all.size() - MAX_ORIGINS), all.size());
  }

  /// Names the columns that have no name. Engines ignore case, and take a dot for nesting.
  private static List<Column> named(List<Column> columns, List<String> reserved) {
    Set<String> taken = new HashSet<>(reserved);
    columns.forEach(each -> taken.add(each.name().toLowerCase(Locale.ROOT)));
    taken.add("");
    List<Column> named = new ArrayList<>();
    for (Column column : columns) {
      String name = column.name();
      if (name.isEmpty()) {
        String wanted = column.origin().names().getLast().replace('.', '_');
        name = wanted;
        for (int number = 2; !taken.add(name.toLowerCase(Locale.ROOT)); number++) {
          name = wanted + "_" + number;
        }
      }
      named.add(column.named(name));
    }
    return List.copyOf(named);
  }
}
