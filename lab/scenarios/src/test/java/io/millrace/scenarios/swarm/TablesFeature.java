package io.millrace.scenarios.swarm;

import io.millrace.client.Client;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.TableRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.scenarios.oracle.Rewind;
import io.millrace.scenarios.oracle.TableAudit;
import io.millrace.scenarios.oracle.TableHistory;
import io.millrace.scenarios.oracle.TopicAudit;
import io.millrace.scenarios.tables.Libraries;
import io.millrace.scenarios.tables.StoredTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The tables of topics, which [TableAudit] judges.
final class TablesFeature implements Feature {
  static {
    Libraries.prepare();
  }

  private final World world;
  private final Dice dice;

  private final Map<Uuid, TableAudit> audits = new TreeMap<>();

  private final TableHistory history;

  /// The notes of the run up to its last rewind.
  private List<String> beforeRewind = List.of();

  TablesFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
    this.history = new TableHistory(world.ledger());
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
    world.note("drop table " + table.name() + " " + table.topicId());
    history.onDrop(table.topicId());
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
    Map<Uuid, List<TableAudit.Row>> rows = new TreeMap<>();
    for (DescribedTable described : tables) {
      TopicAudit contents =
          described.state().equals("detached")
              ? null
              : TopicReader.read(world, world.site(), described.topic());
      if (contents != null && contents.hasNewLoss()) {
        // A node may have found damage since the operator last collected its reports.
        world.attend();
      }
      // Reading has waited for open transactions.
      var _ = contents == null ? tables : awaitCaughtUp();
      TableRecord table = world.image().tables().byId().get(described.tableId());
      if (table != null && !table.isDropped()) {
        StoredTable stored = StoredTable.read(world.simulation(), StoreFeature.ADDRESS, table);
        TableAudit audit =
            audits.computeIfAbsent(
                table.id(), _ -> new TableAudit(world.ledger(), table.topicId()));
        List<TableAudit.Row> own = stored.rows().stream().map(TablesFeature::rowOf).toList();
        audit.checkRows(own);
        rows.put(table.topicId(), own);
        Checks.require(
            table.rows() == stored.rows().size(),
            () ->
                "table %s counts %d rows, but has %d"
                    .formatted(table.topic(), table.rows(), stored.rows().size()));
        if (contents != null && described.state().equals("active")) {
          audit.checkComplete(contents, table.missedOffsets());
        } else if (contents != null) {
          audit.checkCommitted(contents);
        }
        world.count("table audit");
      }
    }
    history.check(rows);
  }

  private List<DescribedTable> awaitCaughtUp() {
    List<List<DescribedTable>> answers = new ArrayList<>(List.of(List.of()));
    try {
      world.await(
          "the tables have caught up",
          () -> {
            answers.set(0, world.ask("table status", TablesFeature::describe));
            return answers.getFirst().stream().allMatch(this::isSettled)
                && world.topics("").stream()
                    .allMatch(topic -> followsSetting(topic, answers.getFirst()));
          });
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + ": " + answers.getFirst(), e);
    }
    return answers.getFirst();
  }

  /// The state of a table is the product's own word, so the topic's setting has to confirm it.
  private boolean followsSetting(String name, List<DescribedTable> tables) {
    Uuid id = world.image().topic(name).orElseThrow().id();
    boolean isActive =
        tables.stream()
            .anyMatch(each -> each.topicId().equals(id) && each.state().equals("active"));
    return world.site().configs(world.image(), name).stream()
        .anyMatch(config -> config.get(TopicKeys.TABLE_ENABLE) == isActive);
  }

  private boolean isSettled(DescribedTable table) {
    // The later history may have dropped a table that old disks, or the backup, still refer to.
    if (table.problem().contains("table drop") && mayHaveLostFiles(table)) {
      world.run("drop a lost table", client -> drop(client, table));
    }
    return table.lagOffsets() == 0
        && table.problem().isEmpty()
        && List.of("active", "paused", "detached").contains(table.state())
        && !world.image().tables().ofTopic(table.topicId()).map(TableRecord::isDue).orElse(true);
  }

  @Override
  public void onRewind(Rewind rewind) {
    beforeRewind = List.copyOf(world.diary());
    history.onRewind(rewind);
  }

  private boolean mayHaveLostFiles(DescribedTable table) {
    Set<String> names = world.ledger().topic(table.topicId()).names();
    return beforeRewind.stream()
        .anyMatch(
            line ->
                line.endsWith(" " + table.topicId())
                    || names.stream().anyMatch(name -> line.endsWith(" purge " + name)));
  }

  private static TableAudit.Row rowOf(StoredTable.Row row) {
    Map<?, ?> header =
        (Map<?, ?>) ((List<?>) Objects.requireNonNull(row.kafka().get("headers"))).getFirst();
    return new TableAudit.Row(
        Integer.parseInt((String) header.get("value")),
        row.number("partition"),
        row.number("offset"),
        row.number("timestamp"),
        row.text("key"),
        row.text("value"));
  }
}
