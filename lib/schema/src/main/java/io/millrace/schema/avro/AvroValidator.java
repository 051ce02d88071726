package io.millrace.schema.avro;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.Payload;
import io.millrace.schema.model.Payload.Mismatch;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import org.apache.avro.Schema;

/// Checks Avro's binary encoding against a schema, without building the value.
final class AvroValidator {
  /// Nulls and empty records take no bytes, so a few bytes can stand for billions of values.
  private static final int FREE_VALUES = 1000;

  private static final int VALUES_PER_BYTE = 64;

  /// A type in a form that is quick to walk.
  private static final class Step {
    final Schema.Type type;

    /// The bytes of a `fixed`, or the symbols of an enum.
    final int size;

    final String[] fields;
    final Step[] parts;

    Step(Schema schema) {
      type = schema.getType();
      size =
          type == Schema.Type.FIXED
              ? schema.getFixedSize()
              : type == Schema.Type.ENUM ? schema.getEnumSymbols().size() : 0;
      fields =
          type == Schema.Type.RECORD
              ? schema.getFields().stream().map(Schema.Field::name).toArray(String[]::new)
              : new String[0];
      parts = new Step[AvroTypes.parts(schema).size()];
    }
  }

  private final Step root;

  AvroValidator(Schema schema) {
    IdentityHashMap<Schema, Step> steps = new IdentityHashMap<>();
    ArrayDeque<Schema> unlinked = new ArrayDeque<>(List.of(schema));
    root = new Step(schema);
    steps.put(schema, root);
    while (!unlinked.isEmpty()) {
      Schema next = unlinked.remove();
      Step[] links = Objects.requireNonNull(steps.get(next)).parts;
      List<Schema> parts = AvroTypes.parts(next);
      for (int i = 0; i < links.length; i++) {
        if (!steps.containsKey(parts.get(i))) {
          unlinked.add(parts.get(i));
        }
        links[i] = steps.computeIfAbsent(parts.get(i), Step::new);
      }
    }
  }

  void validate(byte[] bytes, int length) throws SchemaException {
    Payload in = new Payload(bytes, length);
    try {
      new Walk(in, FREE_VALUES + (long) VALUES_PER_BYTE * length).value(root, 0);
    } catch (Mismatch e) {
      throw e.toException();
    }
    if (in.remaining() > 0) {
      throw new SchemaException(in.remaining() + " bytes are left over");
    }
  }

  /// One pass over a payload.
  private static final class Walk {
    private final Payload in;
    private long valuesLeft;

    Walk(Payload in, long maxValues) {
      this.in = in;
      this.valuesLeft = maxValues;
    }

    void value(Step step, int depth) throws Mismatch {
      if (--valuesLeft < 0 || depth >= Json.MAX_DEPTH) {
        throw new Mismatch("has too many values for its size, or is nested too deep");
      }
      switch (step.type) {
        case NULL -> {}
        case BOOLEAN -> {
          int before = in.remaining();
          if ((in.varint() & ~1L) != 0 || in.remaining() != before - 1) {
            throw new Mismatch("is not a boolean");
          }
        }
        case INT -> {
          long number = in.zigzag();
          if (number != (int) number) {
            throw new Mismatch("is too large for an int");
          }
        }
        case LONG -> in.varint();
        case FLOAT -> in.skip(Float.BYTES);
        case DOUBLE -> in.skip(Double.BYTES);
        case STRING -> in.skipUtf8(in.zigzag());
        case BYTES -> in.skip(in.zigzag());
        case FIXED -> in.skip(step.size);
        case ENUM -> choice(step.size, "symbol");
        case UNION -> value(step.parts[choice(step.parts.length, "branch")], depth + 1);
        case RECORD -> fields(step, depth);
        case ARRAY, MAP -> blocks(step, depth);
      }
    }

    private void fields(Step step, int depth) throws Mismatch {
      for (int i = 0; i < step.parts.length; i++) {
        try {
          value(step.parts[i], depth + 1);
        } catch (Mismatch e) {
          throw e.inside(step.fields[i]);
        }
      }
    }

    private void blocks(Step step, int depth) throws Mismatch {
      for (long count = in.zigzag(); count != 0; count = in.zigzag()) {
        // Readers that skip a block rely on its size.
        long size = count < 0 ? in.zigzag() : 0;
        int before = in.remaining();
        for (long left = count; left != 0; left -= Long.signum(count)) {
          if (step.type == Schema.Type.MAP) {
            in.skipUtf8(in.zigzag());
          }
          value(step.parts[0], depth + 1);
        }
        if (count < 0 && size != before - in.remaining()) {
          throw new Mismatch("has a block with a wrong size");
        }
      }
    }

    @CanIgnoreReturnValue
    private int choice(int count, String what) throws Mismatch {
      long index = in.zigzag();
      if (index < 0 || index >= count) {
        throw new Mismatch("has " + what + " number " + index + ", but the schema has " + count);
      }
      return (int) index;
    }
  }
}
