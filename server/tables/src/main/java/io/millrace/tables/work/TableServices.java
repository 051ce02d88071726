package io.millrace.tables.work;

import io.millrace.broker.BrokerServices;
import io.millrace.config.StoreSetting;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.TableRecord;
import io.millrace.protocol.Uuid;
import io.millrace.tables.state.TableState;
import io.millrace.tables.state.Warehouse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/// What the work for tables shares on a broker.
public record TableServices(
    BrokerServices broker, TableState state, Warehouse warehouse, Pace pace) {
  /// The tables that a broker works on at a time. Most of that is waiting for the store.
  static final int WORKERS = 4;

  public static TableServices of(BrokerServices broker) {
    Host host = broker.node().host();
    return new TableServices(
        broker,
        new TableState(broker.controller()),
        new Warehouse(host, StoreSetting.of(broker.node().config())),
        new Pace(
            host.clock(),
            () ->
                host.tasks().processors()
                    / 100.0
                    * broker
                        .node()
                        .settings()
                        .effective(broker.metadata().committed())
                        .get(BrokerKeys.TABLE_CPU_PERCENT)));
  }

  public Host host() {
    return broker.node().host();
  }

  public Clock clock() {
    return host().clock();
  }

  public ClusterImage image() {
    return state.image();
  }

  /// This broker's current settings.
  public Config settings() {
    return broker.node().settings().effective(image());
  }

  /// The settings of a topic; the defaults if it is deleted.
  public Config settingsOf(Uuid topicId) {
    ClusterImage image = image();
    return image
        .topic(topicId)
        .map(topic -> broker.node().settings().topic(image, topic.name()))
        .orElseGet(() -> TopicConfigs.effective(settings(), Map.of()));
  }

  /// The topic, if it exists and has `table.enable`.
  public Optional<Topic> enabled(Uuid topicId) {
    return image().topic(topicId).filter(_ -> settingsOf(topicId).get(TopicKeys.TABLE_ENABLE));
  }

  /// The current version of a table, unless it is dropped.
  public Optional<TableRecord> current(TableRecord table) {
    return Optional.ofNullable(image().tables().byId().get(table.id()))
        .filter(each -> !each.isDropped());
  }

  /// Whether a table's files are this cluster's to change. After a restore, in a copy of a cluster,
  /// and in a moved store they are not.
  public boolean owns(TableRecord table) throws IOException {
    return table.archive().equals(image().archive().state().id())
        && warehouse.has(table.location());
  }

  /// The id under which this cluster continues a table that it does not own. All attempts so use
  /// one folder, where sweeps and a drop find the rows that failed ones have left.
  public Uuid forkIdOf(TableRecord table) {
    UUID hash =
        UUID.nameUUIDFromBytes(
            (table.id() + " " + image().archive().state().id()).getBytes(StandardCharsets.UTF_8));
    return new Uuid(hash.getMostSignificantBits(), hash.getLeastSignificantBits());
  }

  /// The heap for the open files of one table, and so the largest file.
  public long fileBytes() {
    return broker.node().config().node().budgets().tableBytes() / WORKERS;
  }
}
