package io.millrace.rest;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.internal.record.RecordAdmission;
import io.millrace.connection.VersionedRequest;
import io.millrace.formats.ClusterRegistry;
import io.millrace.host.Host;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.Limit;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.schema.Registry;
import io.millrace.schema.Schemas;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The clients through which HTTP requests reach the cluster: a pair for each user, set of groups
/// and address, closed when they have been idle for a while.
public final class UserClients {
  private static final Duration IDLE_LIMIT = Duration.ofMinutes(2);

  /// A reader holds about a megabyte of records while its HTTP client is slow.
  private static final int HEAP_PER_READER = 4 << 20;

  private static final int MAX_USERS = 200;

  /// Creates a client that acts as a user. Its reads and writes hold about `bufferBytes`.
  public interface Connector {
    Client connect(Authenticator.Identity user, String address, long bufferBytes);
  }

  private record Key(Optional<String> user, Set<String> groups, String address) {}

  private final Connector connector;
  private final Function<Client, Registry> registries;
  private final int maxReaders =
      Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_PER_READER, 16, 10_000);
  private final Semaphore readers = new Semaphore(maxReaders);
  private final ReaderMemory memory = new ReaderMemory(Runtime.getRuntime().maxMemory());
  private final ReentrantLock lock = new ReentrantLock();

  /// Least recently used first.
  @GuardedBy("lock")
  private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("lock")
  private boolean isSweeping;

  /// @param registries returns the schema registry for a client
  public UserClients(Connector connector, Function<Client, Registry> registries) {
    this.connector = connector;
    this.registries = registries;
  }

  /// Clients that reach the cluster through the tunnels of a node.
  public static UserClients ofNode(Host host) {
    return new UserClients(
        (user, address, bufferBytes) -> {
          Authenticator.Tunnel tunnel = user.tunnel(address);
          return Client.on(
              host.with(tunnel.net()),
              ClientSettings.of(tunnel.bootstrap().host() + ":" + tunnel.bootstrap().port())
                  .clientId("millrace-http")
                  .requestTimeout(Duration.ofSeconds(15))
                  .deliveryTimeout(Duration.ofSeconds(30))
                  .discoveryInterval(Duration.ofSeconds(5))
                  .bufferBytes(bufferBytes)
                  .createTopics(false)
                  .pushMetrics(false));
        },
        ClusterRegistry::of);
  }

  private final class Entry {
    final Client client;
    final Client reader;
    final Schemas schemas;
    final Map<String, Long> subscribed = new ConcurrentHashMap<>();
    volatile @Nullable String clusterId;
    int leases;
    long usedNanos;

    Entry(Client client, Client reader) {
      this.client = client;
      this.reader = reader;
      this.schemas = new Schemas(registries.apply(client));
    }

    /// Closing waits for records in flight, which no request waits for.
    void closeLater() {
      Thread.startVirtualThread(
          () -> {
            try (client;
                reader) {
              // Both are closed.
            }
          });
    }
  }

  /// The use of a user's clients by one request. One thread takes, uses and closes it.
  public final class Lease implements AutoCloseable {
    private final Entry entry;
    private final Authenticator.Identity user;
    private final ReaderMemory.Share share = memory.new Share();
    private final @Nullable RecordAdmission outer = RecordAdmission.CURRENT.get();
    private long addedBytes;
    private boolean isReading;

    private Lease(Entry entry, Authenticator.Identity user) {
      this.entry = entry;
      this.user = user;
      RecordAdmission.CURRENT.set(share);
    }

    public Client client() {
      return entry.client;
    }

    /// Returns the client for reading records. Throws [HttpError] if too many requests read.
    public Client reader() {
      if (!isReading && !readers.tryAcquire()) {
        throw HttpError.temporary(
                HttpReply.UNAVAILABLE,
                "This node has %d readers over HTTP, which is all that its heap allows."
                    .formatted(maxReaders))
            .at(Limit.READERS);
      }
      isReading = true;
      return entry.reader;
    }

    public Schemas schemas() {
      return entry.schemas;
    }

    String clusterId() {
      String id = entry.clusterId;
      if (id == null) {
        MetadataRequest request = MetadataRequest.builder().topics(List.of()).build();
        id =
            String.valueOf(
                Machinery.of(client())
                    .atAny(
                        "asking for the cluster's id",
                        VersionedRequest.of(ApiKey.METADATA, 13, request),
                        MetadataResponse.class,
                        Cluster::wholeError)
                    .clusterId());
        entry.clusterId = id;
      }
      return id;
    }

    /// When each pair of group and topic was last known to be subscribed.
    Map<String, Long> subscribed() {
      return entry.subscribed;
    }

    /// Accounts for heap that the records of a request take beyond their size in its body, for
    /// headers and for defaults that a schema fills in. Throws [HttpError] if there is too much.
    void addRecordBytes(long bytes) {
      addedBytes += Math.max(0, bytes);
      // A share is measured in records that are read, which take several times their size.
      if (share.admit(addedBytes / 8) != null) {
        throw new HttpError(
            HttpReply.TOO_LARGE,
            "The records of the request take too much memory for the heap of this node. Send fewer at a time.");
      }
    }

    /// Gives back the memory of the records that a long response has written.
    public void releaseRecords() {
      share.release();
    }

    /// Ends a long response whose user has lost its password, token or session, or has other groups
    /// now.
    public void checkUser() throws IOException {
      try {
        if (!user.isValid() || !user.current().groups().equals(user.groups())) {
          throw new IOException(
              "the user's password has changed, or its token, session or groups have ended");
        }
      } catch (HttpError e) {
        throw new IOException(e.getMessage(), e);
      }
    }

    @Override
    public void close() {
      share.release();
      share.admitWindow(0);
      RecordAdmission.CURRENT.set(outer);
      if (isReading) {
        readers.release();
      }
      lock.lock();
      try {
        entry.leases--;
        entry.usedNanos = System.nanoTime();
      } finally {
        lock.unlock();
      }
    }
  }

  /// Throws [HttpError] if too many users have requests in progress.
  public Lease lease(Authenticator.Identity user, String address) {
    Key key = new Key(user.user(), user.groups(), address);
    lock.lock();
    try {
      Entry entry = entries.get(key);
      if (entry == null) {
        makeRoom();
        entry = connect(user, address);
        entries.put(key, entry);
      }
      entry.leases++;
      if (!isSweeping) {
        isSweeping = true;
        Thread.startVirtualThread(this::sweep);
      }
      return new Lease(entry, user);
    } finally {
      lock.unlock();
    }
  }

  private Entry connect(Authenticator.Identity user, String address) {
    Client client = connector.connect(user, address, 32 << 20);
    try {
      return new Entry(client, connector.connect(user, address, 512 << 10));
    } catch (HttpError e) {
      client.close();
      throw e;
    }
  }

  @GuardedBy("lock")
  private void makeRoom() {
    for (Iterator<Entry> oldest = entries.values().iterator(); entries.size() >= MAX_USERS; ) {
      if (!oldest.hasNext()) {
        throw HttpError.temporary(
                HttpReply.UNAVAILABLE,
                "This node serves %d pairs of user and address over HTTP at this moment, which is its limit."
                    .formatted(MAX_USERS))
            .at(Limit.USERS);
      }
      Entry entry = oldest.next();
      if (entry.leases == 0) {
        oldest.remove();
        entry.closeLater();
      }
    }
  }

  /// Closes idle clients, until there are none.
  private void sweep() {
    for (boolean goesOn = true; goesOn; ) {
      LockSupport.parkNanos(IDLE_LIMIT.toNanos() / 4);
      lock.lock();
      try {
        List<Entry> idle =
            entries.values().stream()
                .filter(
                    entry ->
                        entry.leases == 0
                            && System.nanoTime() - entry.usedNanos > IDLE_LIMIT.toNanos())
                .toList();
        entries.values().removeAll(idle);
        idle.forEach(Entry::closeLater);
        isSweeping = !entries.isEmpty();
        goesOn = isSweeping;
      } finally {
        lock.unlock();
      }
    }
  }
}
