package io.millrace.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.millrace.schema.model.Payload;
import io.millrace.schema.model.Payload.Mismatch;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks Protobuf's wire format against a message type, without building the message. It is
/// stricter than a parser, which keeps fields that it does not know: here they show that the
/// payload was written with another schema than the one that it names.
final class ProtobufValidator {
  /// The limit of Protobuf's own parsers.
  private static final int MAX_DEPTH = 100;

  /// A message type in a form that is quick to walk.
  private static final class Shape {
    final Descriptor message;

    /// Ascending.
    final int[] numbers;

    final Slot[] slots;
    final boolean hasRequired;

    Shape(Descriptor message) {
      this.message = message;
      slots =
          message.getFields().stream()
              .sorted(Comparator.comparingInt(FieldDescriptor::getNumber))
              .map(Slot::new)
              .toArray(Slot[]::new);
      numbers = Arrays.stream(slots).mapToInt(slot -> slot.field.getNumber()).toArray();
      hasRequired = message.getFields().stream().anyMatch(FieldDescriptor::isRequired);
    }

    /// Negative if there is no such field. Most messages number their fields from 1 without gaps.
    int indexOf(int number) {
      return number <= numbers.length && numbers[number - 1] == number
          ? number - 1
          : Arrays.binarySearch(numbers, number);
    }
  }

  private static final class Slot {
    final FieldDescriptor field;
    final int wireType;
    final boolean isPackable;
    final boolean isString;
    final @Nullable EnumDescriptor closedEnum;
    @Nullable Shape shape;

    Slot(FieldDescriptor field) {
      this.field = field;
      wireType = field.getLiteType().getWireType();
      isPackable = field.isPackable();
      isString = field.getType() == FieldDescriptor.Type.STRING;
      closedEnum =
          field.getType() == FieldDescriptor.Type.ENUM && field.getEnumType().isClosed()
              ? field.getEnumType()
              : null;
    }
  }

  private final Shape root;

  ProtobufValidator(Descriptor message) {
    root = new Shape(message);
    Map<Descriptor, Shape> shapes = new HashMap<>(Map.of(message, root));
    ArrayDeque<Shape> unlinked = new ArrayDeque<>(List.of(root));
    while (!unlinked.isEmpty()) {
      for (Slot slot : unlinked.remove().slots) {
        if (slot.field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
          boolean isNew = !shapes.containsKey(slot.field.getMessageType());
          slot.shape = shapes.computeIfAbsent(slot.field.getMessageType(), Shape::new);
          if (isNew) {
            unlinked.add(slot.shape);
          }
        }
      }
    }
  }

  void validate(byte[] bytes, int length) throws SchemaException {
    try {
      message(root, new Payload(bytes, length), 0, 0);
    } catch (Mismatch e) {
      throw e.toException();
    }
  }

  /// @param endTag the tag that ends a group; 0 for a message, which ends with its bytes
  private static void message(Shape shape, Payload in, long endTag, int depth) throws Mismatch {
    if (depth > MAX_DEPTH) {
      throw new Mismatch("is nested more than " + MAX_DEPTH + " deep");
    }
    BitSet seen = shape.hasRequired ? new BitSet() : null;
    while (endTag != 0 || in.remaining() > 0) {
      long tag = in.varint();
      if (tag >>> 3 == 0 || tag >>> 32 != 0) {
        throw new Mismatch("has an invalid field tag");
      } else if (tag == endTag) {
        break;
      }
      int number = (int) (tag >>> 3);
      int wireType = (int) (tag & 7);
      int index = shape.indexOf(number);
      if (index >= 0) {
        field(shape.slots[index], wireType, in, depth);
        if (seen != null) {
          seen.set(index);
        }
      } else if (shape.message.isExtensionNumber(number)) {
        skip(wireType, in);
      } else {
        throw new Mismatch(
            "has field number %d, which %s lacks".formatted(number, shape.message.getName()));
      }
    }
    for (int i = 0; seen != null && i < shape.slots.length; i++) {
      if (shape.slots[i].field.isRequired() && !seen.get(i)) {
        throw new Mismatch("is required, but missing").inside(shape.slots[i].field.getName());
      }
    }
  }

  private static void field(Slot slot, int wireType, Payload in, int depth) throws Mismatch {
    try {
      if (wireType == slot.wireType) {
        value(slot, in, depth);
      } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && slot.isPackable) {
        int outer = in.enter(in.varint());
        while (in.remaining() > 0) {
          value(slot, in, depth);
        }
        in.leave(outer);
      } else {
        throw new Mismatch("is not encoded as " + ProtoNames.keyword(slot.field));
      }
    } catch (Mismatch e) {
      throw e.inside(slot.field.getName());
    }
  }

  private static void value(Slot slot, Payload in, int depth) throws Mismatch {
    Shape shape = slot.shape;
    if (slot.isString) {
      in.skipUtf8(in.varint());
    } else if (shape != null && slot.wireType == WireFormat.WIRETYPE_START_GROUP) {
      long endTag = (long) slot.field.getNumber() << 3 | WireFormat.WIRETYPE_END_GROUP;
      message(shape, in, endTag, depth + 1);
    } else if (shape != null) {
      int outer = in.enter(in.varint());
      message(shape, in, 0, depth + 1);
      in.leave(outer);
    } else if (slot.closedEnum == null) {
      skip(slot.wireType, in);
    } else if (slot.closedEnum.findValueByNumber((int) in.varint()) == null) {
      throw new Mismatch("is none of the values of " + slot.closedEnum.getName());
    }
  }

  private static void skip(int wireType, Payload in) throws Mismatch {
    switch (wireType) {
      case WireFormat.WIRETYPE_VARINT -> in.varint();
      case WireFormat.WIRETYPE_FIXED64 -> in.skip(Long.BYTES);
      case WireFormat.WIRETYPE_FIXED32 -> in.skip(Integer.BYTES);
      case WireFormat.WIRETYPE_LENGTH_DELIMITED -> in.skip(in.varint());
      default -> throw new Mismatch("has an extension of wire type " + wireType);
    }
  }
}
