package io.millrace.metadata.controller.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Refuses `table.enable` where no table could come of it, and all of tables while a node is too
/// old.
public final class TableRules {
  private TableRules() {}

  /// Returns a node that is too old to read `records`, if there is one.
  ///
  /// @param self the node that is about to write them
  public static Optional<Integer> unsupportingNode(
      List<MetadataRecord> records, ClusterImage image, int self) {
    return records.stream().anyMatch(TableRules::isAbout)
        ? image.nodes().firstWithout(Tables.FEATURE, self)
        : Optional.empty();
  }

  /// Whether only a node with [Tables#FEATURE] understands a record.
  private static boolean isAbout(MetadataRecord record) {
    return record instanceof TableRecord
        || (record instanceof ConfigRecord setting
            && setting.resourceType() == ConfigResource.Type.TOPIC.id()
            && setting.name().startsWith("table.")
            && setting.value() != null);
  }

  /// Checks a change of a topic's own settings. Throws [InvalidConfigException].
  public static void check(
      ClusterImage image,
      Config brokers,
      String topic,
      SortedMap<String, String> before,
      SortedMap<String, String> after) {
    if (!TopicConfigs.effective(brokers, after).get(TopicKeys.TABLE_ENABLE)
        || TopicConfigs.effective(brokers, before).get(TopicKeys.TABLE_ENABLE)) {
      return;
    }
    if (TopicNames.isInternal(topic)) {
      throw new InvalidConfigException(
          "table.enable cannot be true for " + topic + ": it has the state of the brokers");
    }
    if (!brokers.isGiven(BrokerKeys.REMOTE_STORAGE_URL) && !image.archive().hasBegun()) {
      throw new InvalidConfigException(
          "table.enable=true needs an object store. Start all nodes with remote.storage.url, which may be a directory");
    }
    if (image.tables().byId().size() >= Tables.MAX_TABLES
        && image.topic(topic).flatMap(each -> image.tables().ofTopic(each.id())).isEmpty()) {
      throw new InvalidConfigException(
          "table.enable=true: a cluster has at most %d tables. Remove one with 'millrace table drop'"
              .formatted(Tables.MAX_TABLES));
    }
  }
}
