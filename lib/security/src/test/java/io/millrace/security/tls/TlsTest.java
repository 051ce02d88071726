package io.millrace.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.ForwardingDisk;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.host.jdk.JdkHost;
import io.millrace.security.TestKeys;
import io.millrace.security.tls.TlsSettings.ClientCertificates;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
@Tag("slow")
class TlsTest {
  private static final TlsSettings SERVER =
      TlsSettings.client().withOwn(TestKeys.pem("server.pem")).withTrusted(TestKeys.pem("ca.pem"));
  private static final TlsSettings CLIENT =
      TlsSettings.client().withTrusted(TestKeys.pem("ca.pem"));

  private final Host host = new JdkHost((_, failure) -> failure.printStackTrace());
  private final List<String> warnings = Collections.synchronizedList(new ArrayList<>());
  private Net.@Nullable Listener listener;
  private Tasks.@Nullable Task server;

  /// The result of the server's last connection.
  private CompletableFuture<String> seen = new CompletableFuture<>();

  @AfterEach
  void stop() throws Exception {
    if (listener != null) {
      listener.close();
    }
    if (server != null) {
      server.join();
    }
  }

  private Tls tls(TlsSettings settings) throws IOException {
    return new Tls(host.disk(), host.clock(), settings, warnings::add);
  }

  /// Starts an echo server.
  private Net.Endpoint serve(TlsSettings settings) throws IOException {
    Tls tls = tls(settings);
    Net.Listener plain = host.net().listen(new Net.Endpoint("127.0.0.1", 0));
    listener = plain;
    server =
        host.tasks()
            .start(
                "echo",
                () -> {
                  while (true) {
                    try {
                      echo(tls.accept(plain.accept()));
                    } catch (IOException _) {
                      return;
                    }
                  }
                });
    return plain.endpoint();
  }

  private void echo(TlsConnection connection) {
    try (connection) {
      connection.open();
      seen.complete(connection.certifiedName().map(Principal::getName).orElse("nobody"));
      ByteBuffer buffer = ByteBuffer.allocateDirect(100_000);
      while (connection.read(buffer.clear()) >= 0) {
        connection.write(buffer.flip());
      }
      connection.finish();
    } catch (IOException e) {
      seen.complete(e.getClass().getSimpleName() + ": " + e.getMessage());
    }
  }

  private String seen() throws Exception {
    String result = seen.get(30, TimeUnit.SECONDS);
    seen = new CompletableFuture<>();
    return result;
  }

  private Net.Connection connect(TlsSettings settings, Net.Endpoint to) throws IOException {
    return tls(settings).over(host.net()).connect(to, Deadline.NEVER);
  }

  private static String ask(Net.Connection connection, String question) throws IOException {
    byte[] sent = question.getBytes(StandardCharsets.UTF_8);
    connection.write(ByteBuffer.wrap(sent));
    ByteBuffer answer = ByteBuffer.allocate(sent.length);
    while (answer.hasRemaining()) {
      assertThat(connection.read(answer)).isPositive();
    }
    return new String(answer.array(), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"server.pem", "server-pkcs1.pem", "server.p12", "server.jks"})
  void readsKeysInEveryForm(String file) throws Exception {
    String type = file.endsWith("p12") ? "PKCS12" : "JKS";
    Net.Endpoint address = serve(SERVER.withOwn(TestKeys.store(type, file)));
    try (Net.Connection connection = connect(CLIENT, address)) {
      assertThat(ask(connection, "hello")).isEqualTo("hello");
    }
  }

  @Test
  void readsAnEncryptedKeyAndTextOnOneLine() throws Exception {
    String text =
        Files.readString(TestKeys.file("server-encrypted.pem")).strip().replace('\n', ' ');
    StoreSource inline =
        new StoreSource(
            "PEM", Optional.empty(), Optional.of(text), Optional.empty(), Optional.of("secret"));
    Net.Endpoint address = serve(SERVER.withOwn(inline));
    try (Net.Connection connection = connect(CLIENT, address)) {
      assertThat(ask(connection, "hello")).isEqualTo("hello");
    }
  }

