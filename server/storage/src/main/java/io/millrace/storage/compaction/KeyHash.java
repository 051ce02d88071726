package io.millrace.storage.compaction;

import io.millrace.host.Entropy;
import java.nio.ByteBuffer;

/// SipHash-2-4 with 128 bits. The hash has a secret key, so that no client can construct two
/// colliding record keys. Compaction would treat them as one key and drop a record. Used by one
/// task.
final class KeyHash {
  private final long key0;
  private final long key1;

  private long v0;
  private long v1;
  private long v2;
  private long v3;

  private long first;
  private long second;

  KeyHash(long key0, long key1) {
    this.key0 = key0;
    this.key1 = key1;
  }

  static KeyHash random(Entropy entropy) {
    return new KeyHash(entropy.nextLong(), entropy.nextLong());
  }

  /// Hashes `size` bytes of a big-endian buffer. [#first] and [#second] are the result.
  void update(ByteBuffer bytes, int position, int size) {
    v0 = key0 ^ 0x736f6d6570736575L;
    v1 = key1 ^ 0x646f72616e646f6dL ^ 0xee;
    v2 = key0 ^ 0x6c7967656e657261L;
    v3 = key1 ^ 0x7465646279746573L;
    int words = size >> 3;
    for (int i = 0; i < words; i++) {
      mix(Long.reverseBytes(bytes.getLong(position + 8 * i)));
    }
    long last = (long) size << 56;
    for (int i = words << 3, shift = 0; i < size; i++, shift += 8) {
      last |= (bytes.get(position + i) & 0xffL) << shift;
    }
    mix(last);
    v2 ^= 0xee;
    rounds(4);
    first = v0 ^ v1 ^ v2 ^ v3;
    v1 ^= 0xdd;
    rounds(4);
    second = v0 ^ v1 ^ v2 ^ v3;
  }

  long first() {
    return first;
  }

  long second() {
    return second;
  }

  private void mix(long word) {
    v3 ^= word;
    rounds(2);
    v0 ^= word;
  }

  private void rounds(int count) {
    long a = v0;
    long b = v1;
    long c = v2;
    long d = v3;
    for (int i = 0; i < count; i++) {
      a += b;
      b = Long.rotateLeft(b, 13) ^ a;
      a = Long.rotateLeft(a, 32);
      c += d;
      d = Long.rotateLeft(d, 16) ^ c;
      a += d;
      d = Long.rotateLeft(d, 21) ^ a;
      c += b;
      b = Long.rotateLeft(b, 17) ^ c;
      c = Long.rotateLeft(c, 32);
    }
    v0 = a;
    v1 = b;
    v2 = c;
    v3 = d;
  }
}
