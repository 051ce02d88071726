package io.millrace.tiering.extent;

import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.bucket.Damage;
import io.millrace.tiering.bucket.Keys;
import io.millrace.tiering.bucket.ObjectWriter;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Downloads parts of extents, and verifies them. Its methods wait for the store.
public final class ExtentReader {
  /// The number of blocks that one request is best used for.
  public static final int BLOCKS_PER_REQUEST = 4;

  private static final int MAX_FAULTS = 1_000;

  private final Buckets buckets;

  /// The extents whose downloads were damaged or missing. Positions are relative to the extent.
  private final Map<Place, Fault> faults = new ConcurrentHashMap<>();

  private volatile @Nullable Refusal refusal;

  /// Identifies an extent, also after it was cut or skipped.
  private record Place(StoredObject object, long position) {
    static Place of(Extent extent) {
      return new Place(extent.stored(), extent.position());
    }
  }

  private record Fault(long position, String message) {}

  /// A download that the store has refused or missed.
  public record Refusal(Extent extent, String message) {}

  /// Receives the batches of a block.
  public interface Visitor {
    void visit(ByteBuffer batches) throws IOException, InterruptedException;
  }

  public ExtentReader(Buckets buckets) {
    this.buckets = buckets;
  }

  public Buckets buckets() {
    return buckets;
  }

  /// Why an extent could not be read, until the same part of it has been read.
  public Optional<String> faultOf(Extent extent) {
    return Optional.ofNullable(faults.get(Place.of(extent))).map(Fault::message);
  }

  public boolean hasFaults() {
    return !faults.isEmpty();
  }

  /// The last download, if the store has refused or missed it.
  public Optional<Refusal> refusal() {
    return Optional.ofNullable(refusal);
  }

  /// Reads the part of an extent that could not be read. Returns whether there is one.
  public boolean readFaultAgain(Extent extent) throws IOException, InterruptedException {
    Fault fault = faults.get(Place.of(extent));
    if (fault == null) {
      return false;
    }
    List<ExtentIndex.Block> rest =
        index(extent).blocks().stream()
            .filter(each -> each.position() >= fault.position)
            .limit(2 * BLOCKS_PER_REQUEST)
            .toList();
    if (!rest.isEmpty()) {
      blocks(extent, rest);
    }
    return true;
  }

  /// Runs the download of a range of an extent, and notes whether the store has it intact.
  private <T> T checked(Extent extent, long from, long to, Damage.Download<T> download)
      throws IOException, InterruptedException {
    try {
      T result = Damage.retried(download);
      refusal = null;
      faults.computeIfPresent(
          Place.of(extent),
          (_, fault) -> fault.position >= from && fault.position < to ? null : fault);
      return result;
    } catch (StoreFailure e) {
      refusal = new Refusal(extent, String.valueOf(e.getMessage()));
      throw e;
    } catch (IOException e) {
      refusal = null;
      if (faults.size() >= MAX_FAULTS) {
        faults.clear();
      }
      faults.put(Place.of(extent), new Fault(from, String.valueOf(e.getMessage())));
      throw e;
    }
  }

  public ExtentIndex index(Extent extent) throws IOException, InterruptedException {
    return ExtentIndex.decode(encodedIndex(extent));
  }

  private ByteBuffer encodedIndex(Extent extent) throws IOException, InterruptedException {
    long position = extent.position() + extent.bytes();
    return checked(
        extent,
        extent.bytes(),
        Long.MAX_VALUE,
        () ->
            verified(
                buckets.read(extent.stored(), position, extent.indexBytes()),
                extent.indexCrc(),
                extent,
                position));
  }

  /// Downloads consecutive blocks. They share one buffer.
  public List<ByteBuffer> blocks(Extent extent, List<ExtentIndex.Block> blocks)
      throws IOException, InterruptedException {
    return checked(
        extent,
        blocks.getFirst().position(),
        blocks.getLast().position() + 1L,
        () -> download(extent, blocks));
  }

  private List<ByteBuffer> download(Extent extent, List<ExtentIndex.Block> blocks)
      throws IOException, InterruptedException {
    int first = blocks.getFirst().position();
    int length = blocks.getLast().position() + blocks.getLast().bytes() - first;
    ByteBuffer all = buckets.read(extent.stored(), extent.position() + first, length);
    List<ByteBuffer> verified = new ArrayList<>();
    for (ExtentIndex.Block each : blocks) {
      verified.add(
          verified(
              all.slice(each.position() - first, each.bytes()),
              each.crc(),
              extent,
              extent.position() + each.position()));
    }
    return verified;
  }

  /// Visits all blocks of an extent.
  public void readAll(Extent extent, Visitor visitor) throws IOException, InterruptedException {
    readBlocks(extent, index(extent).blocks(), visitor);
  }

  /// Appends an extent to an object as it is stored: its blocks, and then its index.
  public void copy(Extent extent, ObjectWriter target) throws IOException, InterruptedException {
    ByteBuffer index = encodedIndex(extent);
    readBlocks(extent, ExtentIndex.decode(index.slice()).blocks(), target::write);
    target.write(index);
  }

  private void readBlocks(Extent extent, List<ExtentIndex.Block> all, Visitor visitor)
      throws IOException, InterruptedException {
    for (int i = 0; i < all.size(); i += BLOCKS_PER_REQUEST) {
      for (ByteBuffer block :
          blocks(extent, all.subList(i, Math.min(all.size(), i + BLOCKS_PER_REQUEST)))) {
        visitor.visit(block);
      }
    }
  }

  private ByteBuffer verified(ByteBuffer bytes, int crc, Extent extent, long position)
      throws IOException {
    verify(bytes, crc, extent, position);
    return bytes;
  }

  private void verify(ByteBuffer bytes, int crc, Extent extent, long position) throws IOException {
    if (ExtentIndex.checksum(bytes) != crc) {
      StoredObject object = extent.stored();
      throw new Damage(
          "%s in %s is damaged: its checksum is wrong"
              .formatted(
                  Keys.part(object, position / object.partBytes()),
                  buckets.of(object.archive()).address()),
          null);
    }
  }
}
