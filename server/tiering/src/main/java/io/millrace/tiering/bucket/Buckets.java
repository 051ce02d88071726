package io.millrace.tiering.bucket;

import io.millrace.host.Host;
import io.millrace.host.StoreAddress;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.protocol.Uuid;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/// The store of an archive, and those of the archives that were restored into it.
public final class Buckets implements Closeable {
  private final Host host;
  private final Optional<StoreAddress> own;
  private final Supplier<Archive> catalog;
  private final Traffic traffic = new Traffic();
  private final ConcurrentSkipListMap<String, Bucket> byUrl = new ConcurrentSkipListMap<>();

  /// @param catalog names the stores of borrowed objects
  public Buckets(Host host, Optional<StoreAddress> own, Supplier<Archive> catalog) {
    this.host = host;
    this.own = own;
    this.catalog = catalog;
  }

  public Traffic traffic() {
    return traffic;
  }

  public Bucket own() throws StoreFailure {
    return at(
        own.orElseThrow(
            () ->
                new StoreFailure(
                    "this node has no remote.storage.url, but the cluster has records in a store",
                    null)));
  }

  /// The store that holds the objects of an archive.
  public Bucket of(Uuid archive) throws StoreFailure {
    for (ArchiveRecord.Source source : catalog.get().state().sources().reversed()) {
      if (source.id().equals(archive)) {
        return source.isOrigin() ? own() : at(StoreAddress.parse(source.url()));
      }
    }
    return own();
  }

  private Bucket at(StoreAddress address) {
    return byUrl.computeIfAbsent(address.toString(), _ -> new Bucket(host, address, traffic));
  }

  /// Reads a range of an object, from as many parts as it spans.
  public ByteBuffer read(StoredObject object, long position, int length)
      throws IOException, InterruptedException {
    Bucket bucket = of(object.archive());
    ByteBuffer whole = null;
    for (int done = 0; done < length; ) {
      int within = (int) ((position + done) % object.partBytes());
      int count = Math.min(length - done, object.partBytes() - within);
      String key = Keys.part(object, (position + done) / object.partBytes());
      ByteBuffer piece;
      try {
        piece = bucket.get(key, within, count);
      } catch (NoSuchFileException e) {
        throw new IOException("%s is missing in %s".formatted(key, bucket.address()), e);
      }
      if (count == length) {
        return piece;
      }
      whole = (whole == null ? ByteBuffer.allocate(length) : whole).put(piece);
      done += count;
    }
    return whole == null ? ByteBuffer.allocate(0) : whole.flip();
  }

  @Override
  public void close() throws IOException {
    for (Bucket bucket : byUrl.values()) {
      bucket.close();
    }
  }
}
