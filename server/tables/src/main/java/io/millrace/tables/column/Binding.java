package io.millrace.tables.column;

import io.millrace.schema.model.FieldReader;
import io.millrace.schema.model.FieldType.Kind;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Puts the values of one type into a column. It stays right when the column gets more children:
/// its structs are then too short, which stands for nulls.
///
/// @param slots for each field of the type, the index of its child in the column
/// @param width the number of children of the column
public record Binding(Kind kind, List<Integer> slots, List<Binding> parts, int width) {
  public @Nullable Object apply(@Nullable Object value, RecordMemory memory)
      throws SchemaException {
    if (value == null || parts.isEmpty()) {
      return value;
    } else if (kind == Kind.STRUCT) {
      return struct((Object[]) value, memory);
    } else if (parts.getLast().parts.isEmpty()) {
      return value;
    } else if (kind == Kind.LIST) {
      List<@Nullable Object> items = new ArrayList<>();
      for (Object each : (List<?>) value) {
        items.add(parts.getFirst().apply(each, memory));
      }
      return items;
    }
    Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
    for (Map.Entry<?, ?> each : ((Map<?, ?>) value).entrySet()) {
      entries.put(each.getKey(), parts.getLast().apply(each.getValue(), memory));
    }
    return entries;
  }

  public @Nullable Object[] struct(@Nullable Object[] fields, RecordMemory memory)
      throws SchemaException {
    memory.take(FieldReader.VALUE_BYTES + (long) Integer.BYTES * width);
    @Nullable Object[] children = new Object[width];
    for (int i = 0; i < fields.length; i++) {
      children[slots.get(i)] = parts.get(i).apply(fields[i], memory);
    }
    return children;
  }
}
