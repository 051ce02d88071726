package io.millrace.registry.state;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schema.model.Reference;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/// One version of a subject.
///
/// @param guid as it was stored, or else that of the definition
/// @param timeMs when it was registered; 0 if that is not known
/// @param isDeleted whether it is soft-deleted
public record Version(
    Key key, int id, UUID guid, Definition definition, long timeMs, boolean isDeleted) {
  /// Names a version.
  public record Key(Subject subject, int number) implements Comparable<Key> {
    private static final Comparator<Key> ORDER =
        Comparator.comparing(Key::subject).thenComparingInt(Key::number);

    /// The target of a reference, which is in the context of its schema unless it names another.
    public static Key of(Reference reference, String context) {
      return new Key(Subject.parse(reference.subject(), context), reference.version());
    }

    @Override
    public int compareTo(Key other) {
      return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
      return "version " + number + " of subject '" + subject + "'";
    }
  }

  public Subject subject() {
    return key.subject;
  }

  public int number() {
    return key.number;
  }

  /// The versions that this one refers to.
  public List<Key> targets() {
    return definition.references().stream()
        .map(each -> Key.of(each, key.subject.context()))
        .toList();
  }

  public Version softDeleted() {
    return new Version(key, id, guid, definition, timeMs, true);
  }

  /// The form that the API and the topic share.
  public ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("subject", key.subject.toString())
        .put("version", key.number)
        .put("id", id)
        .put("guid", guid.toString());
    return definition.writeTo(json);
  }

  /// An estimate, which counts a text for each version that shares it.
  long heapBytes() {
    long chars = (long) definition.text().length() + key.subject.name().length();
    for (Reference reference : definition.references()) {
      chars += 200 + reference.name().length() + reference.subject().length();
    }
    return 700
        + chars
        + 10L
            * (definition.metadata().toString().length()
                + definition.ruleSet().toString().length());
  }
}
