package io.millrace.scenarios.tables;

import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.formats.ClusterRegistry;
import io.millrace.host.StoreAddress;
import io.millrace.metadata.record.TableRecord;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import io.millrace.schema.model.SchemaType;
import io.millrace.simulator.SimulatedStore;
import io.millrace.simulator.Simulation;
import io.millrace.tables.state.TableNames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A cluster with a store, and what the users of its tables do.
final class TableSite {
  static {
    Libraries.prepare();
  }

  final MirrorSite site;
  final SimulatedStore store;
  private final Simulation simulation;

  /// @param name four characters, also for its bucket
  TableSite(Simulation simulation, String name, int nodes, String... settings) {
    this.simulation = simulation;
    StoreAddress address = StoreAddress.parse("s3://" + name + "/logs");
    store = simulation.store(address);
    site =
        new MirrorSite(
            simulation,
            name,
            nodes,
            join(
                settings,
                "remote.storage.url",
                address.toString(),
                "table.sweep.interval.ms",
                "20000"));
  }

  private static String[] join(String[] last, String... first) {
    return Stream.concat(Stream.of(first), Stream.of(last)).toArray(String[]::new);
  }

  void create(String topic, int partitions, String... settings) {
    site.create(
        topic,
        partitions,
        join(settings, "table.enable", "true", "table.commit.interval.ms", "500"));
  }

  static ClusterOperations operations(Client client) {
    return new ClusterOperations(Machinery.of(client));
  }

  List<DescribedTable> describe() {
    return site.ask(client -> operations(client).tables().describe(""));
  }

  DescribedTable status(String table) {
    return describe().stream().filter(each -> each.name().equals(table)).findFirst().orElseThrow();
  }

  void await(String table, Predicate<DescribedTable> condition) {
    try {
      site.await(
          table,
          () ->
              describe().stream()
                  .anyMatch(each -> each.name().equals(table) && condition.test(each)));
    } catch (AssertionError e) {
      throw new AssertionError(describe().toString(), e);
    }
  }

  void awaitRows(String table, long rows) {
    await(
        table,
        each ->
            each.rows() == rows
                && each.lagOffsets() == 0
                && List.of("active", "detached").contains(each.state()));
  }

  TableRecord record(String table) {
    return Objects.requireNonNull(TableNames.of(site.cluster.image()).get(table));
  }

  StoredTable read(String table) {
    return StoredTable.read(simulation, store.address(), record(table));
  }

  /// The rows as `partition@offset=value`.
  List<String> rows(String table) {
    return read(table).rows().stream()
        .map(each -> each.place() + "=" + each.text("value"))
        .toList();
  }

  /// The committed records in the same form.
  List<String> records(String topic) {
    return site.records(topic).stream()
        .map(each -> each.partition() + "@" + each.offset() + "=" + each.value())
        .toList();
  }

  /// The keys in the store that belong to tables.
  List<String> files() {
    return store.keys().stream().filter(key -> key.startsWith("tables/")).toList();
  }

  void pass(int seconds) {
    simulation.runFor(Duration.ofSeconds(seconds));
  }

  Instant now() {
    return Instant.ofEpochMilli(simulation.host("clock").clock().wallMs());
  }

  /// Writes a record with each time.
  void write(String topic, List<Instant> times) {
    site.run(
        client -> {
          var sent =
              times.stream()
                  .map(time -> client.topic(topic).sendAsync(NewRecord.of("k", "v").withTime(time)))
                  .toList();
          client.flush();
          sent.forEach(each -> each.join());
        });
  }

  /// Registers a schema, and returns a record of it. Quotes are single.
  byte[] encode(SchemaType type, String schema, String json) {
    return site.ask(
        client -> {
          Registry registry = ClusterRegistry.of(client);
          String subject = "s" + schema.hashCode();
          int id =
              registry.register(
                  subject, Registry.request(type, schema.replace('\'', '"'), List.of()));
          return new Schemas(registry)
              .encode(
                  subject,
                  SchemaId.of(id),
                  "",
                  json.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
              .joined();
        });
  }

  void send(String topic, int partition, byte[] value) {
    site.run(
        client -> {
          var _ =
              client
                  .topic(topic, Format.text(), Format.bytes())
                  .send(NewRecord.of("k", value).withPartition(partition));
        });
  }

  /// @param untilMs -1 for the newest state
  void restoreFrom(TableSite other, long untilMs) {
    var _ = restoreWithNotes(other, untilMs);
  }

  List<String> restoreWithNotes(TableSite other, long untilMs) {
    var request =
        RestoreClusterRequest.builder()
            .url(other.store.address().toString())
            .untilMs(untilMs)
            .build();
    return site.ask(client -> operations(client).backup().restore(request)).notes();
  }
}
