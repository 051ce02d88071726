package io.millrace.iceberg.metadata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.iceberg.parquet.Schemas;
import io.millrace.protocol.Uuid;
import io.millrace.tables.column.Column;
import io.millrace.tables.column.KafkaColumns;
import io.millrace.tables.state.Warehouse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.PartitionSpecParser;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.TableMetadataParser;

/// The content of a table's metadata file, while its next version is built. Iceberg's own builder
/// reads the JVM's clock, so the changes are made on JSON, which its parser then checks and prints.
public final class Head {
  public static final String ENDING = "metadata.json";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String COLUMNS = "millrace.columns";
  private static final Schema FIRST_SCHEMA = Schemas.iceberg(0, KafkaColumns.ROW);

  /// For files with the rows of one day.
  public static final PartitionSpec BY_DAY =
      PartitionSpec.builderFor(FIRST_SCHEMA).day("kafka.timestamp", KafkaColumns.DAY).build();

  /// For files with the rows of any days, which keep scattered times from making many files.
  public static final PartitionSpec MIXED =
      PartitionSpec.builderFor(FIRST_SCHEMA).withSpecId(1).build();

  private final ObjectNode json;
  private Column columns;

  private Head(ObjectNode json, Column columns) {
    this.json = json;
    this.columns = columns;
  }

  /// A table without snapshots.
  public static Head create(Uuid tableId, String location, Column columns) throws IOException {
    ObjectNode json =
        JSON.createObjectNode()
            .put("format-version", 2)
            .put(
                "table-uuid",
                new UUID(tableId.mostSignificantBits(), tableId.leastSignificantBits()).toString())
            .put("location", location)
            .put("last-sequence-number", 0)
            .put("current-schema-id", -1)
            .put("default-spec-id", BY_DAY.specId())
            .put("last-partition-id", BY_DAY.fields().getFirst().fieldId())
            .put("default-sort-order-id", 0);
    json.putArray("partition-specs")
        .add(JSON.readTree(PartitionSpecParser.toJson(BY_DAY)))
        .add(JSON.readTree(PartitionSpecParser.toJson(MIXED)));
    json.putArray("sort-orders").addObject().put("order-id", 0).putArray("fields");
    // Without the second, an engine's maintenance would delete files that are not committed yet.
    json.putObject("properties")
        .put("write.parquet.compression-codec", "zstd")
        .put("gc.enabled", "false");
    Head head = new Head(json, columns);
    head.setColumns(columns);
    return head;
  }

  public static Head read(Warehouse warehouse, String file)
      throws IOException, InterruptedException {
    if (!(JSON.readTree(warehouse.get(file)) instanceof ObjectNode json)) {
      throw new IOException(file + " is damaged");
    }
    return new Head(
        json, Column.fromJson(JSON.readTree(json.path("properties").path(COLUMNS).asText())));
  }

  public Column columns() {
    return columns;
  }

  public void setColumns(Column next) throws IOException {
    int schemaId = json.path("current-schema-id").asInt() + 1;
    if (schemaId == 0 || !Schemas.iceberg(0, next).sameSchema(Schemas.iceberg(0, columns))) {
      json.withArrayProperty("schemas")
          .add(JSON.readTree(SchemaParser.toJson(Schemas.iceberg(schemaId, next))));
      json.put("current-schema-id", schemaId).put("last-column-id", next.lastId());
    }
    json.withObjectProperty("properties").put(COLUMNS, next.toJson().toString());
    columns = next;
  }

  /// The specs by id, for the present columns.
  Map<Integer, PartitionSpec> specs() {
    Schema schema = Schemas.iceberg(json.path("current-schema-id").asInt(), columns);
    return Map.of(
        BY_DAY.specId(), BY_DAY.toUnbound().bind(schema),
        MIXED.specId(), MIXED.toUnbound().bind(schema));
  }

  public long sequence() {
    return json.path("last-sequence-number").asLong();
  }

  /// The id of the snapshot with a sequence number. Manifests need that of each file, which
  /// Iceberg's reader does not show. Ids stay exact as JavaScript numbers.
  long snapshotId(long sequence) {
    return (UUID.fromString(json.path("table-uuid").asText()).getMostSignificantBits() >>> 12)
        + sequence;
  }

  private ArrayNode snapshots() {
    return json.withArrayProperty("snapshots");
  }

  /// The manifest lists of all snapshots, the current one last.
  public List<String> manifestLists() {
    return snapshots().valueStream().map(each -> each.path("manifest-list").asText()).toList();
  }

  /// A number in the summary of the current snapshot.
  public long total(String name) {
    return snapshots().path(snapshots().size() - 1).path("summary").path(name).asLong();
  }

  /// Adds the snapshot with the next sequence number.
  void addSnapshot(String manifestList, Map<String, String> summary, long nowMs) {
    long sequence = sequence() + 1;
    long id = snapshotId(sequence);
    long timeMs = touch(nowMs);
    ObjectNode snapshot = snapshots().addObject();
    snapshot.put("sequence-number", sequence).put("snapshot-id", id).put("timestamp-ms", timeMs);
    if (sequence > 1) {
      snapshot.put("parent-snapshot-id", snapshotId(sequence - 1));
    }
    snapshot.put("manifest-list", manifestList).set("schema-id", json.get("current-schema-id"));
    summary.forEach(snapshot.putObject("summary")::put);
    json.put("last-sequence-number", sequence).put("current-snapshot-id", id);
    json.putObject("refs").putObject("main").put("snapshot-id", id).put("type", "branch");
    json.withArrayProperty("snapshot-log")
        .addObject()
        .put("timestamp-ms", timeMs)
        .put("snapshot-id", id);
  }

  /// Iceberg refuses times that go back, and the clocks of brokers differ.
  private long touch(long nowMs) {
    long timeMs = Math.max(nowMs, json.path("last-updated-ms").asLong() + 1);
    json.put("last-updated-ms", timeMs);
    return timeMs;
  }

  /// Drops the oldest snapshots, but not the current one. Returns whether there were any.
  public boolean expire(int maxCount, long beforeMs) {
    int before = snapshots().size();
    while (snapshots().size() > 1
        && (snapshots().size() > maxCount
            || snapshots().get(0).path("timestamp-ms").asLong() < beforeMs)) {
      snapshots().remove(0);
      json.withArrayProperty("snapshot-log").remove(0);
    }
    return snapshots().size() < before;
  }

  /// Stores this version, and returns its address.
  public String write(Folder folder, long nowMs) throws IOException, InterruptedException {
    touch(nowMs);
    Set<Integer> used = new HashSet<>(Set.of(json.path("current-schema-id").asInt()));
    snapshots().forEach(each -> used.add(each.path("schema-id").asInt()));
    json.withArrayProperty("schemas")
        .removeIf(each -> !used.contains(each.path("schema-id").asInt()));
    String text = TableMetadataParser.toJson(TableMetadataParser.fromJson((JsonNode) json));
    return folder.add("metadata", ENDING, text.getBytes(StandardCharsets.UTF_8));
  }
}
