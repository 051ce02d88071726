package io.millrace.registry.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The content of the registry after some of its records. Immutable.
///
/// @param configs the settings of subjects and contexts, as the topic has them
/// @param ids by context
public record RegistryState(
    Catalog catalog,
    TreePMap<Subject, JsonNode> configs,
    TreePMap<Subject, String> modes,
    TreePMap<String, Ids> ids,
    IdFloor floor) {
  public static final RegistryState EMPTY =
      new RegistryState(
          Catalog.EMPTY, TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), IdFloor.NONE);

  /// Settings are small, and subject names have a limit.
  private static final int SETTING_BYTES = 4000;

  /// The IDs of a context.
  ///
  /// @param highest that was ever seen, even if its schema is gone
  /// @param marked the highest that has a record of its own, which compaction keeps
  public record Ids(int highest, int marked) {}

  public Ids ids(String context) {
    return ids.getOrDefault(context, new Ids(0, 0));
  }

  public long heapBytes() {
    return catalog.heapBytes()
        + (long) SETTING_BYTES * (configs.size() + modes.size() + ids.size());
  }

  /// Returns a setting of a subject, or else of its context, or else of all contexts.
  public JsonNode setting(Subject subject, String name) {
    for (Subject scope : List.of(subject, subject.scope(), Subject.GLOBAL)) {
      JsonNode config = configs.get(scope);
      if (config != null && config.hasNonNull(name)) {
        return config.get(name);
      }
    }
    return MissingNode.getInstance();
  }

  /// The mode that applies to a subject or a context.
  public String mode(Subject subject) {
    List<Subject> scopes = List.of(subject, subject.scope(), Subject.GLOBAL);
    List<String> found = scopes.stream().filter(modes::containsKey).map(modes::get).toList();
    return found.contains("READONLY_OVERRIDE")
        ? "READONLY_OVERRIDE"
        : found.isEmpty() ? "READWRITE" : found.getFirst();
  }

  RegistryState with(Catalog other) {
    return new RegistryState(other, configs, modes, ids, floor);
  }

  RegistryState withConfig(Subject subject, @Nullable JsonNode config) {
    return new RegistryState(
        catalog,
        config == null ? configs.minus(subject) : configs.plus(subject, config),
        modes,
        ids,
        floor);
  }

  RegistryState withMode(Subject subject, @Nullable String mode) {
    return new RegistryState(
        catalog,
        configs,
        mode == null ? modes.minus(subject) : modes.plus(subject, mode),
        ids,
        floor);
  }

  RegistryState withId(String context, int id, boolean isMarked) {
    Ids before = ids(context);
    Ids next = new Ids(Math.max(before.highest, id), Math.max(before.marked, isMarked ? id : 0));
    return new RegistryState(catalog, configs, modes, ids.plus(context, next), floor);
  }

  RegistryState withFloor(IdFloor other) {
    return new RegistryState(catalog, configs, modes, ids, other);
  }
}
