package io.millrace.metadata;

import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The dynamic settings, which are set while the cluster runs: a part of the [ClusterImage].
/// `apply` and `without` add the resources whose settings they change to `changed`.
///
/// @param byResource values by name, without resources that have no settings
public record Settings(PSortedMap<ConfigResource, PSortedMap<String, String>> byResource) {
  static final Settings NONE = new Settings(TreePMap.empty());

  /// The settings of a resource, by name; possibly empty.
  public PSortedMap<String, String> of(ConfigResource resource) {
    @Nullable PSortedMap<String, String> found = byResource.get(resource);
    return found == null ? TreePMap.empty() : found;
  }

  /// Whether any resource of that type has settings.
  public boolean exist(ConfigResource.Type type) {
    @Nullable ConfigResource first = byResource.ceilingKey(new ConfigResource(type, ""));
    return first != null && first.type() == type;
  }

  Settings apply(ConfigRecord record, Set<ConfigResource> changed) {
    ConfigResource resource =
        new ConfigResource(ConfigResource.Type.forId(record.resourceType()), record.resourceName());
    @Nullable String value = record.value();
    PSortedMap<String, String> before = of(resource);
    PSortedMap<String, String> after =
        value == null ? before.minus(record.name()) : before.plus(record.name(), value);
    changed.add(resource);
    return new Settings(
        after.isEmpty() ? byResource.minus(resource) : byResource.plus(resource, after));
  }

  /// The settings after `resource` was deleted.
  Settings without(ConfigResource resource, Set<ConfigResource> changed) {
    if (!byResource.containsKey(resource)) {
      return this;
    }
    changed.add(resource);
    return new Settings(byResource.minus(resource));
  }

  /// The records that rebuild these settings from scratch.
  List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    byResource.forEach(
        (resource, values) ->
            values.forEach((name, value) -> records.add(resource.toRecord(name, value))));
    return records;
  }
}
