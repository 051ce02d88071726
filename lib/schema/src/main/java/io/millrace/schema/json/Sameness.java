package io.millrace.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decides whether two JSON Schemas have the same restrictions, with their references followed.
/// Such schemas are compatible, however hard their keywords are to compare.
final class Sameness {
  /// Beyond this many pairs in all, schemas count as different.
  private static final int MAX_STEPS = 2_000_000;

  private final IdentityHashMap<JsonNode, IdentityHashMap<JsonNode, Boolean>> known =
      new IdentityHashMap<>();
  private int steps;

  /// @param outer the pair that is the same only if this one is
  private record Pair(Subschema one, Subschema other, @Nullable Pair outer) {}

  /// Pairs in progress are assumed to be the same, which ends the recursion of recursive schemas.
  boolean test(Subschema one, Subschema other) throws SchemaException {
    List<Pair> assumed = new ArrayList<>();
    ArrayDeque<Pair> open = new ArrayDeque<>(List.of(new Pair(one, other, null)));
    while (!open.isEmpty()) {
      Pair pair = open.remove();
      Boolean isSame = verdicts(pair).putIfAbsent(pair.other.json(), true);
      if (isSame == null) {
        assumed.add(pair);
        isSame = ++steps <= MAX_STEPS && hasSameKeywords(pair, open);
      }
      if (!isSame) {
        assumed.forEach(each -> verdicts(each).remove(each.other.json()));
        for (Pair each = pair; each != null; each = each.outer) {
          verdicts(each).put(each.other.json(), false);
        }
        return false;
      }
    }
    return true;
  }

  private IdentityHashMap<JsonNode, Boolean> verdicts(Pair pair) {
    return known.computeIfAbsent(pair.one.json(), json -> new IdentityHashMap<>(2));
  }

  /// Compares what is not a schema itself, and adds the pairs of schemas inside to `open`.
  private static boolean hasSameKeywords(Pair pair, ArrayDeque<Pair> open) throws SchemaException {
    Subschema one = pair.one;
    Subschema other = pair.other;
    if (!one.json().isObject() || !other.json().isObject()) {
      return one.json().equals(other.json())
          || (one.allowsEverything() && other.allowsEverything());
    }
    Set<String> keywords = restrictions(one);
    if (one.draft() != other.draft() || !keywords.equals(restrictions(other))) {
      return false;
    }
    for (String keyword : keywords) {
      if (Subschema.REFERENCES.contains(keyword)) {
        if (!addTargets(pair, keyword, open)) {
          return false;
        }
      } else if (!hasSameValue(pair, keyword, open)) {
        return false;
      }
    }
    return true;
  }

  /// A stored schema may have a reference without a target.
  private static boolean addTargets(Pair pair, String keyword, ArrayDeque<Pair> open)
      throws SchemaException {
    Subschema one = pair.one.document().find(pair.one, pair.one.get(keyword).asText());
    Subschema other = pair.other.document().find(pair.other, pair.other.get(keyword).asText());
    boolean hasSameText = pair.one.get(keyword).equals(pair.other.get(keyword));
    if (one == null || other == null) {
      return hasSameText && one == null && other == null;
    }
    open.add(new Pair(one, other, pair));
    // The text of a dynamic reference also names its anchor.
    return hasSameText || keyword.equals("$ref");
  }

  private static boolean hasSameValue(Pair pair, String keyword, ArrayDeque<Pair> open) {
    JsonNode one = pair.one.get(keyword);
    JsonNode other = pair.other.get(keyword);
    if (Subschema.WITH_NAMED_SCHEMAS.contains(keyword)) {
      return one.size() == other.size()
          && one.properties().stream()
              .allMatch(
                  each ->
                      other.has(each.getKey())
                          && add(pair, each.getValue(), other.get(each.getKey()), open));
    } else if (!Subschema.WITH_SCHEMAS.contains(keyword)) {
      return one.equals(other);
    } else if (one.isArray() && other.isArray()) {
      return one.size() == other.size()
          && IntStream.range(0, one.size())
              .allMatch(i -> add(pair, one.get(i), other.get(i), open));
    }
    return add(pair, one, other, open);
  }

  /// Adds two schemas, or compares two lists, such as the names in `dependencies`.
  private static boolean add(Pair outer, JsonNode one, JsonNode other, ArrayDeque<Pair> open) {
    if (one.isArray() || other.isArray()) {
      return one.equals(other);
    }
    return open.add(new Pair(outer.one.child(one), outer.other.child(other), outer));
  }

  private static Set<String> restrictions(Subschema schema) {
    Set<String> keywords = new TreeSet<>();
    schema.json().fieldNames().forEachRemaining(keywords::add);
    keywords.removeIf(keyword -> !Subschema.restricts(keyword));
    return keywords;
  }
}
