package io.millrace.iceberg;

import io.millrace.host.Entropy;
import io.millrace.iceberg.metadata.Commits;
import io.millrace.iceberg.metadata.Head;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.Uuid;
import io.millrace.tables.column.KafkaColumns;
import io.millrace.tables.work.TableFormat;
import io.millrace.tables.work.TableServices;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tables in Apache Iceberg's format.
public final class IcebergFormat implements TableFormat {
  private static final Logger LOG = LoggerFactory.getLogger(IcebergFormat.class);

  /// Each append adds a manifest that every query has to read.
  private static final int MAX_APPENDS = 8;

  @Override
  public void create(TableServices services, Topic topic) throws IOException, InterruptedException {
    Entropy entropy = services.host().entropy();
    Uuid id = new Uuid(entropy.nextLong(), entropy.nextLong());
    var _ = services.state().tryWrite(empty(services, id, topic.id(), topic.name()).build());
  }

  @Override
  public void begin(TableServices services, TableRecord empty)
      throws IOException, InterruptedException {
    Head head = Head.create(empty.id(), empty.location(), KafkaColumns.ROW);
    TableRecord table = Commits.store(services, empty, head, Tables.next(empty));
    if (services.state().tryWrite(table)) {
      Commits.writeHint(services, table);
      LOG.info("Created table {} at {}", table.topic(), table.location());
    }
  }

  @Override
  public void fork(TableServices services, TableRecord table)
      throws IOException, InterruptedException {
    new Fork(services, table)
        .run(
            empty(services, services.forkIdOf(table), table.topicId(), table.topic())
                .createdMs(table.createdMs())
                .retentionMs(table.retentionMs())
                .build());
  }

  private static TableRecord.Builder empty(
      TableServices services, Uuid id, Uuid topicId, String topic) throws IOException {
    long nowMs = services.clock().wallMs();
    return TableRecord.builder()
        .id(id)
        .version(1)
        .topicId(topicId)
        .topic(topic)
        .createdMs(nowMs)
        .sweptMs(nowMs)
        .archive(services.image().archive().state().id())
        .location(services.warehouse().locationOf(topic, id));
  }

  @Override
  public Append append(TableServices services, TableRecord table)
      throws IOException, InterruptedException {
    return new NewRows(services, table);
  }

  @Override
  public void maintain(TableServices services, TableRecord table)
      throws IOException, InterruptedException {
    long retentionMs = Commits.retentionMs(services, table);
    if (retentionMs != table.retentionMs()) {
      // It has to be known after the topic's deletion, and applies at once.
      var _ =
          services
              .state()
              .tryWrite(Tables.next(table).retentionMs(retentionMs).isDue(true).build());
      return;
    }
    boolean sweeps =
        Math.abs(services.clock().wallMs() - table.sweptMs())
            >= services.settings().get(BrokerKeys.TABLE_SWEEP_INTERVAL_MS).toMillis();
    if (sweeps || table.isDue() || table.appends() >= MAX_APPENDS) {
      String damage = new Upkeep(services, table, sweeps || table.isDue()).run();
      Optional<TableRecord> now = services.current(table);
      if (sweeps && now.isPresent()) {
        new Sweep(services, now.get()).run(damage);
      }
    }
  }
}
