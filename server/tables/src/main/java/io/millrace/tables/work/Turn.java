package io.millrace.tables.work;

import io.millrace.host.jdk.OptionalLibrary;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One turn of a broker's work for a table. Every leader adds rows. One broker, the *keeper*, does
/// the rest. Two keepers at a time would only waste work.
///
/// @param provingTicket the first ticket of the archive whose whole round is after this broker's
///   start
record Turn(TableServices services, long provingTicket) {
  private static final Logger LOG = LoggerFactory.getLogger(Turn.class);

  private static final OptionalLibrary<TableFormat> FORMAT =
      new OptionalLibrary<>(TableFormat.class, "iceberg");

  private static final Duration SOON = Duration.ofSeconds(1);

  /// Returns the time from the beginning of this turn to the next.
  ///
  /// @param id of a topic, or of a dropped table
  Duration run(Uuid id, Progress progress) throws IOException, InterruptedException {
    ClusterImage image = services.image();
    ArchiveRecord archive = image.archive().state();
    var _ = services.warehouse().address();
    // Disks that were put back, or copied, have the same tables. A whole round of the archive's
    // tickets shows whether their files are still this cluster's.
    if (archive.isRestoring() || archive.id().isZero() || archive.sequence() < provingTicket) {
      throw new NotYet(
          archive.isRestoring()
              ? "a restore has not ended"
              : "the object store is not confirmed yet. 'millrace backup status' shows its problems");
    }
    TableRecord dropped = image.tables().byId().get(id);
    if (dropped != null) {
      return isKeeper(image, id) ? erase(dropped) : SOON;
    }
    Optional<Topic> topic = services.enabled(id);
    Optional<TableRecord> table = image.tables().ofTopic(id);
    if (table.isEmpty() || !services.owns(table.get()) || !Tables.hasBegun(table.get())) {
      if (!isKeeper(image, id)) {
        return SOON;
      } else if (table.isPresent() && services.owns(table.get())) {
        format().begin(services, table.get());
      } else if (table.isPresent()) {
        format().fork(services, table.get());
      } else if (topic.isPresent()) {
        format().create(services, topic.get());
      } else {
        // The topic is gone, and the workers have yet to see that image.
        return SOON;
      }
      return Duration.ZERO;
    }
    return advance(table.get(), topic, progress)
        ? Duration.ZERO
        : services.settingsOf(id).get(TopicKeys.TABLE_COMMIT_INTERVAL_MS);
  }

  /// Says that a table waits for something that is usually a matter of seconds.
  static final class NotYet extends IOException {
    private static final long serialVersionUID = 1;

    NotYet(String message) {
      super(message);
    }
  }

  /// Returns whether more is waiting. Old rows are dropped even while no new ones can be added.
  private boolean advance(TableRecord table, Optional<Topic> topic, Progress progress)
      throws IOException, InterruptedException {
    boolean hasMore = false;
    IOException failure = null;
    try {
      hasMore =
          topic.isPresent() && new Round(services, table, progress).run(format(), topic.get());
    } catch (IOException e) {
      failure = e;
    }
    Optional<TableRecord> now = services.current(table);
    if (now.isPresent() && isKeeper(services.image(), table.topicId())) {
      format().maintain(services, now.get());
      hasMore |= services.current(table).filter(TableRecord::isDue).isPresent();
    }
    if (failure != null) {
      throw failure;
    }
    return hasMore;
  }

  private boolean isKeeper(ClusterImage image, Uuid id) {
    List<Broker> active = image.brokers().values().stream().filter(Broker::isActive).toList();
    return !active.isEmpty()
        && active.get(Math.floorMod(id.leastSignificantBits(), active.size())).id()
            == services.broker().node().id();
  }

  /// Deletes the files of a dropped table twice, because uploads may have been under way.
  private Duration erase(TableRecord table) throws IOException, InterruptedException {
    Duration interval = services.settings().get(BrokerKeys.TABLE_SWEEP_INTERVAL_MS);
    long nowMs = services.clock().wallMs();
    boolean isFirst = table.sweptMs() < 0;
    if (!isFirst && Math.abs(nowMs - table.sweptMs()) < interval.toMillis()) {
      return interval.dividedBy(4);
    }
    boolean isOwn = services.owns(table);
    // Of another cluster's table, this one has only what its attempts to fork it have left.
    String folder =
        isOwn
            ? table.location()
            : services.warehouse().locationOf(table.topic(), services.forkIdOf(table));
    List<String> files = new ArrayList<>();
    services.warehouse().list(folder, files::add);
    services.warehouse().delete(files);
    boolean isWritten =
        services.state().tryWrite(Tables.next(table).sweptMs(nowMs).isRemoved(!isFirst).build());
    if (isWritten && isFirst) {
      LOG.info(
          "Table {} is dropped. Its files at {} {}",
          table.topic(),
          table.location(),
          isOwn ? "are deleted" : "stay, because they are another cluster's");
    }
    return SOON;
  }

  private static TableFormat format() throws IOException {
    return FORMAT
        .find()
        .orElseThrow(
            () ->
                new IOException(
                    "Iceberg's libraries are missing: add io.millrace:millrace-iceberg to the class path, or restore lib/iceberg of the installation"));
  }
}
