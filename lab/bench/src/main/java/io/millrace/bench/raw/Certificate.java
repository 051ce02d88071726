package io.millrace.bench.raw;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// A self-signed certificate for the loopback address, which all nodes present and everybody
/// trusts.
public record Certificate(Path store) {
  private static final String PASSWORD = "benchmark";

  public static Certificate create(Path folder) throws IOException, InterruptedException {
    Path store = Files.createDirectories(folder).toAbsolutePath().resolve("certificate.p12");
    Files.deleteIfExists(store);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(
        List.of("-genkeypair -keyalg EC -dname CN=bench -ext san=ip:127.0.0.1".split(" ")));
    command.addAll(List.of("-storepass", PASSWORD, "-keystore", store.toString()));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool has not created " + store + ": " + output);
    }
    return new Certificate(store);
  }

  /// The settings of nodes and of Kafka's clients.
  public Map<String, String> settings() {
    Map<String, String> settings = new TreeMap<>();
    for (String kind : List.of("keystore", "truststore")) {
      settings.put("ssl." + kind + ".type", "PKCS12");
      settings.put("ssl." + kind + ".location", store.toString());
      settings.put("ssl." + kind + ".password", PASSWORD);
    }
    return settings;
  }

  public SSLContext clientContext() throws IOException {
    try {
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot trust " + store + ": " + e.getMessage(), e);
    }
  }
}
