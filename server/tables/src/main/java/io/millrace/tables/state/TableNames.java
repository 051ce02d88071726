package io.millrace.tables.state;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.TableRecord;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;

/// The names of tables in the catalog. A table has the name of its topic. If several deleted topics
/// and a live one had it, the live or else the newest keeps it, and the others get a suffix.
public final class TableNames {
  private TableNames() {}

  /// All tables that are not dropped, by name.
  public static SortedMap<String, TableRecord> of(ClusterImage image) {
    SortedMap<String, TableRecord> named = new TreeMap<>();
    image.tables().byId().values().stream()
        .filter(table -> !table.isDropped())
        .sorted(
            Comparator.<TableRecord, Boolean>comparing(
                    table -> image.topic(table.topicId()).isPresent())
                .thenComparingLong(TableRecord::createdMs)
                .reversed())
        .forEach(
            table -> {
              if (named.putIfAbsent(table.topic(), table) != null) {
                named.put(
                    "%s__%016x".formatted(table.topic(), table.topicId().leastSignificantBits()),
                    table);
              }
            });
    return named;
  }
}
