package io.millrace.tiering.bucket;

import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Writes an object of any size as parts of a fixed size, each with its own key. So memory stays
/// bounded, a failure repeats one part, and no unfinished multipart upload is left to be billed.
///
/// Used by one task. The writers of a [Parts] upload at the same time.
public final class ObjectWriter {
  private static final int FIRST_BUFFER_BYTES = 64 << 10;

  private final Parts parts;
  private final StoredObject object;
  private ByteBuffer part = ByteBuffer.allocate(0);
  private long written;

  /// @param object has all but its size
  public ObjectWriter(Parts parts, StoredObject object) {
    this.parts = parts;
    this.object = object;
  }

  /// The number of bytes so far.
  public long position() {
    return written;
  }

  /// Appends the remaining bytes, without moving their position.
  public void write(ByteBuffer bytes) throws IOException, InterruptedException {
    for (int at = bytes.position(); at < bytes.limit(); ) {
      if (!part.hasRemaining()) {
        grow();
      }
      int count = Math.min(bytes.limit() - at, part.remaining());
      part.put(part.position(), bytes, at, count).position(part.position() + count);
      at += count;
      written += count;
      if (part.position() == object.partBytes()) {
        send();
      }
    }
  }

  /// Most objects are small, and an object with a second part is likely to fill it.
  private void grow() {
    int size = Math.max(FIRST_BUFFER_BYTES, 8 * part.capacity());
    boolean isWhole = written >= object.partBytes() || size >= object.partBytes();
    part =
        (isWhole ? parts.buffer(object.partBytes()) : ByteBuffer.allocate(size)).put(part.flip());
  }

  private void send() throws IOException, InterruptedException {
    parts.upload(Keys.part(object, (written - 1) / object.partBytes()), part.flip());
    part = ByteBuffer.allocate(0);
  }

  /// Starts the upload of the last part. The object is stored when [Parts#await] returns.
  public StoredObject finish() throws IOException, InterruptedException {
    if (part.position() > 0) {
      send();
    }
    return object.toBuilder().bytes(written).build();
  }
}
