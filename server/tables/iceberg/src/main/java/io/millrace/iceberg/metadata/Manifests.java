package io.millrace.iceberg.metadata;

import io.millrace.tables.state.Warehouse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.GenericManifestFile;
import org.apache.iceberg.InternalData;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.ManifestWriter;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SnapshotParser;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.inmemory.InMemoryOutputFile;
import org.apache.iceberg.io.FileAppender;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;

/// Reads and writes manifests and their lists with Iceberg's library, but on the calling task and
/// in memory. Its table API would use threads and clocks of its own.
public final class Manifests {
  private static final String LIST_ENDING = "list.avro";

  /// The fields of a manifest list in format 2.
  private static final Schema LIST_SCHEMA =
      new Schema(
          ManifestFile.PATH,
          ManifestFile.LENGTH,
          ManifestFile.SPEC_ID,
          ManifestFile.MANIFEST_CONTENT.asRequired(),
          ManifestFile.SEQUENCE_NUMBER.asRequired(),
          ManifestFile.MIN_SEQUENCE_NUMBER.asRequired(),
          ManifestFile.SNAPSHOT_ID,
          ManifestFile.ADDED_FILES_COUNT.asRequired(),
          ManifestFile.EXISTING_FILES_COUNT.asRequired(),
          ManifestFile.DELETED_FILES_COUNT.asRequired(),
          ManifestFile.ADDED_ROWS_COUNT.asRequired(),
          ManifestFile.EXISTING_ROWS_COUNT.asRequired(),
          ManifestFile.DELETED_ROWS_COUNT.asRequired(),
          ManifestFile.PARTITION_SUMMARIES,
          ManifestFile.KEY_METADATA);

  /// What a manifest has, as its name says. So the upkeep opens only the few that need work.
  public enum Kind {
    /// Files that may still be merged.
    LOOSE("loose.avro"),
    /// Many files that are large enough.
    SETTLED("settled.avro"),
    /// Files of another cluster, which are yet to be copied.
    BORROWED("borrowed.avro");

    private final String ending;

    Kind(String ending) {
      this.ending = ending;
    }

    public boolean isOf(ManifestFile manifest) {
      return manifest.path().endsWith(ending);
    }
  }

  /// A file in a manifest.
  ///
  /// @param sequence of the newest commit that has rows in the file; -1 for the one being made
  public record Entry(DataFile file, Status status, long sequence) {
    public enum Status {
      ADDED,
      EXISTING,
      DELETED
    }

    public static Entry added(DataFile file) {
      return new Entry(file, Status.ADDED, -1);
    }

    public Entry deleted() {
      return new Entry(file, Status.DELETED, sequence);
    }
  }

  private Manifests() {}

  /// Gives Iceberg's readers the one file that they are about to open.
  @SuppressWarnings("serial") // never serialized
  private record Downloaded(InputFile file) implements FileIO {
    static Downloaded of(Warehouse warehouse, String location)
        throws IOException, InterruptedException {
      return new Downloaded(new InMemoryInputFile(location, warehouse.get(location)));
    }

    @Override
    public InputFile newInputFile(String location) {
      return file;
    }

    @Override
    public OutputFile newOutputFile(String location) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void deleteFile(String location) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Map<String, String> properties() {
      return Map.of();
    }
  }

  /// The manifests of the current snapshot.
  public static List<ManifestFile> current(Warehouse warehouse, Head head)
      throws IOException, InterruptedException {
    List<String> lists = head.manifestLists();
    return lists.isEmpty() ? List.of() : readList(warehouse, lists.getLast());
  }

  public static List<ManifestFile> readList(Warehouse warehouse, String list)
      throws IOException, InterruptedException {
    return SnapshotParser.fromJson(
            "{\"snapshot-id\":1,\"timestamp-ms\":1,\"manifest-list\":\"list.avro\"}")
        .allManifests(Downloaded.of(warehouse, list));
  }

  /// The files of a manifest, without the deleted ones.
  public static List<Entry> read(Warehouse warehouse, Head head, ManifestFile manifest)
      throws IOException, InterruptedException {
    List<Entry> entries = new ArrayList<>();
    try (ManifestReader<DataFile> reader =
        ManifestFiles.read(manifest, Downloaded.of(warehouse, manifest.path()), head.specs())) {
      reader.forEach(
          file -> entries.add(new Entry(file, Entry.Status.EXISTING, file.dataSequenceNumber())));
    }
    return entries;
  }