  /// With both versions of TLS, buffers on and off the heap, from one byte to many records.
  @Test
  void carriesAllSizes() throws Exception {
    Net.Endpoint address = serve(SERVER);
    SplittableRandom random = new SplittableRandom(5);
    for (String version : List.of("TLSv1.2", "TLSv1.3")) {
      TlsSettings client =
          new TlsSettings(
              Optional.empty(),
              CLIENT.trusted(),
              ClientCertificates.NONE,
              List.of(version),
              List.of(),
              true);
      try (Net.Connection connection = connect(client, address)) {
        for (int size : List.of(1, 16_384, 16_385, 100_000, 1_000_000)) {
          byte[] sent = new byte[size];
          random.nextBytes(sent);
          Tasks.Task writing =
              host.tasks()
                  .start(
                      "writer",
                      () -> {
                        try {
                          connection.write(
                              ByteBuffer.wrap(sent, 0, size / 3),
                              ByteBuffer.allocate(0),
                              ByteBuffer.wrap(sent, size / 3, size - size / 3));
                        } catch (IOException e) {
                          throw new IllegalStateException(e);
                        }
                      });
          ByteBuffer got =
              random.nextBoolean() ? ByteBuffer.allocate(size) : ByteBuffer.allocateDirect(size);
          while (got.hasRemaining()) {
            got.limit(Math.min(size, got.position() + 1 + random.nextInt(50_000)));
            assertThat(connection.read(got)).isPositive();
            got.limit(size);
          }
          writing.join();
          byte[] received = new byte[size];
          got.flip().get(received);
          assertThat(Arrays.equals(received, sent)).isTrue();
        }
        connection.finish();
        assertThat(connection.read(ByteBuffer.allocate(1))).isEqualTo(-1);
      }
    }
  }

  @Test
  void sendsPartsOfFiles(@TempDir Path directory) throws Exception {
    byte[] content = new byte[300_000];
    new SplittableRandom(1).nextBytes(content);
    Path path = Files.write(directory.resolve("log"), content);
    Net.Endpoint address = serve(SERVER);
    try (Net.Connection connection = connect(CLIENT, address);
        Disk.File file = host.disk().openReadOnly(path)) {
      connection.send(file, 1000, 200_000);
      ByteBuffer got = ByteBuffer.allocate(200_000);
      while (got.hasRemaining()) {
        assertThat(connection.read(got)).isPositive();
      }
      assertThat(got.array()).isEqualTo(Arrays.copyOfRange(content, 1000, 201_000));
    }
  }

  @Test
  void knowsWhoTheClientIs() throws Exception {
    Net.Endpoint address = serve(SERVER.withClients(ClientCertificates.REQUIRED));
    for (String file : List.of("alice.pem", "alice-sec1.pem")) {
      try (Net.Connection connection = connect(CLIENT.withOwn(TestKeys.pem(file)), address)) {
        assertThat(ask(connection, "hello")).isEqualTo("hello");
      }
      assertThat(seen()).isEqualTo("CN=alice,OU=Sales,O=Example,C=DE");
    }
  }

  @Test
  void refusesClientsWithoutAGoodCertificate() throws Exception {
    Net.Endpoint address = serve(SERVER.withClients(ClientCertificates.REQUIRED));
    for (TlsSettings client : List.of(CLIENT, CLIENT.withOwn(TestKeys.pem("mallory.pem")))) {
      try (Net.Connection connection = connect(client, address)) {
        assertThatThrownBy(() -> ask(connection, "hello")).isInstanceOf(IOException.class);
      }
      assertThat(seen()).startsWith("TlsException: no TLS connection: ");
    }
  }

  @Test
  void refusesWhatARevocationListInTheTrustStoreNames() throws Exception {
    Net.Endpoint address =
        serve(
            SERVER
                .withTrusted(TestKeys.pem("second-ca-with-crl.pem"))
                .withClients(TlsSettings.ClientCertificates.REQUIRED));
    try (Net.Connection good = connect(CLIENT.withOwn(TestKeys.pem("second.pem")), address)) {
      assertThat(ask(good, "hello")).isEqualTo("hello");
    }
    assertThatThrownBy(
            () -> {
              try (Net.Connection revoked =
                  connect(CLIENT.withOwn(TestKeys.pem("revoked.pem")), address)) {
                ask(revoked, "hello");
              }
            })
        .isInstanceOf(IOException.class);
  }

