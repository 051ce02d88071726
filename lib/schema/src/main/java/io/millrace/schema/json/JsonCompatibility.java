package io.millrace.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.millrace.schema.model.Incompatibility;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/// Decides whether one JSON Schema, the reader, allows all data that another one, the writer,
/// allows. This class resolves references and combinations; [KeywordRules] compares what is left.
final class JsonCompatibility implements KeywordRules.Comparison {
  private static final int MAX_STEPS = 1_000_000;
  private static final List<String> UNIONS = List.of("anyOf", "oneOf");

  private final KeywordRules keywords;
  private final JsonCompatibility strict;

  /// The targets of references that were compared. One in progress is assumed to be compatible,
  /// which ends the recursion of recursive schemas.
  private final IdentityHashMap<JsonNode, IdentityHashMap<JsonNode, List<Incompatibility>>> known =
      new IdentityHashMap<>();

  private final Sameness sameness = new Sameness();
  private int steps;

  private JsonCompatibility(boolean isLenient) {
    keywords = new KeywordRules(this, isLenient);
    strict = isLenient ? new JsonCompatibility(false) : this;
  }

  static List<Incompatibility> problems(Subschema reader, Subschema writer, boolean isLenient)
      throws SchemaException {
    try {
      return new JsonCompatibility(isLenient).compare(reader, writer, "$");
    } catch (StackOverflowError e) {
      throw new SchemaException("it is nested too deep, or its references form a loop", e);
    }
  }

  @Override
  public List<Incompatibility> compare(Subschema reader, Subschema writer, String place)
      throws SchemaException {
    if (++steps > MAX_STEPS) {
      throw new SchemaException("the comparison takes more than " + MAX_STEPS + " steps");
    } else if (isSame(reader, writer)) {
      return List.of();
    } else if (!reader.isReference() && !writer.isReference()) {
      return resolved(reader, writer, place);
    }
    Subschema read = followed(reader);
    Subschema written = followed(writer);
    IdentityHashMap<JsonNode, List<Incompatibility>> ofReader =
        known.computeIfAbsent(read.json(), json -> new IdentityHashMap<>());
    List<Incompatibility> problems = ofReader.putIfAbsent(written.json(), List.of());
    if (problems == null) {
      problems = compare(read, written, place);
      ofReader.put(written.json(), problems);
    }
    return problems;
  }

  @Override
  public boolean isSame(Subschema one, Subschema other) throws SchemaException {
    return sameness.test(one, other);
  }

  @Override
  public KeywordRules.Comparison strict() {
    return strict;
  }

  /// The target of a reference. If keywords beside it count, both become an `allOf`.
  private static Subschema followed(Subschema schema) throws SchemaException {
    if (!schema.isReference()) {
      return schema;
    }
    Subschema rest = schema.with(json -> json.remove("$ref"));
    if (!schema.mergesReferences() || rest.allowsEverything()) {
      return schema.target("$ref");
    }
    return rest.with(
        json -> {
          ArrayNode parts = json.putArray("allOf");
          schema.get("allOf").forEach(parts::add);
          parts.addObject().set("$ref", schema.get("$ref"));
        });
  }

  private List<Incompatibility> resolved(Subschema reader, Subschema writer, String place)
      throws SchemaException {
    if (writer.allowsNothing() || reader.allowsEverything()) {
      return List.of();
    } else if (reader.allowsNothing()) {
      return List.of(new Incompatibility(place, "TYPE_NARROWED", "the reader allows nothing here"));
    }
    List<Subschema> required = conjuncts(reader);
    List<Subschema> given = conjuncts(writer);
    List<Incompatibility> problems = new ArrayList<>();
    if (required.size() > 1 || reader.has("allOf")) {
      for (Subschema part : required) {
        problems.addAll(compare(part, writer, place));
      }
    } else if (given.size() > 1 || writer.has("allOf")) {
      List<Incompatibility> ofParts = closest(given, part -> compare(reader, part, place));
      // A branch of the reader may need several parts of the writer together.
      boolean fitsBranch =
          !ofParts.isEmpty()
              && isUnion(reader)
              && closest(branches(reader), branch -> compare(branch, writer, place)).isEmpty();
      problems.addAll(fitsBranch ? List.of() : ofParts);
    } else if (isUnion(writer)) {
      if (reader.has("oneOf") && writer.get("anyOf").size() > 1) {
        problems.add(
            new Incompatibility(
                place,
                "COMBINED_TYPE_CHANGED",
                "the writer's anyOf allows data that matches several branches, and the reader's oneOf does not"));
      }
      for (Subschema branch : branches(writer)) {
        problems.addAll(compare(reader, branch, place));
      }
    } else if (isUnion(reader)) {
      problems.addAll(closest(branches(reader), branch -> compare(branch, writer, place)));
    } else {
      problems.addAll(keywords.compare(reader, writer, place));
    }
    return problems.stream().distinct().limit(Incompatibility.MAX_REPORTED).toList();
  }

  private interface Attempt {
    List<Incompatibility> with(Subschema choice) throws SchemaException;
  }

  /// Empty if one choice has no problems. Otherwise the problems of the choice that fails deepest
  /// inside, which is most likely the intended one.
  private static List<Incompatibility> closest(List<Subschema> choices, Attempt attempt)
      throws SchemaException {
    List<Incompatibility> closest = List.of();
    for (Subschema choice : choices) {
      List<Incompatibility> problems = attempt.with(choice);
      if (problems.isEmpty()) {
        return problems;
      } else if (closest.isEmpty()
          || closeness(problems.getFirst()) > closeness(closest.getFirst())) {
        closest = problems;
      }
    }
    return closest;
  }

  private static int closeness(Incompatibility problem) {
    return problem.place().length() + (problem.rule().equals("TYPE_CHANGED") ? 0 : 1);
  }

  /// The schemas that data has to match all of: the plain keywords, each union, and the parts of
  /// `allOf`.
  private static List<Subschema> conjuncts(Subschema schema) {
    List<Subschema> all = new ArrayList<>();
    Subschema plain = schema.with(json -> json.remove(UNIONS).remove("allOf"));
    if (!plain.allowsEverything()) {
      all.add(plain);
    }
    for (String union : UNIONS) {
      if (schema.has(union)) {
        all.add(schema.with(json -> json.retain(union)));
      }
    }
    all.addAll(schema.children("allOf"));
    return all.isEmpty() ? List.of(plain) : all;
  }

  private static boolean isUnion(Subschema schema) {
    return schema.has("anyOf") || schema.has("oneOf") || schema.get("type").isArray();
  }

  private static List<Subschema> branches(Subschema union) {
    if (!union.get("type").isArray()) {
      return union.children(union.has("anyOf") ? "anyOf" : "oneOf");
    }
    List<Subschema> all = new ArrayList<>();
    union.get("type").forEach(type -> all.add(union.with(json -> json.set("type", type))));
    return all;
  }
}
