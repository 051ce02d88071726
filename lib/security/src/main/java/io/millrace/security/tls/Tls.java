package io.millrace.security.tls;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.Http;
import io.millrace.host.Net;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// Wraps plaintext connections in TLS.
///
/// Key and certificate files may be renewed at any time, and new connections use the current
/// content. While a file is unusable, its previous content stays in use.
public final class Tls {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /// How long a new connection waits for a check that runs on another task.
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(1);

  /// How long before a certificate expires the daily warnings begin.
  private static final Duration EXPIRY_WARNING = Duration.ofDays(21);

  private static final int MAX_FILE_BYTES = 16 << 20;

  private final Disk disk;
  private final Clock clock;
  private final Consumer<String> warnings;
  private final NameCheck names;
  private final Optional<PeerCheck> peers;
  private final ScratchBuffers buffers = new ScratchBuffers();

  /// Held by the task that checks the files for changes. Also guards the next three fields.
  private final ReentrantLock looking = new ReentrantLock();

  private Deadline nextExpiryWarning;
  private Material seen;

  /// The context built from `seen`, if other nodes would reject it. It is rechecked, since it may
  /// become valid.
  private @Nullable TlsContext refused;

  private final AtomicBoolean isChecking = new AtomicBoolean();
  private volatile Deadline nextCheck;
  private volatile @Nullable Tasks checkers;

  /// Only the stores in it ever change.
  private volatile TlsSettings settings;

  private volatile TlsContext current;

  /// Decides by its subject name whether a trusted certificate is accepted.
  @FunctionalInterface
  public interface NameCheck {
    NameCheck ANY = name -> {};

    /// Throws with a message for the operator if the name is not accepted.
    void check(Principal name) throws TlsException;
  }

  /// The bytes of the key store and the trust store, where configured.
  private record Material(Optional<ByteBuffer> own, Optional<ByteBuffer> trusted) {
    static final Material NONE = new Material(Optional.empty(), Optional.empty());
  }

  /// @param warnings receives a message when a file cannot be used, or a certificate expires soon
  /// @throws IOException with a message for the operator if the keys or certificates cannot be used
  public Tls(Disk disk, Clock clock, TlsSettings settings, Consumer<String> warnings)
      throws IOException {
    this(disk, clock, settings, warnings, NameCheck.ANY);
  }

  /// @param names called by [TlsConnection#certifiedName] on the server side
  public Tls(
      Disk disk, Clock clock, TlsSettings settings, Consumer<String> warnings, NameCheck names)
      throws IOException {
    this(disk, clock, settings, warnings, names, Optional.empty());
  }

  /// @param peers present if nodes use these settings among themselves; stores that they would
  ///   reject then never replace those in use
  public Tls(
      Disk disk,
      Clock clock,
      TlsSettings settings,
      Consumer<String> warnings,
      NameCheck names,
      Optional<PeerCheck> peers)
      throws IOException {
    this.peers = peers;
    this.names = names;
    this.disk = disk;
    this.clock = clock;
    this.settings = settings;
    this.warnings = warnings;
    this.seen = read(settings);
    this.current = contextOf(settings, seen);
    this.nextCheck = clock.deadlineIn(CHECK_INTERVAL);
    this.nextExpiryWarning = clock.deadlineIn(Duration.ZERO);
    ensureKnown();
    warnOfExpiry();
  }

  /// Fails early on unknown protocol versions and cipher suites, which the engine would otherwise
  /// reject only when the first client connects.
  private void ensureKnown() throws TlsException {
    SSLEngine engine = current.context().createSSLEngine();
    try {
      engine.setSSLParameters(settings.parameters(engine));
    } catch (IllegalArgumentException e) {
      throw new TlsException(
          "ssl.enabled.protocols or ssl.cipher.suites cannot be used: " + e.getMessage(), e);
    }
  }

  /// Wraps the server side of a connection. The first read performs the handshake.
  public TlsConnection accept(Net.Connection plain) {
    return accept(plain, TlsWork.INLINE);
  }

