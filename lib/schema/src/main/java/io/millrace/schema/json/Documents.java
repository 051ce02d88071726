package io.millrace.schema.json;

import com.fasterxml.jackson.databind.node.BooleanNode;
import com.networknt.schema.SpecificationVersion;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A JSON Schema and the schemas that it refers to. A `$ref` is resolved among these and the
/// metaschemas of the drafts, never over the network.
final class Documents {
  private static final Pattern METASCHEMA =
      Pattern.compile(
          "https?://json-schema\\.org/(draft-0[467]/schema|draft/20(?:19-09|20-12)/(?:schema|meta/[a-z-]+))");

  private static final Map<String, Document> METASCHEMAS = new ConcurrentHashMap<>();

  /// The root, and then the others.
  private final List<Document> all = new ArrayList<>();

  private final Map<String, Document> byName = new HashMap<>();
  private final boolean isNew;

  /// @param isNew whether a `$ref` to an unknown schema of json-schema.org is an error. Stored
  ///   schemas have those, which allow everything
  Documents(SchemaSource source, boolean isNew) throws SchemaException {
    this.isNew = isNew;
    Document root = new Document(source.text(), Addresses.BASE, this::find);
    all.add(root);
    for (SchemaSource.Dependency each : source.dependencies()) {
      Document document =
          new Document(each.text(), Addresses.resolve(root.top().base(), each.name()), this::find);
      link(document, each.uses(), source);
      all.add(document);
      byName.putIfAbsent(each.name(), document);
    }
    link(root, source.uses(), source);
  }

  private void link(Document document, List<Integer> uses, SchemaSource source) {
    uses.forEach(
        index -> document.refer(source.dependencies().get(index).name(), all.get(index + 1)));
  }

  Subschema root() {
    return all.getFirst().top();
  }

  /// A schema may rely on the references of the one that refers to it, or of its own references.
  private @Nullable Subschema find(String name, String address) throws SchemaException {
    if (byName.containsKey(name)) {
      return byName.get(name).top();
    }
    for (Document each : all) {
      if (each.at(address) != null) {
        return each.at(address);
      }
    }
    Subschema metaschema = metaschema(address);
    boolean isUnchecked =
        !isNew && address.isEmpty() && name.matches("https?://json-schema\\.org/.*");
    return isUnchecked ? root().child(BooleanNode.TRUE) : metaschema;
  }

  /// The metaschemas are in the jar of the validator.
  private static @Nullable Subschema metaschema(String address) throws SchemaException {
    Matcher known = METASCHEMA.matcher(address);
    if (!known.matches()) {
      return null;
    }
    String path = known.group(1);
    if (!METASCHEMAS.containsKey(path)) {
      try (InputStream in = SpecificationVersion.class.getResourceAsStream("/" + path)) {
        if (in == null) {
          return null;
        }
        String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        METASCHEMAS.putIfAbsent(
            path, new Document(text, URI.create(address), (name, other) -> metaschema(other)));
      } catch (IOException e) {
        throw new SchemaException("the metaschema " + address + " cannot be read", e);
      }
    }
    return Objects.requireNonNull(METASCHEMAS.get(path)).top();
  }

  /// Checks the references of the root, also those that no data reaches.
  void checkReferences() throws SchemaException {
    for (Subschema part : root().descendants()) {
      if (part.isReference()) {
        part.target("$ref");
      }
    }
    Document dialect = byName.get(root().get("$schema").asText());
    if (dialect != null && dialect.top().has("$vocabulary")) {
      throw new SchemaException(
          "its $schema has vocabularies of its own, which are not supported. Name a draft there");
    }
  }
}
