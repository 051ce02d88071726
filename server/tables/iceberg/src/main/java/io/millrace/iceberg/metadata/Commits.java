package io.millrace.iceberg.metadata;

import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.TableRecord;
import io.millrace.tables.work.TableServices;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Commits to a table as Iceberg's writers do: it builds the next metadata file on the current one,
/// asks the controller to swap the pointer, and starts over if another broker was faster.
///
/// @param began the table when the work began, whose version is in the names of its files
public record Commits(TableServices services, TableRecord began) {
  private static final Logger LOG = LoggerFactory.getLogger(Commits.class);

  private static final int MAX_ATTEMPTS = 12;
  private static final int PAUSE_MS = 50;
  private static final String HINT = "/metadata/version-hint.text";

  /// A change that can be made on any version of a table.
  public interface Change {
    /// Changes `head`, and starts the next version. Empty if there is nothing to commit.
    Optional<TableRecord.Builder> apply(TableRecord table, Head head)
        throws IOException, InterruptedException;
  }

  /// Returns false if the table is dropped, the work has taken too long, or the change is empty.
  public boolean tryCommit(Change change) throws IOException, InterruptedException {
    for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      TableRecord table = services.current(began).orElse(null);
      if (table == null || table.floorVersion() > began.version() || !services.owns(table)) {
        return false;
      }
      Head head = Head.read(services.warehouse(), table.metadata());
      Optional<TableRecord.Builder> next = change.apply(table, head);
      if (next.isEmpty()) {
        return false;
      }
      // The next sweep would take older files for garbage as soon as a merge has replaced them.
      long mark = Math.min(table.markedVersion(), began.version());
      TableRecord record = store(services, table, head, next.get().markedVersion(mark));
      if (services.state().tryWrite(record)) {
        writeHint(services, record);
        return true;
      }
      LOG.debug("A commit to table {} is repeated, because another came first", table.topic());
      long pauseMs =
          Math.floorMod(services.host().entropy().nextLong(), (long) PAUSE_MS * attempt * attempt);
      services.clock().sleep(Duration.ofMillis(pauseMs));
    }
    throw new IOException(
        "other brokers have committed first %d times. Raise table.commit.interval.ms"
            .formatted(MAX_ATTEMPTS));
  }

  /// Expires the snapshots that the topic's settings no longer keep. Returns whether there were
  /// any.
  public static boolean expire(TableServices services, TableRecord table, Head head) {
    Config settings = services.settingsOf(table.topicId());
    return head.expire(
        settings.get(TopicKeys.TABLE_SNAPSHOT_MAX),
        services.clock().wallMs() - settings.get(TopicKeys.TABLE_SNAPSHOT_RETENTION_MS));
  }

  /// The topic's `table.retention.ms`, or its last one.
  public static long retentionMs(TableServices services, TableRecord table) {
    return services.image().topic(table.topicId()).isPresent()
        ? services.settingsOf(table.topicId()).get(TopicKeys.TABLE_RETENTION_MS)
        : table.retentionMs();
  }

  /// Stores `head`, and returns the record that points to it.
  public static TableRecord store(
      TableServices services, TableRecord table, Head head, TableRecord.Builder next)
      throws IOException, InterruptedException {
    var _ = expire(services, table, head);
    return next.metadata(head.write(Folder.of(services, table), services.clock().wallMs()))
        .sequence(head.sequence())
        .rows(head.total("total-records"))
        .files(head.total("total-data-files"))
        .bytes(head.total("total-files-size"))
        .retentionMs(retentionMs(services, table))
        .build();
  }

  /// Names a committed metadata file for readers without a catalog. It may be an older one. Returns
  /// false if the store has failed.
  public static boolean writeHint(TableServices services, TableRecord table)
      throws InterruptedException {
    String name = table.metadata().substring(table.metadata().lastIndexOf('/') + 1);
    try {
      services
          .warehouse()
          .put(
              table.location() + HINT,
              name.replace("." + Head.ENDING, "").getBytes(StandardCharsets.UTF_8));
      return true;
    } catch (IOException e) {
      LOG.info("The version hint of table {} is written later: {}", table.topic(), e.getMessage());
      return false;
    }
  }

  /// The metadata file that a table's hint names.
  public static String readHint(TableServices services, TableRecord table)
      throws IOException, InterruptedException {
    byte[] name = services.warehouse().get(table.location() + HINT);
    return "%s/metadata/%s.%s"
        .formatted(table.location(), new String(name, StandardCharsets.UTF_8).strip(), Head.ENDING);
  }
}
