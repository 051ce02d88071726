package io.millrace.scenarios.tables;

import io.millrace.host.Host;
import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.iceberg.metadata.Head;
import io.millrace.iceberg.metadata.Manifests;
import io.millrace.iceberg.parquet.RowReader;
import io.millrace.metadata.record.TableRecord;
import io.millrace.simulator.Simulation;
import io.millrace.tables.column.Column;
import io.millrace.tables.state.Warehouse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ManifestFile;
import org.jspecify.annotations.Nullable;

/// The current snapshot of a table in a simulated store, read between the steps of the simulation.
/// Independent readers judge the formats in `lab/interop`.
///
/// @param metadataBytes of its metadata file, and of the lists and manifests of all snapshots
/// @param rows by partition, leader epoch and offset
public record StoredTable(
    long metadataBytes, List<ManifestFile> manifests, List<DataFile> files, List<Row> rows) {
  /// A row's values by name. Bytes are taken for text, and nulls are left out.
  public record Row(Map<?, ?> kafka, Map<?, ?> fields) {
    public long number(String name) {
      return ((Number) Objects.requireNonNull(kafka.get(name))).longValue();
    }

    public @Nullable String text(String name) {
      return (String) kafka.get(name);
    }

    /// As `partition@offset`.
    public String place() {
      return number("partition") + "@" + number("offset");
    }
  }

  public static StoredTable read(Simulation simulation, StoreAddress address, TableRecord table) {
    Host host = simulation.host("reader").withStores(each -> new Direct(simulation, each));
    try (Warehouse warehouse = new Warehouse(host, Optional.of(address))) {
      Head head = Head.read(warehouse, table.metadata());
      List<ManifestFile> manifests = Manifests.current(warehouse, head);
      List<DataFile> files = new ArrayList<>();
      for (ManifestFile manifest : manifests) {
        Manifests.read(warehouse, head, manifest).forEach(each -> files.add(each.file()));
      }
      List<Row> rows = new ArrayList<>();
      for (DataFile file : files) {
        for (var reader = new RowReader(warehouse.get(file.location()), head.columns());
            reader.hasNext(); ) {
          Map<?, ?> fields = (Map<?, ?>) plain(head.columns(), reader.next());
          rows.add(new Row((Map<?, ?>) Objects.requireNonNull(fields.remove("kafka")), fields));
        }
      }
      rows.sort(
          Comparator.<Row>comparingLong(each -> each.number("partition"))
              .thenComparingLong(each -> each.number("leader_epoch"))
              .thenComparingLong(each -> each.number("offset")));
      return new StoredTable(metadataBytes(warehouse, table, head), manifests, files, rows);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static long metadataBytes(Warehouse warehouse, TableRecord table, Head head)
      throws IOException, InterruptedException {
    Map<String, Long> sizes = new TreeMap<>();
    for (String list : head.manifestLists()) {
      sizes.put(list, (long) warehouse.get(list).length);
      Manifests.readList(warehouse, list).forEach(each -> sizes.put(each.path(), each.length()));
    }
    return sizes.values().stream().reduce((long) warehouse.get(table.metadata()).length, Long::sum);
  }

  private static Object plain(Column column, Object value) {
    Map<Object, @Nullable Object> named = new LinkedHashMap<>();
    switch (value) {
      case byte[] bytes -> {
        return new String(bytes, StandardCharsets.UTF_8);
      }
      case List<?> items -> {
        return items.stream()
            .map(each -> each == null ? null : plain(column.children().getFirst(), each))
            .toList();
      }
      case Map<?, ?> entries ->
          entries.forEach(
              (key, each) ->
                  named.put(
                      plain(column.children().getFirst(), key),
                      each == null ? null : plain(column.children().getLast(), each)));
      case Object[] fields -> {
        for (int i = 0; i < fields.length; i++) {
          if (fields[i] != null) {
            named.put(column.children().get(i).name(), plain(column.children().get(i), fields[i]));
          }
        }
      }
      default -> {
        return value;
      }
    }
    return named;
  }

  /// A store without time and faults.
  private record Direct(Simulation simulation, StoreAddress address) implements Store {
    @Override
    public ByteBuffer get(String key, long position, int length) throws IOException {
      if (!simulation.store(address).keys().contains(key)) {
        throw new NoSuchFileException(key);
      }
      return ByteBuffer.wrap(simulation.store(address).read(key));
    }

    @Override
    public void put(String key, ByteBuffer content) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Page list(String prefix, String token) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void delete(List<String> keys) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
