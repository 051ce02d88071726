package io.millrace.listeners.metrics;

import io.millrace.listeners.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// The clients that have lately produced to one topic. It takes no lock, because every produce
/// request passes here. If two clients are added at once, one has to wait for its next request.
public final class RecentProducers {
  static final int MAX_LISTED = 20;
  private static final int MAX_NAME_CHARS = 100;

  /// A client keeps its place for this long, so that a crowd does not replace the list all the
  /// time.
  private static final long RECENT_MS = 60_000;

  /// The user, client ID and address of a producer.
  public record Sender(String user, String clientId, String host) {
    public static Sender of(RequestContext context) {
      return new Sender(
          shortened(context.caller().principal().name()),
          shortened(context.clientId()),
          context.caller().address().host());
    }

    private static String shortened(String name) {
      return name.length() > MAX_NAME_CHARS ? name.substring(0, MAX_NAME_CHARS) : name;
    }
  }

  /// What a client has produced since it was first listed.
  public static final class Entry {
    private final Sender sender;
    private final AtomicLong records = new AtomicLong();
    private volatile long lastMs;

    private Entry(Sender sender) {
      this.sender = sender;
    }

    private void add(long count, long nowMs) {
      records.addAndGet(count);
      lastMs = nowMs;
    }

    public Sender sender() {
      return sender;
    }

    public long records() {
      return records.get();
    }

    public long lastMs() {
      return lastMs;
    }
  }

  private volatile List<Entry> entries = List.of();

  /// When a client last found no room.
  private volatile long crowdedMs = Long.MIN_VALUE;

  public void note(Sender sender, long records, long nowMs) {
    List<Entry> known = entries;
    Entry oldest = null;
    for (Entry entry : known) {
      if (entry.sender.equals(sender)) {
        entry.add(records, nowMs);
        return;
      }
      oldest = oldest == null || entry.lastMs < oldest.lastMs ? entry : oldest;
    }
    boolean isFull = known.size() >= MAX_LISTED;
    if (isFull && oldest != null && oldest.lastMs > nowMs - RECENT_MS) {
      crowdedMs = nowMs;
      return;
    }
    List<Entry> changed = new ArrayList<>(known);
    if (isFull) {
      changed.remove(oldest);
    }
    Entry added = new Entry(sender);
    added.add(records, nowMs);
    changed.add(added);
    entries = List.copyOf(changed);
  }

  public List<Entry> all() {
    return entries;
  }

  /// Whether clients that are not listed have produced in the last minute.
  public boolean hasMore(long nowMs) {
    return crowdedMs > nowMs - RECENT_MS;
  }
}
