package io.millrace.iceberg;

import io.millrace.iceberg.metadata.Commits;
import io.millrace.iceberg.metadata.Folder;
import io.millrace.iceberg.metadata.Head;
import io.millrace.iceberg.metadata.Manifests;
import io.millrace.iceberg.metadata.Manifests.Entry;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.schema.model.FieldType;
import io.millrace.tables.column.Binding;
import io.millrace.tables.column.Column;
import io.millrace.tables.column.Evolution;
import io.millrace.tables.work.Advance;
import io.millrace.tables.work.TableFormat;
import io.millrace.tables.work.TableServices;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.ManifestFile;
import org.jspecify.annotations.Nullable;

/// The rows of one round, from their files to their snapshot.
final class NewRows implements TableFormat.Append {
  /// A backlog is committed after so many full files, or so many of any size.
  private static final int FULL_FILES = 4;

  private static final int MAX_FILES = 100;

  private final TableServices services;
  private final TableRecord began;
  private final Commits commits;
  private final FileSink files;

  NewRows(TableServices services, TableRecord table) throws IOException, InterruptedException {
    this.services = services;
    this.began = table;
    this.commits = new Commits(services, table);
    this.files =
        new FileSink(
            Folder.of(services, table),
            Head.read(services.warehouse(), table.metadata()).columns(),
            services.fileBytes());
  }

  @Override
  public Column columns() {
    return files.columns();
  }

  /// A column is committed before a file uses it, so that brokers never give one id to two.
  @Override
  public Binding adapt(FieldType struct, int schemaId) throws IOException, InterruptedException {
    Evolution.Result result = Evolution.adapt(columns(), struct, schemaId);
    if (result.column().equals(columns())) {
      return result.binding();
    }
    List<Evolution.Result> attempts = new ArrayList<>();
    List<Column> committed = new ArrayList<>();
    boolean hasChanged =
        commits.tryCommit(
            (table, head) -> {
              attempts.add(Evolution.adapt(head.columns(), struct, schemaId));
              if (attempts.getLast().column().equals(head.columns())) {
                committed.add(head.columns());
                return Optional.empty();
              }
              head.setColumns(attempts.getLast().column());
              return Optional.of(Tables.next(table));
            });
    if (!hasChanged && committed.isEmpty()) {
      throw new IOException("the table has changed while it was getting new columns");
    }
    files.setColumns(attempts.getLast().column());
    return attempts.getLast().binding();
  }

  @Override
  public void add(@Nullable Object[] row) throws IOException, InterruptedException {
    files.add(FileSink.dayOf(row), row);
  }

  @Override
  public boolean isFull() {
    return files.storedBytes() >= FULL_FILES * services.fileBytes()
        || files.storedFiles() >= MAX_FILES;
  }

  @Override
  public boolean tryCommit(Advance advance) throws IOException, InterruptedException {
    List<Entry> added = files.finish().stream().map(Entry::added).toList();
    Folder folder = Folder.of(services, began);
    return commits.tryCommit(
        (table, head) -> {
          if (!advance.continues(table)) {
            return Optional.empty();
          } else if (added.isEmpty()) {
            return Optional.of(advance.applyTo(table));
          }
          List<ManifestFile> manifests =
              new ArrayList<>(Manifests.current(services.warehouse(), head));
          manifests.addAll(Manifests.write(folder, head, Manifests.Kind.LOOSE, added));
          Manifests.addSnapshot(folder, head, manifests, added, services.clock().wallMs());
          return Optional.of(advance.applyTo(table).appends(table.appends() + 1));
        });
  }
}
