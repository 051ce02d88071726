package io.millrace.tiering.extent;

import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.bucket.Damage;
import io.millrace.tiering.bucket.Keys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Downloads parts of extents, and verifies them. Its methods wait for the store.
public record ExtentReader(Buckets buckets) {
  /// The number of blocks that one request is best used for.
  public static final int BLOCKS_PER_REQUEST = 4;

  /// Receives the batches of a block.
  public interface Visitor {
    void visit(ByteBuffer batches) throws IOException, InterruptedException;
  }

  public ExtentIndex index(Extent extent) throws IOException, InterruptedException {
    long position = extent.position() + extent.bytes();
    return ExtentIndex.decode(
        Damage.retried(
            () ->
                verified(
                    buckets.read(extent.stored(), position, extent.indexBytes()),
                    extent.indexCrc(),
                    extent,
                    position)));
  }

  /// Downloads consecutive blocks. They share one buffer.
  public List<ByteBuffer> blocks(Extent extent, List<ExtentIndex.Block> blocks)
      throws IOException, InterruptedException {
    return Damage.retried(() -> download(extent, blocks));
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
    List<ExtentIndex.Block> all = index(extent).blocks();
    for (int i = 0; i < all.size(); i += BLOCKS_PER_REQUEST) {
      for (ByteBuffer block :
          blocks(extent, all.subList(i, Math.min(all.size(), i + BLOCKS_PER_REQUEST)))) {
        visitor.visit(block);
      }
    }
  }

  private ByteBuffer verified(ByteBuffer bytes, int crc, Extent extent, long position)
      throws IOException {
    if (ExtentIndex.checksum(bytes) != crc) {
      StoredObject object = extent.stored();
      throw new Damage(
          "%s in %s is damaged: its checksum is wrong"
              .formatted(
                  Keys.part(object, position / object.partBytes()),
                  buckets.of(object.archive()).address()),
          null);
    }
    return bytes;
  }
}
