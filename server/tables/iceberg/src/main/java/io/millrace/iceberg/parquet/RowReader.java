package io.millrace.iceberg.parquet;

import io.millrace.schema.model.FieldType.Kind;
import io.millrace.tables.column.Column;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.RecordReader;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.Converter;
import org.apache.parquet.io.api.GroupConverter;
import org.apache.parquet.io.api.PrimitiveConverter;
import org.apache.parquet.io.api.RecordMaterializer;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// Reads a file of a table as rows of the table's present columns, which it finds by their ids.
public final class RowReader {
  private final RecordReader<@Nullable Object[]> records;
  private long left;

  public RowReader(byte[] file, Column row) throws IOException {
    Pages pages = new Pages(file);
    Struct root = new Struct(pages.schema(), row, _ -> {});
    left = pages.getRowCount();
    records =
        new ColumnIOFactory(false)
            .getColumnIO(pages.schema())
            .getRecordReader(
                pages,
                new RecordMaterializer<@Nullable Object[]>() {
                  @Override
                  public @Nullable Object[] getCurrentRecord() {
                    return root.values;
                  }

                  @Override
                  public GroupConverter getRootConverter() {
                    return root;
                  }
                });
  }

  public boolean hasNext() {
    return left > 0;
  }

  public @Nullable Object[] next() {
    left--;
    return records.read();
  }

  private static Converter converter(Type type, Column column, Consumer<Object> parent) {
    if (type.isPrimitive()) {
      return new Leaf(column, parent);
    }
    return column.kind() == Kind.STRUCT
        ? new Struct(type.asGroupType(), column, parent)
        : new Repeated(type.asGroupType().getType(0).asGroupType(), column, parent);
  }

  private static final class Struct extends GroupConverter {
    private final List<Converter> children = new ArrayList<>();
    private final int width;
    private final Consumer<Object> parent;
    @Nullable Object[] values = new Object[0];

    Struct(GroupType type, Column column, Consumer<Object> parent) {
      this.parent = parent;
      this.width = column.children().size();
      for (Type field : type.getFields()) {
        int slot =
            IntStream.range(0, width)
                .filter(each -> column.children().get(each).id() == field.getId().intValue())
                .findFirst()
                .orElseThrow();
        children.add(converter(field, column.children().get(slot), value -> values[slot] = value));
      }
    }

    @Override
    public Converter getConverter(int index) {
      return children.get(index);
    }

    @Override
    public void start() {
      values = new Object[width];
    }

    @Override
    public void end() {
      parent.accept(values);
    }
  }

  /// A list or a map, whose items are structs of one or two fields.
  private static final class Repeated extends GroupConverter {
    private final Struct item;
    private final boolean isMap;
    private final Consumer<Object> parent;
    private List<@Nullable Object> items = new ArrayList<>();
    private Map<Object, @Nullable Object> entries = new LinkedHashMap<>();

    Repeated(GroupType type, Column column, Consumer<Object> parent) {
      this.parent = parent;
      this.isMap = column.kind() == Kind.MAP;
      this.item = new Struct(type, column, value -> add((Object[]) value));
    }

    private void add(@Nullable Object[] fields) {
      if (isMap) {
        Object key = Objects.requireNonNull(fields[0]);
        // Keys are unique already, so arrays may stand for them.
        entries.put(key, fields[1]);
      } else {
        items.add(fields[0]);
      }
    }

    @Override
    public Converter getConverter(int index) {
      return item;
    }

    @Override
    public void start() {
      items = new ArrayList<>();
      entries = new LinkedHashMap<>();
    }

    @Override
    public void end() {
      parent.accept(isMap ? entries : items);
    }
  }

  private static final class Leaf extends PrimitiveConverter {
    private final Column column;
    private final Consumer<Object> parent;

    Leaf(Column column, Consumer<Object> parent) {
      this.column = column;
      this.parent = parent;
    }

    private boolean isDecimal() {
      return column.kind() == Kind.DECIMAL;
    }

    @Override
    public void addBinary(Binary value) {
      byte[] bytes = value.getBytes();
      parent.accept(isDecimal() ? new BigDecimal(new BigInteger(bytes), column.scale()) : bytes);
    }

    @Override
    public void addBoolean(boolean value) {
      parent.accept(value);
    }

    @Override
    public void addDouble(double value) {
      parent.accept(value);
    }

    @Override
    public void addFloat(float value) {
      parent.accept(value);
    }

    @Override
    public void addInt(int value) {
      parent.accept(isDecimal() ? BigDecimal.valueOf(value, column.scale()) : (Object) value);
    }

    @Override
    public void addLong(long value) {
      parent.accept(isDecimal() ? BigDecimal.valueOf(value, column.scale()) : (Object) value);
    }
  }
}
