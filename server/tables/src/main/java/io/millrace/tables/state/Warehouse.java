package io.millrace.tables.state;

import io.millrace.host.Host;
import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.StoreKeys;
import io.millrace.protocol.Uuid;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of tables, by the absolute addresses that engines use. They are under `tables/` in the
/// object store, apart from the backup. Files of another store can be read, and never changed.
public final class Warehouse implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(Warehouse.class);

  /// The store, and the key in it.
  private static final Pattern FILE =
      Pattern.compile("(?s)(.*)/(tables/[^/]+-\\p{XDigit}{16}/(?:data|metadata)/[^/]+)");

  /// The version, and the checksum after a random number.
  private static final Pattern NAME =
      Pattern.compile("(?s).*/(\\d{1,18})-\\p{XDigit}{8}(\\p{XDigit}{8})\\.[^/]+");

  private static final int MAX_READS = 3;
  private static final int MAX_FILE_BYTES = 1 << 30;
  private static final int MAX_NAME_CHARS = 200;

  private final Host host;
  private final Optional<StoreAddress> own;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, Store> stores = new TreeMap<>();

  public Warehouse(Host host, Optional<StoreAddress> own) {
    this.host = host;
    this.own = own;
  }

  public Optional<StoreAddress> own() {
    return own;
  }

  public StoreAddress address() throws IOException {
    return own.orElseThrow(
        () ->
            new IOException("this node has no object store. Set remote.storage.url on all nodes"));
  }

  private String base() throws IOException {
    StoreAddress address = address();
    return address.isDirectory()
        ? "file://" + address.path()
        : "s3://" + address.bucket() + (address.path().isEmpty() ? "" : "/" + address.path());
  }

  /// The address of a new table's folder.
  public String locationOf(String topic, Uuid tableId) throws IOException {
    return "%s/tables/%s-%016x"
        .formatted(
            base(),
            topic.substring(0, Math.min(topic.length(), MAX_NAME_CHARS)),
            tableId.leastSignificantBits());
  }

  /// Whether an address is in this cluster's store.
  public boolean has(String location) throws IOException {
    return location.startsWith(base() + "/tables/");
  }

  private String key(String location) throws IOException {
    if (!has(location)) {
      throw new IOException(location + " is not in this node's store, " + address());
    }
    return location.substring(base().length() + 1);
  }

  public void put(String location, byte[] content) throws IOException, InterruptedException {
    store(base()).put(key(location), ByteBuffer.wrap(content));
  }

  /// A name for new content, by which [#get] verifies it: Iceberg's metadata have no checksums.
  public String nameOf(long version, byte[] content) {
    return "%d-%08x%08x".formatted(version, (int) host.entropy().nextLong(), checksum(content));
  }

  /// The version in a file's name. Files with other names have the highest.
  public static long versionOf(String location) {
    Matcher name = NAME.matcher(location);
    return name.matches() ? Long.parseLong(name.group(1)) : Long.MAX_VALUE;
  }

  private static int checksum(byte[] content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content);
    return (int) checksum.getValue();
  }

  /// Says that a file is missing or damaged.
  public static final class LostFile extends IOException {
    private static final long serialVersionUID = 1;

    private final String location;

    /// @param state such as "is missing"
    public LostFile(String location, String state) {
      super(
          "%s %s. Put it back, or begin again from the topic with 'millrace table drop'"
              .formatted(location, state));
      this.location = location;
    }

    public String location() {
      return location;
    }
  }

  /// Reads a file, and verifies it. It counts as damaged only if all reads return the same bytes.
  public byte[] get(String location) throws IOException, InterruptedException {
    Matcher name = NAME.matcher(location);
    Set<Integer> checksums = new HashSet<>();
    for (int attempt = 0; attempt < MAX_READS; attempt++) {
      byte[] content;
      try {
        content = download(location);
      } catch (NoSuchFileException e) {
        throw new LostFile(location, "is missing");
      }
      if (!name.matches() || checksum(content) == Integer.parseUnsignedInt(name.group(2), 16)) {
        return content;
      }
      LOG.warn("{} has arrived with a wrong checksum", location);
      checksums.add(checksum(content));
    }
    if (checksums.size() > 1) {
      throw new IOException(
          "%s has arrived with a wrong checksum %d times, and not with the same bytes. Check the object store and the network to it"
              .formatted(location, MAX_READS));
    }
    throw new LostFile(location, "is damaged");
  }

  /// A store whose address was changed has copies of the old one's files, so it is asked first.
  private byte[] download(String location) throws IOException, InterruptedException {
    Matcher file = FILE.matcher(location);
    if (!file.matches() || !StoreKeys.isKey(file.group(2))) {
      throw new NoSuchFileException(location, null, "it is no file of a table");
    }
    ByteBuffer content;
    try {
      content = store(base()).get(file.group(2), 0, MAX_FILE_BYTES);
    } catch (NoSuchFileException e) {
      if (has(location)) {
        throw e;
      }
      content = store(file.group(1)).get(file.group(2), 0, MAX_FILE_BYTES);
    }
    if (content.hasArray()
        && content.arrayOffset() == 0
        && content.remaining() == content.array().length) {
      return content.array();
    }
    byte[] bytes = new byte[content.remaining()];
    content.get(bytes);
    return bytes;
  }

  /// Gives `visitor` the address of each file under a folder.
  public void list(String folder, Consumer<String> visitor)
      throws IOException, InterruptedException {
    String base = base();
    String token = "";
    do {
      Store.Page page = store(base).list(key(folder) + "/", token);
      page.entries().forEach(each -> visitor.accept(base + "/" + each.key()));
      token = page.nextToken();
    } while (!token.isEmpty());
  }

  public void delete(List<String> locations) throws IOException, InterruptedException {
    for (int from = 0; from < locations.size(); from += StoreKeys.MAX_KEYS) {
      String[] keys = new String[Math.min(StoreKeys.MAX_KEYS, locations.size() - from)];
      for (int i = 0; i < keys.length; i++) {
        keys[i] = key(locations.get(from + i));
      }
      store(base()).delete(List.of(keys));
    }
  }

  private Store store(String base) throws IOException {
    lock.lock();
    try {
      Store store = stores.get(base);
      if (store == null) {
        store = host.stores().open(base.equals(base()) ? address() : beside(base));
        stores.put(base, store);
      }
      return store;
    } finally {
      lock.unlock();
    }
  }

  /// Brokers sign their requests, so a backup must not send them to another server.
  private StoreAddress beside(String base) throws IOException {
    StoreAddress own = address();
    if (own.isDirectory() != base.startsWith("file://")) {
      throw new NoSuchFileException(base, null, "it is no store like this node's, " + own);
    }
    String rest = base.substring(base.indexOf("//") + 2);
    String[] parts = own.isDirectory() ? new String[] {"", rest} : rest.split("/", 2);
    return new StoreAddress(
        parts[0], parts.length > 1 ? parts[1] : "", own.endpoint(), own.region());
  }

  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      for (Store store : stores.values()) {
        store.close();
      }
    } finally {
      lock.unlock();
    }
  }
}