  @Test
  void refusesServersThatAreNotWhoTheyShouldBe() throws Exception {
    for (String file : List.of("elsewhere.pem", "expired.pem")) {
      Net.Endpoint address = serve(SERVER.withOwn(TestKeys.pem(file)));
      try (Net.Connection connection = connect(CLIENT, address)) {
        assertThatThrownBy(() -> ask(connection, "hello"))
            .isInstanceOf(TlsException.class)
            .hasMessageContaining(file.startsWith("else") ? "127.0.0.1" : "NotAfter");
      }
      stop();
    }
    assertThat(warnings).singleElement().asString().contains("expired.pem expired at 2021-01-01");
    Net.Endpoint address = serve(SERVER);
    try (Net.Connection connection = connect(TlsSettings.client(), address)) {
      assertThatThrownBy(() -> ask(connection, "hello")).isInstanceOf(TlsException.class);
    }
  }

  @Test
  void givesNoAlertToAClientWithoutTls() throws Exception {
    Net.Endpoint address = serve(SERVER);
    try (Net.Connection connection = host.net().connect(address, Deadline.NEVER)) {
      connection.write(ByteBuffer.wrap("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8)));
      assertThat(seen()).startsWith("NotTlsException");
      int count;
      try {
        count = connection.read(ByteBuffer.allocate(100));
      } catch (IOException _) {
        count = -1; // the data that it sent was not read
      }
      assertThat(count).isEqualTo(-1);
    }
  }

  @Test
  void takesRenewedFilesAndKeepsTheOldOnesForBadOnes(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("server.pem");
    Files.copy(TestKeys.file("expired.pem"), file);
    Net.Endpoint address = serve(SERVER.withOwn(StoreSource.pem(file)));
    try (Net.Connection connection = connect(CLIENT, address)) {
      assertThatThrownBy(() -> ask(connection, "hello")).isInstanceOf(TlsException.class);
    }
    Files.copy(TestKeys.file("server.pem"), file, StandardCopyOption.REPLACE_EXISTING);
    awaitWorking(address);
    warnings.clear();
    Files.writeString(file, "nothing of use");
    while (warnings.isEmpty()) {
      awaitWorking(address);
    }
    assertThat(warnings).singleElement().asString().startsWith(file + " has no private key");
    Files.delete(file);
    awaitWorking(address);
  }

  private void awaitWorking(Net.Endpoint address) throws Exception {
    while (true) {
      try (Net.Connection connection = connect(CLIENT, address)) {
        assertThat(ask(connection, "hello")).isEqualTo("hello");
        return;
      } catch (TlsException _) {
        host.clock().sleep(Duration.ofMillis(50));
      }
    }
  }

  /// A listener's metric shows the expiry, so it must follow the file even if no client connects.
  @Test
  void looksAtFilesAgainAndComplainsOnce(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("server.pem");
    Files.copy(TestKeys.file("expired.pem"), file);
    AtomicLong seconds = new AtomicLong(1_800_000_000);
    Clock clock = clockAt(seconds);
    Tls tls = new Tls(host.disk(), clock, SERVER.withOwn(StoreSource.pem(file)), warnings::add);
    Instant end = tls.expiry().orElseThrow();
    assertThat(end).isBefore(Instant.ofEpochMilli(clock.wallMs()));
    Files.copy(TestKeys.file("server.pem"), file, StandardCopyOption.REPLACE_EXISTING);
    seconds.addAndGet(2);
    assertThat(tls.expiry().orElseThrow()).isAfter(Instant.ofEpochMilli(clock.wallMs()));
    warnings.clear();
    Files.writeString(file, "nothing of use");
    for (int i = 0; i < 5; i++) {
      seconds.addAndGet(2);
      assertThat(tls.expiry()).isPresent();
    }
    assertThat(warnings).singleElement().asString().startsWith(file + " has no private key");
  }

  @Test
  void keysOnAFileSystemThatHangsStayInUse(@TempDir Path directory) throws Exception {
    Path file = Files.copy(TestKeys.file("server.pem"), directory.resolve("server.pem"));
    Semaphore opens = new Semaphore(1);
    Disk hanging =
        new ForwardingDisk(host.disk()) {
          @Override
          public File openReadOnly(Path path) throws IOException {
            if (path.equals(file)) {
              opens.acquireUninterruptibly();
            }
            return super.openReadOnly(path);
          }
        };
    Tls tls = new Tls(hanging, host.clock(), SERVER.withOwn(StoreSource.pem(file)), warnings::add);
    tls.checkFilesOn(host.tasks());

    while (warnings.isEmpty()) {
      host.clock().sleep(Duration.ofMillis(50));
      assertThat(tls.expiry()).isPresent();
    }

    assertThat(tls.expiry()).isPresent();
    assertThat(warnings).singleElement().asString().contains(file + " does not respond");
  }

  private static Clock clockAt(AtomicLong seconds) {
    return new Clock() {
      @Override
      public long wallMs() {
        return seconds.get() * 1000;
      }

      @Override
      public long nanos() {
        return seconds.get() * 1_000_000_000L;
      }

      @Override
      public void sleep(Duration duration) {
        throw new UnsupportedOperationException();
      }

      @Override
      public boolean await(Lock lock, Condition condition, Deadline deadline) {
        throw new UnsupportedOperationException();
      }
    };
  }

  /// As `openssl pkcs12 -export -nokeys` writes it: Java sees no certificate in it.
  @Test
  void aStoreWithoutAuthoritiesTrustsNobody(@TempDir Path directory) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    Path file = directory.resolve("trust.p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, "secret".toCharArray());
    }
    TlsSettings client =
        CLIENT.withTrusted(
            new StoreSource(
                "PKCS12",
                Optional.of(file),
                Optional.empty(),
                Optional.of("secret"),
                Optional.empty()));
    try (Net.Connection connection = connect(client, serve(SERVER))) {
      assertThatThrownBy(() -> ask(connection, "hello")).isInstanceOf(TlsException.class);
    }
    assertThat(warnings).singleElement().asString().startsWith(file + " has no CA certificate");
  }

  @Test
  void refusesVersionsAndCiphersThatNobodyKnows() {
    for (List<String> names : List.of(List.of("TLSv1.4"), List.of("ECDHE-RSA-AES256-GCM-SHA384"))) {
      boolean isVersion = names.getFirst().startsWith("TLS");
      TlsSettings settings =
          new TlsSettings(
              SERVER.own(),
              Optional.empty(),
              ClientCertificates.NONE,
              isVersion ? names : List.of(),
              isVersion ? List.of() : names,
              false);
      assertThatThrownBy(() -> tls(settings))
          .isInstanceOf(TlsException.class)
          .hasMessageContaining(names.getFirst());
    }
  }

  @Test
  void saysWhatIsWrongWithFiles(@TempDir Path directory) throws Exception {
    Path both = directory.resolve("mixed.pem");
    String server = Files.readString(TestKeys.file("server.pem"));
    String renewed = Files.readString(TestKeys.file("renewed.pem"));
    int end = server.indexOf("-----BEGIN CERT");
    Files.writeString(
        both, server.substring(0, end) + renewed.substring(renewed.indexOf("-----BEGIN CERT")));
    assertComplaint(StoreSource.pem(both), "has no certificate that matches its private key");
    assertComplaint(StoreSource.pem(directory.resolve("none.pem")), "there is no file");
    assertComplaint(TestKeys.pem("ca.pem"), "has no private key");
    assertComplaint(TestKeys.pem("server-encrypted.pem"), "ssl.key.password");
    Path old = directory.resolve("old.pem");
    Files.writeString(
        old,
        """
        -----BEGIN RSA PRIVATE KEY-----
        Proc-Type: 4,ENCRYPTED
        DEK-Info: AES-256-CBC,0123456789ABCDEF0123456789ABCDEF

        AAAA
        -----END RSA PRIVATE KEY-----
        """
            + server.substring(end));
    assertComplaint(StoreSource.pem(old), "ssl.key.password");
    assertComplaint(
        new StoreSource(
            "PKCS12",
            Optional.of(TestKeys.file("server.p12")),
            Optional.empty(),
            Optional.of("wrong"),
            Optional.empty()),
        "password");
  }

  private void assertComplaint(StoreSource source, String part) {
    assertThatThrownBy(() -> tls(SERVER.withOwn(source)))
        .isInstanceOf(TlsException.class)
        .hasMessageContaining(part);
  }
}
