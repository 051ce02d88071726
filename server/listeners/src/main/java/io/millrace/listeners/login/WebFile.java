package io.millrace.listeners.login;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.http.WebCall;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/// A small file at an `https`, `http` or `file` URL.
///
/// @param uri where it is
/// @param tls for `https`
record WebFile(Host host, URI uri, TlsSettings tls) {
  private static final int MAX_BYTES = 1 << 20;

  boolean isLocal() {
    return uri.getScheme().equals("file");
  }

  /// Throws `IOException` with a message for the operator if the TLS stores are unusable.
  void checkStores() throws IOException {
    if (!isLocal() && !tls.equals(TlsSettings.client())) {
      try {
        var _ = new Tls(host.disk(), host.clock(), tls, _ -> {});
      } catch (IOException e) {
        throw new IOException("the ssl options for " + this + ": " + e.getMessage(), e);
      }
    }
  }

  /// Reads the file. Throws `IOException` with a message for the operator.
  String read() throws IOException {
    return isLocal()
        ? readFile()
        : new WebCall(host, uri, tls).get(Map.of("Accept", "application/json"));
  }

  /// The URL without a user and a query, which may be secrets.
  @Override
  public String toString() {
    return uri.toString().replaceFirst("//[^/@]*@", "//").replaceFirst("\\?.*", "");
  }

  private String readFile() throws IOException {
    try (Disk.File file = host.disk().openReadOnly(Path.of(uri.getPath()))) {
      ByteBuffer content = ByteBuffer.allocate((int) Math.min(MAX_BYTES, file.size()));
      file.read(content, 0);
      return StandardCharsets.UTF_8.decode(content.flip()).toString();
    }
  }
}
