package io.millrace.iceberg;

import io.millrace.iceberg.metadata.Commits;
import io.millrace.iceberg.metadata.Folder;
import io.millrace.iceberg.metadata.Head;
import io.millrace.iceberg.metadata.Manifests;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.tables.state.Warehouse;
import io.millrace.tables.work.TableServices;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.iceberg.ManifestFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files that a table no longer needs: replaced ones, those of expired snapshots, and
/// those of commits that have failed.
///
/// Each sweep marks the current version. The next one deletes what was begun before that version,
/// and belongs neither to it nor to the current one. First it raises the floor, so that no such
/// file can still be committed. So no clock decides, and a query has a whole interval to end. A
/// commit that was begun before the mark lowers it, because the versions that stay have its files.
record Sweep(TableServices services, TableRecord table) {
  private static final Logger LOG = LoggerFactory.getLogger(Sweep.class);

  /// @param damage what the upkeep has just found
  void run(String damage) throws IOException, InterruptedException {
    Warehouse warehouse = services.warehouse();
    Set<String> needed = new HashSet<>();
    addFiles(table.metadata(), needed);
    Folder folder = Folder.of(services, table);
    Set<String> missing = new TreeSet<>(needed);
    missing.removeIf(file -> !folder.has(file));
    boolean mayDelete = addMarkedFiles(needed);
    // Even if the mark is lowered, no version stays that is older than the marked one.
    long firstMetadata =
        table.markedMetadata().isEmpty()
            ? table.markedVersion()
            : Math.max(table.markedVersion(), Warehouse.versionOf(table.markedMetadata()) + 1);
    List<String> metadata = new ArrayList<>();
    List<String> others = new ArrayList<>();
    warehouse.list(
        table.location(),
        file -> {
          missing.remove(file);
          boolean isMetadata = file.endsWith(Head.ENDING);
          long bound = isMetadata ? firstMetadata : table.markedVersion();
          if (Warehouse.versionOf(file) < bound && !needed.contains(file)) {
            (isMetadata ? metadata : others).add(file);
          }
        });
    String problem =
        missing.isEmpty()
            ? damage
            : String.valueOf(
                new Warehouse.LostFile(missing.iterator().next(), "is missing").getMessage());
    // Appends do not wait for a sweep, so files may have been committed since it began.
    for (TableRecord now = table; ; ) {
      TableRecord next =
          Tables.next(now)
              .sweptMs(services.clock().wallMs())
              .floorVersion(table.markedVersion())
              .markedVersion(now.version() + 1)
              .markedMetadata(now.metadata())
              .retentionMs(Commits.retentionMs(services, now))
              .damage(problem)
              .build();
      if (services.state().tryWrite(next)) {
        // Readers without a catalog need the version that an old hint names.
        mayDelete &= Commits.writeHint(services, next) || addHintedFiles(needed);
        break;
      }
      now = services.current(table).orElse(null);
      if (now == null || now.markedVersion() != table.markedVersion()) {
        return;
      }
      addFiles(now.metadata(), needed);
    }
    metadata.removeIf(needed::contains);
    others.removeIf(needed::contains);
    // In this order, a metadata file that exists has all its files. A restore relies on that.
    if (mayDelete && services.owns(table)) {
      warehouse.delete(metadata);
      warehouse.delete(others);
    }
  }

  /// Returns false if the marked version is damaged. Then this sweep only sets a new mark, so that
  /// the next one can delete again.
  private boolean addMarkedFiles(Set<String> files) throws IOException, InterruptedException {
    try {
      if (!table.markedMetadata().isEmpty()) {
        addFiles(table.markedMetadata(), files);
      }
      return true;
    } catch (Warehouse.LostFile e) {
      LOG.warn("An earlier version of the table of {} has lost {}", table.topic(), e.location());
      return false;
    }
  }

  /// A full store takes no new hint, and needs the sweep most. Returns false if the hint is
  /// unknown.
  private boolean addHintedFiles(Set<String> files) throws InterruptedException {
    try {
      addFiles(Commits.readHint(services, table), files);
      return true;
    } catch (IOException e) {
      LOG.warn(
          "The sweep of table {} cannot follow its version hint: {}",
          table.topic(),
          e.getMessage());
      return e instanceof Warehouse.LostFile;
    }
  }

  private void addFiles(String metadata, Set<String> files)
      throws IOException, InterruptedException {
    if (!files.add(metadata)) {
      return;
    }
    Warehouse warehouse = services.warehouse();
    Head head = Head.read(warehouse, metadata);
    for (String list : head.manifestLists()) {
      for (ManifestFile manifest :
          files.add(list) ? Manifests.readList(warehouse, list) : List.<ManifestFile>of()) {
        if (files.add(manifest.path())) {
          Manifests.read(warehouse, head, manifest)
              .forEach(each -> files.add(each.file().location()));
        }
      }
    }
  }
}
