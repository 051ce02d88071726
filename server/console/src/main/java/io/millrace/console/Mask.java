package io.millrace.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.schema.Decoded;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Replaces some fields of records with [#HIDDEN].
///
/// It errs on the side of hiding. The steps of a path match at any depth, since arrays and Avro's
/// unions add levels. Case, `_` and `-` are ignored, since Protobuf's JSON renames fields. A key or
/// value that is not a JSON object or array is hidden as a whole, since it may have the field.
///
/// @param fields paths that begin with `key`, `value` or `header`
record Mask(SortedSet<String> fields) {
  static final String HIDDEN = "***";
  static final Mask NONE = of(List.of());

  private static final byte[] HIDDEN_BYTES = HIDDEN.getBytes(StandardCharsets.UTF_8);

  static Mask of(Collection<String> fields) {
    return new Mask(new TreeSet<>(fields));
  }

  Mask plus(Mask other) {
    return of(Stream.concat(fields.stream(), other.fields.stream()).toList());
  }

  boolean isEmpty() {
    return fields.isEmpty();
  }

  /// Whether anything of `key`, `value` or `header` is hidden.
  boolean covers(String part) {
    return !paths(part).isEmpty();
  }

  /// Returns the steps of the paths within a part. An empty path is the whole part.
  private List<List<String>> paths(String part) {
    return fields.stream()
        .map(Mask::steps)
        .filter(steps -> steps.getFirst().equals(part))
        .map(steps -> steps.subList(1, steps.size()))
        .toList();
  }

  private static List<String> steps(String name) {
    return List.of(
        Normalizer.normalize(name, Normalizer.Form.NFKC)
            .toUpperCase(Locale.ROOT)
            .toLowerCase(Locale.ROOT)
            .replace("_", "")
            .replace("-", "")
            .split("\\.", -1));
  }

  DecodedRecord apply(DecodedRecord record) {
    if (isEmpty()) {
      return record;
    }
    StoredRecord<byte[], byte[]> stored = record.stored();
    Part key = hide(new Part(stored.key(), record.key()), paths("key"));
    Part value = hide(new Part(stored.value(), record.value()), paths("value"));
    List<List<String>> names = paths("header");
    List<Header> headers = stored.headers().stream().map(header -> hide(header, names)).toList();
    return new DecodedRecord(
        DecodedRecord.with(stored, key.bytes, value.bytes, headers), key.decoded, value.decoded);
  }

  /// Most headers are plain text, and stay unless a path leads into them by name.
  private static Header hide(Header header, List<List<String>> paths) {
    List<List<String>> within = rests(paths, header.name());
    String lastStep = steps(header.name()).getLast();
    boolean isNamed =
        within.contains(List.of()) || paths.stream().anyMatch(path -> path.contains(lastStep));
    boolean isJson = String.valueOf(header.text()).stripLeading().matches("(?s)[{\\[].*");
    return isNamed || isJson
        ? new Header(header.name(), hide(new Part(header.value(), null), within).bytes)
        : header;
  }

  @SuppressWarnings("ArrayRecordComponent") // parts are never compared
  private record Part(byte @Nullable [] bytes, @Nullable Decoded decoded) {}

  private static Part hide(Part part, List<List<String>> paths) {
    byte[] bytes = part.bytes;
    Decoded decoded = part.decoded;
    if (bytes == null || paths.isEmpty()) {
      return part;
    }
    Optional<String> json =
        (decoded == null ? Printable.utf8(ByteBuffer.wrap(bytes)) : Optional.of(decoded.json()))
            .filter(_ -> !paths.contains(List.of()))
            .flatMap(text -> withoutFields(text, paths));
    // The stored bytes are replaced too, so that nothing later can show them.
    return json.map(
            text ->
                new Part(
                    text.getBytes(StandardCharsets.UTF_8),
                    decoded == null
                        ? null
                        : new Decoded(decoded.schemaId(), decoded.message(), text)))
        .orElseGet(() -> new Part(HIDDEN_BYTES, null));
  }

  /// Returns the JSON with the fields hidden; empty if it has no structure that can be read.
  private static Optional<String> withoutFields(String text, List<List<String>> paths) {
    try {
      return RecordMemory.within(
          memory -> {
            JsonNode tree = Json.tree(text, memory);
            if (!tree.isContainerNode()) {
              return Optional.empty();
            }
            hideIn(tree, paths);
            return Optional.of(Json.compact(tree.toString(), memory));
          });
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static void hideIn(JsonNode json, List<List<String>> paths) {
    if (json instanceof ObjectNode object) {
      for (Map.Entry<String, JsonNode> field : object.properties()) {
        List<List<String>> rests = rests(paths, field.getKey());
        if (rests.contains(List.of())) {
          field.setValue(TextNode.valueOf(HIDDEN));
        } else {
          hideIn(field.getValue(), rests);
        }
      }
    } else {
      json.forEach(item -> hideIn(item, paths));
    }
  }

  /// Returns what remains of each path below a field. A name with dots counts as several steps.
  private static List<List<String>> rests(List<List<String>> paths, String name) {
    List<List<String>> rests = new ArrayList<>(paths);
    for (String step : steps(name)) {
      rests.replaceAll(
          path ->
              !path.isEmpty() && path.getFirst().equals(step)
                  ? path.subList(1, path.size())
                  : path);
    }
    return rests;
  }
}
