package io.millrace.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Poller;
import io.millrace.host.jdk.JdkHost;
import io.millrace.security.TestKeys;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.KeyStore;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Peers that follow the protocol, but not as Kafka's clients do.
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class UnusualPeerTest {
  private final Host host = new JdkHost((_, failure) -> failure.printStackTrace());
  private final Net.Listener listener;
  private final SSLContext context;
  private final Socket wire;
  private final SSLSocket client;

  UnusualPeerTest() throws Exception {
    char[] password = "secret".toCharArray();
    KeyStore store = KeyStore.getInstance(TestKeys.file("server.p12").toFile(), password);
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    listener = host.net().listen(new Net.Endpoint("127.0.0.1", 0));
    Net.Endpoint address = listener.endpoint();
    wire = new Socket(address.host(), address.port());
    client =
        (SSLSocket)
            context.getSocketFactory().createSocket(wire, address.host(), address.port(), true);
  }

  @AfterEach
  void close() throws IOException {
    wire.close();
    listener.close();
  }

  /// @param maxPacketBytes has the effect of the extension `max_fragment_length`; 0 for no limit
  private TlsConnection accept(int maxPacketBytes) throws Exception {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setMaximumPacketSize(maxPacketBytes);
    engine.setSSLParameters(parameters);
    var server =
        new TlsConnection(
            listener.accept(), engine, new ScratchBuffers(), Tls.NameCheck.ANY, TlsWork.INLINE);
    var handshake = new FutureTask<>(server::certifiedName);
    Thread.startVirtualThread(handshake);
    client.startHandshake();
    assertThat(handshake.get()).isEmpty();
    return server;
  }

  @Test
  void aPartOfAHeaderDoesNotMakeTheReaderOfSmallRecordsSpin() throws Exception {
    try (TlsConnection server = accept(4_096)) {
      wire.getOutputStream().write(new byte[] {0x17, 3});
      wire.shutdownOutput();

      assertThat(server.read(ByteBuffer.allocate(8_192))).isEqualTo(-1);
    }
  }

  @Test
  void keysMayBeUpdatedOften() throws Exception {
    try (TlsConnection server = accept(0)) {
      updateKeysThenSendAByte();

      assertThat(server.read(ByteBuffer.allocate(1))).isOne();
      server.write(ByteBuffer.wrap(new byte[] {7}));
      assertThat(client.getInputStream().read()).isEqualTo(7);
    }
  }

  @Test
  void responsesToKeyUpdatesDoNotPileUpBehindABlockedWrite() throws Exception {
    try (TlsConnection server = accept(0)) {
      Thread writer = Thread.startVirtualThread(new FutureTask<>(() -> writeTooMuch(server)));
      assertThat(client.getInputStream().read()).isZero();
      while (writer.getState() == Thread.State.RUNNABLE) {
        Thread.sleep(1);
      }
      updateKeysThenSendAByte();

      assertThatThrownBy(() -> server.read(ByteBuffer.allocate(1)))
          .hasMessageContaining("key updates");
    }
  }

  @Test
  void responsesToKeyUpdatesDoNotPileUpInAWatchedConnection() throws Exception {
    try (TlsConnection server = accept(0);
        Poller poller = server.pollable().orElseThrow().newPoller()) {
      var _ = server.pollable().orElseThrow().watch(poller, () -> {});
      var _ = writeTooMuch(server);
      updateKeysThenSendAByte();

      assertThatThrownBy(
              () -> {
                while (server.read(ByteBuffer.allocate(1)) == 0) {
                  Thread.sleep(1);
                }
              })
          .hasMessageContaining("key updates");
    }
  }

  private static boolean writeTooMuch(TlsConnection server) throws IOException {
    server.write(ByteBuffer.allocate(64 << 20));
    return true;
  }

  private void updateKeysThenSendAByte() throws IOException {
    for (int i = 0; i < 200; i++) {
      client.startHandshake();
    }
    client.getOutputStream().write(1);
  }
}
