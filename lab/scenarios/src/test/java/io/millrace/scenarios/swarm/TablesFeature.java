package io.millrace.scenarios.swarm;

import io.millrace.client.Client;
import io.millrace.client.record.StoredRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.scenarios.tables.Libraries;
import io.millrace.scenarios.tables.StoredTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The tables of topics. Each has every committed record once, at its partition and offset, and no
/// aborted one. It keeps its rows whatever happens to the topic.
final class TablesFeature implements Feature {
  static {
    Libraries.prepare();
  }

  /// Lower seeds keep their runs, because some of them are tests of mended faults.
  static final long FIRST_SEED = 950_000;

  private final World world;
  private final Dice dice;

  /// The records that each table had at the last audit.
  private final Map<Uuid, Set<Entry>> audited = new TreeMap<>();

  private boolean mayHaveLostFiles;

  TablesFeature(World world) {
    this.world = world;
    this.dice = world.dice();
  }

  @Override
  public void configure(Map<String, String> broker) {
    broker.put("table.sweep.interval.ms", dice.any("3000", "6000", "3600000"));
    broker.put("table.buffer.bytes", dice.any("65536", "16777216"));
  }

  @Override
  public void configureTopic(String topic, Map<String, String> settings) {
    settings.put("table.enable", dice.any("true", "true", "false"));
    settings.put("table.commit.interval.ms", dice.any("700", "2000"));
    settings.put("table.snapshot.max", dice.any("1", "3"));
  }

  @Override
  public List<Deed> deeds() {
    return List.of(
        TopicsFeature.toggle(world, dice, "table.enable"),
        new Deed.Command("drop a table", this::dropAny));
  }

  private static List<DescribedTable> describe(Client client) {
    return World.call(client, operations -> operations.tables().describe(""));
  }

  private void dropAny(Client client) {
    dice.tryPick(describe(client)).ifPresent(table -> drop(client, table));
  }

  private void drop(Client client, DescribedTable table) {
    world.note("drop table " + table.name());
    var _ =
        World.call(
            client,
            operations -> {
              operations.tables().drop(table);
              return true;
            });
  }

  @Override
  public void audit() {
    List<DescribedTable> tables = awaitCaughtUp();
    for (DescribedTable described : tables) {
      TopicAudit.Contents contents =
          described.state().equals("active")
              ? TopicAudit.Contents.of(world, world.site(), described.topic())
              : null;
      // Reading has waited for open transactions.
      var _ = contents == null ? tables : awaitCaughtUp();
      TableRecord table = world.image().tables().byId().get(described.tableId());
      if (table != null && !table.isDropped()) {
        StoredTable stored = StoredTable.read(world.simulation(), StoreFeature.ADDRESS, table);
        Map<Entry, StoredTable.Row> rows = checkRows(table, stored);
        if (contents != null) {
          checkComplete(table, rows, contents);
        }
        world.count("table audit");
      }
    }
  }

  private List<DescribedTable> awaitCaughtUp() {
    List<List<DescribedTable>> answers = new ArrayList<>(List.of(List.of()));
    try {
      world.await(
          "the tables have caught up",
          () -> {
            answers.set(0, world.ask("table status", TablesFeature::describe));
            return answers.getFirst().stream().allMatch(this::isSettled);
          });
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + ": " + answers.getFirst(), e);
    }
    return answers.getFirst();
  }

  private boolean isSettled(DescribedTable table) {
    // The later history may have dropped a table that old disks, or the backup, still refer to.
    if (table.problem().contains("table drop") && mayHaveLostFiles) {
      world.run("drop a lost table", client -> drop(client, table));
    }
    return table.lagOffsets() == 0
        && table.problem().isEmpty()
        && List.of("active", "paused", "detached").contains(table.state())
        && !world.image().tables().ofTopic(table.topicId()).map(TableRecord::isDue).orElse(true);
  }

  @Override
  public void onRewind(Rewind rewind) {
    mayHaveLostFiles |=
        world.diary().stream()
            .anyMatch(line -> line.contains("drop table") || line.contains("purge"));
  }

  private Map<Entry, StoredTable.Row> checkRows(TableRecord table, StoredTable stored) {
    TopicLedger topic = world.ledger().topic(table.topicId());
    Map<Entry, StoredTable.Row> rows = new HashMap<>();
    for (StoredTable.Row row : stored.rows()) {
      Map<?, ?> header =
          (Map<?, ?>) ((List<?>) Objects.requireNonNull(row.kafka().get("headers"))).getFirst();
      Entry entry = world.ledger().entry(Integer.parseInt((String) header.get("value")));
      World.require(
          entry.key.equals(row.text("key")) && Objects.equals(entry.value(), row.text("value")),
          () -> "%s is not what was sent as %s".formatted(row, entry));
      boolean hasLosses = !topic.partition((int) row.number("partition")).reported.isEmpty();
      StoredTable.Row other = rows.put(entry, row);
      // A log that has lost a record takes its producer's retry for a new one.
      World.require(
          other == null || (hasLosses && !other.kafka().equals(row.kafka())),
          () -> "%s is in its table twice: %s and %s".formatted(entry, other, row));
      World.require(
          !entry.isAborted || hasLosses, () -> entry + " was aborted, but is in its table");
    }
    World.require(
        table.rows() == stored.rows().size(),
        () ->
            "table %s counts %d rows, but has %d"
                .formatted(table.topic(), table.rows(), stored.rows().size()));
    Set<Entry> before = audited.put(table.id(), new HashSet<>(rows.keySet()));
    World.require(
        before == null || rows.keySet().containsAll(before),
        () -> "table " + table.topic() + " has lost rows");
    return rows;
  }

  private void checkComplete(
      TableRecord table, Map<Entry, StoredTable.Row> rows, TopicAudit.Contents contents) {
    TopicLedger topic = world.ledger().topic(table.topicId());
    Set<Entry> present = new HashSet<>();
    for (StoredRecord<String, String> record : contents.records()) {
      Entry entry = world.ledger().entry(Entry.idOf(record));
      present.add(entry);
      StoredTable.Row row = rows.get(entry);
      // A replica or the backup may have a record that the leader had removed when it was read.
      World.require(
          row == null
              ? entry.isExcused || isReplaced(entry, rows.keySet())
              : row.place().equals(record.partition() + "@" + record.offset()),
          () -> "%s is in its topic, but its table has %s".formatted(entry, row));
    }
    rows.forEach(
        (entry, row) ->
            World.require(
                present.contains(entry)
                    || entry.isExcused
                    || entry.dueNanos != Entry.NEVER
                    || topic.mayCompact()
                    || table.lostOffsets() > 0
                    || row.number("offset") < contents.ends().get(entry.partition),
                () -> "%s is in its table, but beyond the end of its topic".formatted(entry)));
  }

  private static boolean isReplaced(Entry entry, Set<Entry> rows) {
    return rows.stream()
        .anyMatch(
            each ->
                each.key.equals(entry.key)
                    && each.partition == entry.partition
                    && each.offset > entry.offset);
  }
}
