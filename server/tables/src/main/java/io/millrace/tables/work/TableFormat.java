package io.millrace.tables.work;

import io.millrace.metadata.Topic;
import io.millrace.metadata.record.TableRecord;
import io.millrace.schema.model.FieldType;
import io.millrace.tables.column.Binding;
import io.millrace.tables.column.Column;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The work that needs Iceberg's and Parquet's libraries. Module `iceberg` provides it as a
/// service, which is loaded when the first table exists.
public interface TableFormat {
  /// Adds the record of a topic's table, without files.
  void create(TableServices services, Topic topic) throws IOException, InterruptedException;

  /// Gives a new table its first metadata file. The record comes first, so that the sweeps and a
  /// drop know the folder of whatever a failed attempt leaves.
  void begin(TableServices services, TableRecord table) throws IOException, InterruptedException;

  /// Replaces a table whose files belong to another cluster by a copy of this one's.
  void fork(TableServices services, TableRecord table) throws IOException, InterruptedException;

  /// Merges, expires and deletes what is due.
  void maintain(TableServices services, TableRecord table) throws IOException, InterruptedException;

  Append append(TableServices services, TableRecord table) throws IOException, InterruptedException;

  /// New rows on their way into a table.
  interface Append {
    Column columns();

    /// Commits the columns that a struct needs, and returns the way into them.
    Binding adapt(FieldType struct, int schemaId) throws IOException, InterruptedException;

    void add(@Nullable Object[] row) throws IOException, InterruptedException;

    /// Whether there is enough for one commit.
    boolean isFull();

    /// Commits the rows and the advance together. Returns false if the table is no longer where the
    /// advance begins.
    boolean tryCommit(Advance advance) throws IOException, InterruptedException;
  }
}
