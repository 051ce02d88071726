package io.millrace.tables.column;

import io.millrace.schema.model.FieldType;
import io.millrace.schema.model.FieldType.Field;
import io.millrace.schema.model.FieldType.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Finds the columns of a struct's fields: by Protobuf number, else by name, else by Avro alias.
/// Among equals the oldest column wins, so a schema keeps its columns when others are added.
final class Matching {
  static final int NONE = -1;

  private enum Reason {
    TAG,
    // An alias says that the old name has moved, even if a new field has taken it.
    ALIAS,
    NAME
  }

  private record Candidates(
      int field, Reason reason, List<Integer> columns, boolean isLatestName) {}

  private Matching() {}

  /// Returns for each field the index of its column, or [#NONE].
  static List<Integer> of(List<Field> fields, List<Column> columns, int schemaId) {
    List<Integer> slots = new ArrayList<>(Collections.nCopies(fields.size(), NONE));
    boolean[] isTaken = new boolean[columns.size()];
    IntStream.range(0, fields.size())
        .mapToObj(index -> candidates(index, fields.get(index), columns, schemaId))
        .sorted(
            Comparator.comparing(Candidates::reason)
                .thenComparingInt(each -> each.columns.size())
                .thenComparing(each -> !each.isLatestName))
        .forEachOrdered(
            each ->
                each.columns.stream()
                    .filter(column -> !isTaken[column])
                    .findFirst()
                    .ifPresent(
                        column -> {
                          isTaken[column] = true;
                          slots.set(each.field, column);
                        }));
    return slots;
  }

  private static Candidates candidates(int index, Field field, List<Column> columns, int schemaId) {
    List<Integer> tagged = find(field, columns, origin -> origin.tags().contains(field.tag()));
    if (!tagged.isEmpty()) {
      return new Candidates(index, Reason.TAG, tagged, true);
    }
    // Within one message, another number is another field, whatever its name.
    String message = field.tag().substring(0, field.tag().indexOf('#') + 1);
    List<Integer> named =
        find(
            field,
            columns,
            origin ->
                origin.names().contains(field.name())
                    && (message.isEmpty()
                        || origin.tags().stream().noneMatch(tag -> tag.startsWith(message))));
    if (!named.isEmpty()) {
      List<Integer> ordered =
          named.stream()
              .sorted(
                  Comparator.comparing(
                      each -> hasGivenUp(columns.get(each).origin(), field.name(), schemaId)))
              .toList();
      String latest = columns.get(ordered.getFirst()).origin().names().getLast();
      return new Candidates(index, Reason.NAME, ordered, latest.equals(field.name()));
    }
    return new Candidates(
        index,
        Reason.ALIAS,
        find(field, columns, origin -> !Collections.disjoint(origin.names(), field.aliases())),
        false);
  }

  /// Whether a column was renamed before a schema, whose field with its old name is then another.
  private static boolean hasGivenUp(Column.Origin origin, String name, int schemaId) {
    return !origin.names().getLast().equals(name)
        && origin.namedBy() > 0
        && origin.namedBy() <= schemaId;
  }

  private static List<Integer> find(
      Field field, List<Column> columns, Predicate<Column.Origin> isSame) {
    return IntStream.range(0, columns.size())
        .filter(each -> isSame.test(columns.get(each).origin()))
        .filter(each -> fits(field.type(), columns.get(each)))
        .boxed()
        .toList();
  }

  /// Whether a column can hold a type exactly, after a promotion that Iceberg allows.
  private static boolean fits(FieldType type, Column column) {
    if (widest(type.kind()) != widest(column.kind()) || type.scale() != column.scale()) {
      return false;
    }
    boolean hasOtherKeys =
        type.kind() == Kind.MAP
            && type.fields().getFirst().type().kind() != column.children().getFirst().kind();
    return (type.kind() != Kind.LIST && type.kind() != Kind.MAP)
        || (!hasOtherKeys
            && IntStream.range(0, type.fields().size())
                .allMatch(i -> fits(type.fields().get(i).type(), column.children().get(i))));
  }

  static Kind widest(Kind kind) {
    return kind == Kind.INT ? Kind.LONG : kind == Kind.FLOAT ? Kind.DOUBLE : kind;
  }
}
