package io.millrace.simulator;

import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.StoreKeys;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The objects at one address, in memory. Hosts reach them through [SimulatedHost#stores]. The
/// public methods are for tests: they take no simulated time, and are not counted as requests.
public final class SimulatedStore {
  /// How long a call takes at most.
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final StoreAddress address;
  private final Scheduler scheduler;
  private final Trace trace;
  private final SplittableRandom random;
  private final StoreFaults faults;
  private final TreeMap<String, byte[]> objects = new TreeMap<>();
  private final Map<Request, Long> counts = new EnumMap<>(Request.class);
  private long bytesRead;
  private long bytesWritten;
  private long latencyNanos = Duration.ofMillis(20).toNanos();
  private long bytesPerSecond = 100_000_000;
  private long uplinkBytesPerSecond;
  private int uploads;
  private Predicate<String> unlisted = _ -> false;

  /// The kinds of request.
  public enum Request {
    PUT,
    GET,
    LIST,
    DELETE
  }

  SimulatedStore(StoreAddress address, Seed seed, Scheduler scheduler, Trace trace) {
    this.address = address;
    this.scheduler = scheduler;
    this.trace = trace;
    this.random = seed.random("store " + address);
    this.faults = new StoreFaults(seed.random("faults of store " + address));
  }

  public StoreAddress address() {
    return address;
  }

  public StoreFaults faults() {
    return faults;
  }

  /// Sets the mean duration of a request without data, which is 20 ms by default. A request takes
  /// between half and one and a half times that.
  public void setLatency(Duration latency) {
    latencyNanos = latency.toNanos();
  }

  /// Sets the speed of each request, which is 100 MB/s by default.
  public void setBandwidth(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Makes all uploads share a link of this speed, as evenly as TCP does.
  public void setUplink(long bytesPerSecond) {
    uplinkBytesPerSecond = bytesPerSecond;
  }

  /// Makes listings leave keys out, as those of some stores do in a versioned bucket.
  public void setUnlisted(Predicate<String> keys) {
    unlisted = keys;
  }

  /// The number of requests of a kind so far, failed ones included.
  public long count(Request request) {
    return counts.getOrDefault(request, 0L);
  }

  /// The bytes that gets have read so far.
  public long bytesRead() {
    return bytesRead;
  }

  /// The bytes that puts have stored so far.
  public long bytesWritten() {
    return bytesWritten;
  }

  /// All keys, sorted.
  public List<String> keys() {
    return List.copyOf(objects.keySet());
  }

  /// The total size of the objects.
  public long storedBytes() {
    return objects.values().stream().mapToLong(bytes -> bytes.length).sum();
  }

  /// Returns a copy of an object, which must exist.
  public byte[] read(String key) {
    return existing(key).clone();
  }

  /// Creates or replaces an object.
  public void write(String key, byte[] content) {
    note("write", key, Trace.fingerprint(ByteBuffer.wrap(content)));
    objects.put(key, content.clone());
  }

  /// Deletes an object if it exists.
  public void remove(String key) {
    note("remove", key, 0);
    objects.remove(key);
  }

  /// Inverts a byte of an object, which must exist. A second call repairs it.
  public void flipByte(String key, int position) {
    note("flip", key, position);
    existing(key)[position] ^= (byte) 0xff;
  }

  /// Inverts a byte that the seed chooses, and returns its position.
  public int flipByte(String key) {
    int position = random.nextInt(existing(key).length);
    flipByte(key, position);
    return position;
  }

  private byte[] existing(String key) {
    byte[] bytes = objects.get(key);
    if (bytes == null) {
      throw new IllegalArgumentException("no object " + key + " in " + address);
    }
    return bytes;
  }

  void begin(Request request, String host) {
    counts.merge(request, 1L, Long::sum);
    note(request.name(), host, 0);
  }

  void put(String key, byte[] content) {
    bytesWritten += content.length;
    write(key, content);
  }

  /// Rejects a key that would work in S3 but not in a directory.
  void checkNoFolder(String key) {
    String below = objects.ceilingKey(key + "/");
    boolean clashes = below != null && below.startsWith(key + "/");
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
      clashes |= objects.containsKey(key.substring(0, slash));
    }
    if (clashes) {
      throw new IllegalArgumentException("with " + key + ", a key would also be a folder");
    }
  }

  /// Returns null if there is no such key.
  byte @Nullable [] get(String key, long position, int length, boolean isCorrupt) {
    note("get", key, position);
    byte[] object = objects.get(key);
    if (object == null) {
      return null;
    }
    int from = (int) Math.min(position, object.length);
    byte[] range = Arrays.copyOfRange(object, from, from + Math.min(length, object.length - from));
    if (isCorrupt && range.length > 0) {
      range[random.nextInt(range.length)] ^= (byte) 0xff;
    }
    bytesRead += range.length;
    return range;
  }

  /// A token is the direction of the listing, `+` or `-`, and the last key so far.
  Store.Page list(String prefix, String token, boolean isOdd) {
    boolean ascends = token.isEmpty() ? !isOdd || random.nextBoolean() : token.startsWith("+");
    String last = token.isEmpty() ? "" : token.substring(1);
    NavigableMap<String, byte[]> rest = objects.subMap(prefix, true, prefix + '\uffff', false);
    rest = ascends ? rest : rest.descendingMap();
    rest = last.isEmpty() ? rest : rest.tailMap(last, false);
    int size = isOdd ? random.nextInt(1 << random.nextInt(10)) : StoreKeys.MAX_KEYS;
    List<Store.Entry> entries = new ArrayList<>();
    String next = "";
    for (Map.Entry<String, byte[]> object : rest.entrySet()) {
      if (entries.size() == size) {
        next = (ascends ? "+" : "-") + last;
        break;
      }
      last = object.getKey();
      if (!unlisted.test(last)) {
        entries.add(new Store.Entry(last, object.getValue().length));
      }
    }
    if (isOdd) {
      Collections.shuffle(entries, random);
    }
    note("list", prefix, entries.size());
    return new Store.Page(entries, next);
  }

  /// The time that a message of this size takes in one direction.
  long transferNanos(long bytes) {
    return latencyNanos / 4
        + random.nextLong(latencyNanos / 2 + 1)
        + bytes * 1_000_000_000 / bytesPerSecond;
  }

  /// The number of bytes that an upload sends in a second; 0 if there is no shared link.
  long uplinkShare() {
    return uplinkBytesPerSecond / Math.max(1, uploads);
  }

  void countUploads(int change) {
    uploads += change;
  }

  SplittableRandom random() {
    return random;
  }

  private void note(String event, String subject, long value) {
    trace.add(scheduler.nanos(), "store " + event, subject, value);
  }
}
