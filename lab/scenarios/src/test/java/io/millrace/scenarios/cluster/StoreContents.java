package io.millrace.scenarios.cluster;

import io.millrace.host.Host;
import io.millrace.host.Store;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.simulator.SimulatedStore;
import io.millrace.tiering.backup.Manifest;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.bucket.Keys;
import io.millrace.tiering.extent.ExtentReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Reads a simulated store between the steps of a simulation, without time and without faults.
public final class StoreContents {
  private final SimulatedStore store;
  private final Buckets buckets;

  public StoreContents(Host host, SimulatedStore store) {
    this.store = store;
    this.buckets =
        new Buckets(
            host.withStores(_ -> new View(store)),
            Optional.of(store.address()),
            () -> Archive.NONE);
  }

  private record View(SimulatedStore store) implements Store {
    @Override
    public ByteBuffer get(String key, long position, int length) {
      return ByteBuffer.wrap(store.read(key)).slice(Math.toIntExact(position), length);
    }

    @Override
    public Page list(String prefix, String token) {
      return new Page(
          store.keys().stream()
              .filter(key -> key.startsWith(prefix))
              .map(key -> new Entry(key, store.read(key).length))
              .toList(),
          "");
    }

    @Override
    public void put(String key, ByteBuffer content) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void delete(List<String> keys) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  /// The keys that hold records.
  public Set<String> dataKeys() {
    return store.keys().stream()
        .filter(key -> key.startsWith("data/"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// The keys of all objects that a catalog names.
  public static Set<String> keysOf(Archive archive) {
    Set<String> keys = new TreeSet<>();
    archive
        .allExtents()
        .map(Extent::stored)
        .distinct()
        .forEach(
            object -> {
              for (long part = 0; part * object.partBytes() < object.bytes(); part++) {
                keys.add(Keys.part(object, part));
              }
            });
    return keys;
  }

  /// The manifests of an archive, from the oldest to the newest.
  public List<Manifest> manifests(Archive archive) {
    try {
      return Manifest.list(buckets.own(), archive.state().id());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError("the manifests cannot be listed", e);
    }
  }

  Archive catalogOf(Manifest manifest) {
    try {
      return manifest.read(buckets.own()).archive();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e.getMessage(), e);
    }
  }

  /// Visits the batches of a partition.
  void forEachBatch(PartitionArchive archive, Consumer<BatchCursor> visitor) {
    try {
      for (Extent extent : archive.extents()) {
        new ExtentReader(buckets)
            .readAll(
                extent,
                block -> {
                  for (BatchCursor batch = RecordBatches.over(block); batch.next(); ) {
                    visitor.accept(batch);
                  }
                });
      }
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e.getMessage(), e);
    }
  }
}
