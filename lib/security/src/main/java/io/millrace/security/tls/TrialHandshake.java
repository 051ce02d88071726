package io.millrace.security.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/// A handshake in memory with a client that trusts the server's certificates as they are. It fails
/// if the host name is not in the certificate, or the key does not fit the cipher suites.
final class TrialHandshake {
  private static final int BUFFER_BYTES = 128 << 10;

  /// Each step moves one record in each direction.
  private static final int MAX_STEPS = 100;

  private TrialHandshake() {}

  /// Returns why a node could not connect to `host`, or empty if it could.
  static Optional<String> fault(TlsContext context, TlsSettings settings, String host) {
    try {
      SSLEngine server = context.context().createSSLEngine();
      server.setUseClientMode(false);
      server.setSSLParameters(settings.parameters(server));
      SSLEngine client = trusting(context).createSSLEngine(host, 0);
      client.setUseClientMode(true);
      SSLParameters parameters = settings.parameters(client);
      if (settings.checksHost()) {
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
      }
      client.setSSLParameters(parameters);
      run(client, server);
      return Optional.empty();
    } catch (IOException | GeneralSecurityException e) {
      return Optional.of(
          "a handshake with %s fails (%s): the certificate has to name that host, and fit ssl.cipher.suites"
              .formatted(host, e.getMessage()));
    }
  }

  private static SSLContext trusting(TlsContext server)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (var chain : server.chains()) {
      store.setCertificateEntry("own-" + store.size(), chain.getFirst());
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, factory.getTrustManagers(), null);
    return context;
  }

  private static void run(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer plain = ByteBuffer.allocate(BUFFER_BYTES);
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0;
        i < MAX_STEPS && client.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
        i++) {
      step(client, toClient, toServer, plain);
      step(server, toServer, toClient, plain);
    }
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer plain)
      throws SSLException {
    engine.unwrap(in.flip(), plain);
    in.compact();
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
    engine.wrap(ByteBuffer.allocate(0), out);
  }
}