  TlsConnection accept(Net.Connection plain, TlsWork work) {
    SSLEngine engine = context().context().createSSLEngine();
    engine.setUseClientMode(false);
    SSLParameters parameters = settings.parameters(engine);
    switch (settings.clients()) {
      case NONE -> {}
      case REQUESTED -> parameters.setWantClientAuth(true);
      case REQUIRED -> parameters.setNeedClientAuth(true);
    }
    engine.setSSLParameters(parameters);
    return new TlsConnection(plain, engine, buffers, names, work);
  }

  /// Wraps the client side of a connection. The first write performs the handshake.
  public TlsConnection connect(Net.Connection plain) {
    Net.Endpoint remote = plain.remote();
    SSLEngine engine = context().context().createSSLEngine(remote.host(), remote.port());
    engine.setUseClientMode(true);
    SSLParameters parameters = settings.parameters(engine);
    if (settings.checksHost()) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    engine.setSSLParameters(parameters);
    return new TlsConnection(plain, engine, buffers, NameCheck.ANY, TlsWork.INLINE);
  }

  /// These settings for an `https` request.
  public Http.Security forHttp() throws TlsException {
    SSLContext context =
        settings.checksHost() ? context().context() : context().ignoringHostNames();
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    return new Http.Security(context, settings.parameters(engine));
  }

  /// Returns a network whose connections all use TLS.
  public Net over(Net plain) {
    return new TlsNet(plain, this, TlsWork.INLINE);
  }

  /// Like [#over(Net)], for a server whose accepted connections share the processors.
  public Net over(Net plain, Tasks tasks) {
    return new TlsNet(plain, this, new TlsWork(tasks.newLane(tasks.processors()), tasks::giveWay));
  }

  /// The subject of this side's certificate.
  public Optional<String> subject() {
    return context().chains().stream()
        .findFirst()
        .map(chain -> chain.getFirst().getSubjectX500Principal().getName());
  }

  /// When this side's certificate expires.
  public Optional<Instant> expiry() {
    return context().expiry();
  }

  /// Checks whether the stores of `next` could replace those in use, and changes nothing.
  ///
  /// @throws IOException with a message for the operator if they could not
  public void checkStores(TlsSettings next, Replacement rules) throws IOException {
    Material found = read(next);
    TlsContext context = TlsContext.of(next, found.own(), found.trusted());
    ensureNoNewFault(context);
    rules.check(current, context);
  }

  /// Reads the stores of `next` now, and uses them for new connections.
  ///
  /// @throws IOException with a message for the operator if they cannot be used; those in use then
  ///   stay
  public void useStores(TlsSettings next) throws IOException {
    looking.lock();
    try {
      Material found = read(next);
      TlsContext context = contextOf(next, found);
      ensureNoNewFault(context);
      current = context;
      refused = null;
      settings = settings.withStoresOf(next);
      seen = found;
    } finally {
      looking.unlock();
    }
  }

  /// Rereads the files now, instead of at the next connection after the one-second check interval.
  public void reload() {
    looking.lock();
    try {
      checkFiles();
    } finally {
      looking.unlock();
    }
  }

  /// Returns the reasons why other nodes would reject the certificate in use, each with its remedy.
  public List<String> peerFaults() {
    return peerFaults(current);
  }

  private List<String> peerFaults(TlsContext context) {
    return peers.map(check -> check.faults(context, settings, names)).orElse(List.of());
  }

  /// A fault that the current stores share is no reason to reject the new ones.
  private void ensureNoNewFault(TlsContext next) throws TlsException {
    List<String> faults = new ArrayList<>(peerFaults(next));
    if (!faults.isEmpty()) {
      faults.removeAll(peerFaults(current));
    }
    if (!faults.isEmpty()) {
      throw new TlsException("nodes would reject each other: " + String.join("; ", faults));
    }
  }

  /// From now on, the files are checked on a task of their own. If their file system hangs, new
  /// connections use what was read before.
  public void checkFilesOn(Tasks tasks) {
    checkers = tasks;
  }

