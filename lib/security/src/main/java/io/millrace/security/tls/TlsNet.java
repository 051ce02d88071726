package io.millrace.security.tls;

import io.millrace.host.Deadline;
import io.millrace.host.Net;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.List;

/// TLS over another network.
record TlsNet(Net plain, Tls tls, TlsWork work) implements Net {
  @Override
  public Listener listen(Endpoint endpoint) throws IOException {
    return new TlsListener(plain.listen(endpoint), tls, work);
  }

  @Override
  public Connection connect(Endpoint endpoint, Deadline deadline) throws IOException {
    return tls.connect(plain.connect(endpoint, deadline));
  }

  @Override
  public List<String> addresses(String host) throws UnknownHostException {
    return plain.addresses(host);
  }

  private record TlsListener(Listener listener, Tls tls, TlsWork work) implements Listener {
    @Override
    public Endpoint endpoint() {
      return listener.endpoint();
    }

    @Override
    public Connection accept() throws IOException {
      Connection plain = listener.accept();
      try {
        return tls.accept(plain, work);
      } catch (OutOfMemoryError e) {
        plain.close();
        throw e;
      }
    }

    @Override
    public void close() throws IOException {
      listener.close();
    }
  }
}
