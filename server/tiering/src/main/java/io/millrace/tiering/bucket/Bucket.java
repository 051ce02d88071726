package io.millrace.tiering.bucket;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// A store whose requests are counted and tried a few times. Throws a [StoreFailure] after the last
/// attempt, `NoSuchFileException` for a missing key, and [Store.Archived]. The store is opened at
/// its first use.
public final class Bucket implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(Bucket.class);
  private static final int ATTEMPTS = 4;
  private static final int FIRST_PAUSE_MS = 100;
  private static final int KEYS_PER_DELETE = 1_000;

  /// How often a retry is logged. During an outage, every request has some.
  private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(30);

  private final Host host;
  private final StoreAddress address;
  private final Traffic traffic;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private @Nullable Store store;

  private volatile Deadline nextNotice;
  private volatile Duration timeout = Duration.ofMinutes(1);

  private interface Call<T> {
    T on(Store store) throws IOException, InterruptedException;
  }

  /// Receives the entries of a listing.
  public interface Visitor {
    void visit(List<Store.Entry> page) throws IOException, InterruptedException;
  }

  public Bucket(Host host, StoreAddress address, Traffic traffic) {
    this.host = host;
    this.address = address;
    this.traffic = traffic;
    this.nextNotice = host.clock().deadlineIn(Duration.ZERO);
  }

  public StoreAddress address() {
    return address;
  }

  /// The time after which a request without progress fails.
  Duration timeout() {
    return timeout;
  }

  public void put(String key, ByteBuffer content) throws IOException, InterruptedException {
    call(
        Traffic.Request.PUT,
        open -> {
          open.put(key, content);
          return true;
        });
    traffic.noteBytes(Traffic.Request.PUT, content.remaining());
  }

  /// Reads exactly `length` bytes.
  public ByteBuffer get(String key, long position, int length)
      throws IOException, InterruptedException {
    ByteBuffer bytes = call(Traffic.Request.GET, open -> open.get(key, position, length));
    traffic.noteBytes(Traffic.Request.GET, bytes.remaining());
    if (bytes.remaining() != length) {
      throw new Damage("%s in %s is shorter than it was written".formatted(key, address), null);
    }
    return bytes.slice();
  }

  /// Whether an object exists, without a listing.
  public boolean has(String key) throws IOException, InterruptedException {
    try {
      get(key, 0, 1);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /// Visits all keys that begin with `prefix`.
  public void list(String prefix, Visitor visitor) throws IOException, InterruptedException {
    String token = "";
    do {
      String previous = token;
      Store.Page page = call(Traffic.Request.LIST, open -> open.list(prefix, previous));
      visitor.visit(page.entries());
      token = page.nextToken();
    } while (!token.isEmpty());
  }

  public void delete(List<String> keys) throws IOException, InterruptedException {
    for (int i = 0; i < keys.size(); i += KEYS_PER_DELETE) {
      List<String> some = keys.subList(i, Math.min(keys.size(), i + KEYS_PER_DELETE));
      call(
          Traffic.Request.DELETE,
          open -> {
            open.delete(some);
            return true;
          });
    }
  }

  /// Tries each kind of request once, without retries, so that a wrong address, key or permission
  /// shows at once and as one line.
  public void probe(String key) throws IOException, InterruptedException {
    Store open = open();
    open.put(key, ByteBuffer.allocate(1));
    open.get(key, 0, 1);
    open.list(key, "");
    open.delete(List.of(key));
  }

  @CanIgnoreReturnValue
  private <T> T call(Traffic.Request request, Call<T> call)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        T result = call.on(open());
        traffic.note(request, false);
        return result;
      } catch (NoSuchFileException | Store.Archived e) {
        traffic.note(request, false);
        throw e;
      } catch (IOException e) {
        traffic.note(request, true);
        if (attempt == ATTEMPTS) {
          throw new StoreFailure(e.getMessage(), e);
        }
        boolean isNoticed = host.clock().isPast(nextNotice);
        nextNotice = isNoticed ? host.clock().deadlineIn(NOTICE_INTERVAL) : nextNotice;
        LOG.atLevel(isNoticed ? Level.INFO : Level.DEBUG)
            .log("Trying a {} again: {}", request, e.getMessage());
        int pauseMs = FIRST_PAUSE_MS << (attempt - 1);
        host.clock().sleep(Duration.ofMillis(pauseMs + host.entropy().nextInt(pauseMs)));
      }
    }
  }

  private Store open() throws IOException {
    lock.lock();
    try {
      if (store == null) {
        store = host.stores().open(address);
        timeout = store.timeout();
      }
      return store;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      if (store != null) {
        store.close();
      }
    } finally {
      lock.unlock();
    }
  }
}
