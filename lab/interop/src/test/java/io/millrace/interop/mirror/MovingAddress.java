package io.millrace.interop.mirror;

import io.millrace.host.Net;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/// A local port that leads to one broker and later to another, like a name in DNS.
final class MovingAddress implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private volatile String target;

  MovingAddress(String target) throws IOException {
    this.target = target;
    Thread.startVirtualThread(this::accept);
  }

  void pointTo(String broker) {
    target = broker;
  }

  private void accept() {
    try (Socket client = server.accept()) {
      Thread.startVirtualThread(this::accept);
      Socket broker = new Socket(server.getInetAddress(), Net.Endpoint.parse(target).port());
      Thread.startVirtualThread(() -> relay(client, broker));
      relay(broker, client);
    } catch (IOException _) {
      // The broker is down, or this address is closed.
    }
  }

  private static void relay(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // One side has closed, and the other sees that now.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }

  @Override
  public String toString() {
    return "127.0.0.1:" + server.getLocalPort();
  }
}
