package io.millrace.schema.avro;

import io.millrace.schema.model.Incompatibility;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/// Explains the verdicts of Avro's own `SchemaCompatibility` by field names.
final class AvroCompatibility {
  /// Avro reports a problem once for each path to it, and types that contain a type twice multiply
  /// the paths.
  private static final long MAX_PATHS = 5_000_000;

  private AvroCompatibility() {}

  static List<Incompatibility> problems(Schema reader, Schema writer) throws SchemaException {
    try {
      if (paths(reader, new IdentityHashMap<>()) > MAX_PATHS) {
        throw new SchemaException(
            "it has more than " + MAX_PATHS + " fields when its named types are written out");
      }
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
          .getResult()
          .getIncompatibilities()
          .stream()
          .limit(Incompatibility.MAX_REPORTED)
          .map(
              found ->
                  new Incompatibility(
                      place(reader, found.getLocation()), found.getType().name(), explain(found)))
          .toList();
    } catch (StackOverflowError e) {
      throw new SchemaException("its types are nested too deep", e);
    }
  }

  private static long paths(Schema type, IdentityHashMap<Schema, Long> known) {
    Long counted = known.putIfAbsent(type, 1L);
    if (counted != null) {
      return counted;
    }
    long count = 1;
    for (Schema part : AvroTypes.parts(type)) {
      count = Math.min(count + paths(part, known), MAX_PATHS + 1);
    }
    known.put(type, count);
    return count;
  }

  /// Turns a location such as `/fields/1/type/fields/0` into `Order.customer.name`.
  private static String place(Schema reader, String location) {
    StringBuilder place = new StringBuilder(reader.getName());
    String[] steps = location.split("/", -1);
    Schema at = reader;
    for (int i = 1; i < steps.length; i++) {
      if (at.isUnion() && !AvroTypes.isAmbiguous(at)) {
        at = at.getTypes().stream().filter(each -> !each.isNullable()).findFirst().orElse(at);
      }
      if (steps[i].equals("fields") && at.getType() == Schema.Type.RECORD && i + 1 < steps.length) {
        int index = Integer.parseInt(steps[i + 1]);
        if (index >= at.getFields().size()) {
          break;
        }
        place.append('.').append(at.getFields().get(index).name());
        at = at.getFields().get(index).schema();
      } else if (steps[i].equals("items") && at.getType() == Schema.Type.ARRAY) {
        place.append("[]");
        at = at.getElementType();
      } else if (steps[i].equals("values") && at.getType() == Schema.Type.MAP) {
        place.append("{}");
        at = at.getValueType();
      }
    }
    return place.toString();
  }

  private static String explain(SchemaCompatibility.Incompatibility found) {
    Schema reader = found.getReaderFragment();
    Schema writer = found.getWriterFragment();
    return switch (found.getType()) {
      case READER_FIELD_MISSING_DEFAULT_VALUE ->
          "the writer lacks this field, and the reader has no default for it";
      case NAME_MISMATCH ->
          "the writer names the type %s and the reader %s, without an alias"
              .formatted(describe(writer), describe(reader));
      case FIXED_SIZE_MISMATCH ->
          "the writer has %d bytes and the reader %d"
              .formatted(writer.getFixedSize(), reader.getFixedSize());
      case MISSING_ENUM_SYMBOLS ->
          "the reader lacks the symbols %s, and has no default symbol"
              .formatted(Json.excerpt(found.getMessage()));
      case TYPE_MISMATCH ->
          "the reader's %s cannot read the writer's %s"
              .formatted(describe(reader), describe(writer));
      case MISSING_UNION_BRANCH ->
          "no branch of the reader's %s can read all of the writer's %s"
              .formatted(describe(reader), describe(writer));
    };
  }

  private static String describe(Schema type) {
    return Json.excerpt(
        type.isUnion()
            ? type.getTypes().stream().map(Schema::getFullName).toList().toString()
            : type.getFullName());
  }
}