  /// Stores a manifest for each spec among the entries, for the next snapshot of `head`.
  public static List<ManifestFile> write(Folder folder, Head head, Kind kind, List<Entry> entries)
      throws IOException, InterruptedException {
    Map<Integer, List<Entry>> bySpec = new TreeMap<>();
    entries.forEach(
        each -> bySpec.computeIfAbsent(each.file.specId(), _ -> new ArrayList<>()).add(each));
    List<ManifestFile> manifests = new ArrayList<>();
    for (Map.Entry<Integer, List<Entry>> each : bySpec.entrySet()) {
      InMemoryOutputFile output = new InMemoryOutputFile(kind.ending);
      PartitionSpec spec = Objects.requireNonNull(head.specs().get(each.getKey()));
      ManifestWriter<DataFile> writer =
          ManifestFiles.write(2, spec, output, head.snapshotId(head.sequence() + 1));
      try (writer) {
        each.getValue().forEach(entry -> add(writer, head, entry));
      }
      // The name depends on the content.
      GenericManifestFile manifest = (GenericManifestFile) writer.toManifestFile();
      manifest.set(0, store(folder, kind.ending, output));
      manifests.add(manifest);
    }
    return manifests;
  }

  private static String store(Folder folder, String ending, InMemoryOutputFile avro)
      throws IOException, InterruptedException {
    return folder.add("metadata", ending, SyncMarker.derive(avro.toByteArray()));
  }

  private static void add(ManifestWriter<DataFile> writer, Head head, Entry entry) {
    DataFile file = entry.file;
    switch (entry.status) {
      case ADDED -> writer.add(file, entry.sequence < 0 ? head.sequence() + 1 : entry.sequence);
      case EXISTING ->
          writer.existing(
              file,
              head.snapshotId(file.fileSequenceNumber()),
              entry.sequence,
              file.fileSequenceNumber());
      // The bounds are values of rows, and this may stay the current manifest for ever.
      case DELETED ->
          writer.delete(file.copyWithoutStats(), entry.sequence, file.fileSequenceNumber());
    }
  }

  /// Stores the manifest list of the next snapshot of `head`, and adds that.
  ///
  /// @param changes the entries that it adds or deletes
  public static void addSnapshot(
      Folder folder, Head head, List<ManifestFile> manifests, List<Entry> changes, long nowMs)
      throws IOException, InterruptedException {
    long sequence = head.sequence() + 1;
    InMemoryOutputFile output = new InMemoryOutputFile(LIST_ENDING);
    try (FileAppender<GenericRecord> list =
        InternalData.write(FileFormat.AVRO, output)
            .schema(LIST_SCHEMA)
            .named("manifest_file")
            .meta("snapshot-id", Long.toString(head.snapshotId(sequence)))
            .meta("sequence-number", Long.toString(sequence))
            .meta("format-version", "2")
            .build()) {
      manifests.forEach(each -> list.add(listed(each, sequence)));
    }
    head.addSnapshot(store(folder, LIST_ENDING, output), summary(head, changes), nowMs);
  }

  /// A new manifest gets the sequence number of its snapshot.
  private static GenericRecord listed(ManifestFile manifest, long sequence) {
    GenericRecord record = GenericRecord.create(LIST_SCHEMA);
    for (int i = 0; i < LIST_SCHEMA.columns().size(); i++) {
      record.set(i, ((GenericManifestFile) manifest).get(i));
    }
    record.setField(ManifestFile.MANIFEST_CONTENT.name(), manifest.content().id());
    record.setField(
        ManifestFile.SEQUENCE_NUMBER.name(),
        manifest.sequenceNumber() < 0 ? sequence : manifest.sequenceNumber());
    record.setField(
        ManifestFile.MIN_SEQUENCE_NUMBER.name(),
        manifest.minSequenceNumber() < 0 ? sequence : manifest.minSequenceNumber());
    return record;
  }

  /// Readers of increments pass over a `replace`, so it must have the same rows.
  private static Map<String, String> summary(Head head, List<Entry> changes) {
    Map<String, Long> counts = new TreeMap<>();
    for (String total : List.of("records", "data-files", "files-size")) {
      counts.put("total-" + total, head.total("total-" + total));
    }
    for (String none : List.of("delete-files", "position-deletes", "equality-deletes")) {
      counts.put("total-" + none, 0L);
    }
    for (Entry each : changes) {
      boolean isAdded = each.status == Entry.Status.ADDED;
      long sign = isAdded ? 1 : -1;
      counts.merge(
          isAdded ? "added-records" : "deleted-records", each.file.recordCount(), Long::sum);
      counts.merge(isAdded ? "added-data-files" : "deleted-data-files", 1L, Long::sum);
      counts.merge("total-records", sign * each.file.recordCount(), Long::sum);
      counts.merge("total-data-files", sign, Long::sum);
      counts.merge("total-files-size", sign * each.file.fileSizeInBytes(), Long::sum);
    }
    long added = counts.getOrDefault("added-records", 0L);
    long deleted = counts.getOrDefault("deleted-records", 0L);
    Map<String, String> summary = new TreeMap<>();
    counts.forEach((name, count) -> summary.put(name, Long.toString(count)));
    summary.put(
        "operation",
        added == deleted
            ? "replace"
            : deleted == 0 ? "append" : added == 0 ? "delete" : "overwrite");
    return summary;
  }
}