  private TlsContext context() {
    if (clock.isPast(nextCheck) && isChecking.compareAndSet(false, true)) {
      Tasks tasks = checkers;
      if (tasks == null) {
        check();
      } else {
        awaitCheck(tasks);
      }
    }
    return current;
  }

  private void check() {
    try {
      reload();
    } finally {
      nextCheck = clock.deadlineIn(CHECK_INTERVAL);
      isChecking.set(false);
    }
  }

  private void awaitCheck(Tasks tasks) {
    StopSignal checked = new StopSignal(clock);
    try {
      tasks.startDedicated(
          "key check",
          () -> {
            check();
            checked.give();
          });
    } catch (OutOfMemoryError e) {
      isChecking.set(false); // No thread is left, so a later connection tries again.
      return;
    }
    try {
      if (!checked.await(clock.deadlineIn(CHECK_TIMEOUT))) {
        warnUnusable(
            new TlsException(
                "The file system of %s does not respond"
                    .formatted(
                        settings
                            .own()
                            .or(settings::trusted)
                            .map(Object::toString)
                            .orElse("the keys"))));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void checkFiles() {
    warnOfExpiry();
    Material found;
    try {
      found = read(settings);
    } catch (IOException e) {
      if (!seen.equals(Material.NONE)) {
        warnUnusable(e);
      }
      seen = Material.NONE;
      return;
    }
    boolean isNew = !found.equals(seen);
    seen = found; // set first, so that an unusable file is reported only once
    TlsContext next = refused;
    refused = null;
    try {
      next = isNew ? contextOf(settings, found) : next;
      if (next != null) {
        refused = next;
        ensureNoNewFault(next);
        refused = null;
        current = next;
        warnOfExpiry();
      }
    } catch (TlsException e) {
      if (isNew) {
        warnUnusable(e);
      }
    }
  }

  private void warnUnusable(IOException reason) {
    warnings.accept(
        reason.getMessage() + ". New connections keep using the previous keys and certificates");
  }

  private TlsContext contextOf(TlsSettings sources, Material found) throws TlsException {
    TlsContext context = TlsContext.of(sources, found.own(), found.trusted());
    if (context.trustsNobody()) {
      warnings.accept(
          sources.trusted().orElseThrow()
              + " has no CA certificate, so no peer is trusted. Java does not see"
              + " those that openssl wrote to a PKCS12 file: use a PEM file");
    }
    return context;
  }

  private void warnOfExpiry() {
    Instant now = Instant.ofEpochMilli(clock.wallMs());
    if (!clock.isPast(nextExpiryWarning) || current.expiry().isEmpty()) {
      return;
    }
    Instant end = current.expiry().get();
    if (end.isBefore(now.plus(EXPIRY_WARNING))) {
      nextExpiryWarning = clock.deadlineIn(Duration.ofDays(1));
      warnings.accept(
          "The certificate in "
              + settings.own().orElseThrow()
              + (end.isBefore(now) ? " expired at " : " expires at ")
              + end);
    }
  }

  private Material read(TlsSettings sources) throws IOException {
    return new Material(read(sources.own()), read(sources.trusted()));
  }

  private Optional<ByteBuffer> read(Optional<StoreSource> source) throws IOException {
    if (source.isEmpty()) {
      return Optional.empty();
    }
    Optional<Path> file = source.get().file();
    return Optional.of(
        file.isPresent()
            ? read(file.get())
            : StandardCharsets.UTF_8.encode(source.get().text().orElse("")));
  }

  private ByteBuffer read(Path path) throws IOException {
    try (Disk.File file = disk.openReadOnly(path)) {
      long size = file.size();
      if (size > MAX_FILE_BYTES) {
        throw new TlsException(path + " is too large for keys and certificates");
      }
      ByteBuffer content = ByteBuffer.allocate((int) size);
      file.read(content, 0);
      return content.flip();
    } catch (NoSuchFileException e) {
      throw new TlsException("there is no file " + path, e);
    } catch (AccessDeniedException e) {
      throw new TlsException(path + " cannot be read: permission denied", e);
    }
  }
}
