package io.millrace.cli.environment;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// As much of ZooKeeper's protocol as it takes to create and read one node. Messages, strings and
/// bytes begin with their length in four bytes.
final class ZooKeeperNode {
  private static final int TIMEOUT_MS = 4_000;
  private static final int MAX_BYTES = 64 << 10;
  private static final int CREATE = 1;
  private static final int GET_DATA = 4;
  private static final int NODE_EXISTS = -110;
  private static final int ALL_PERMISSIONS = 31;
  private static final int PASSWORD_BYTES = 16;

  /// The request id and the transaction id, which precede the error code of a response.
  private static final int ERROR_AT = 4 + 8;

  private ZooKeeperNode() {}

  /// Creates a persistent node with this text, unless it exists. Returns the text that it has then.
  static String createOrRead(InetSocketAddress address, String path, String text)
      throws IOException {
    if (address.isUnresolved()) {
      throw new UnknownHostException("there is no host " + address.getHostString());
    }
    try (Socket socket = new Socket()) {
      socket.connect(address, TIMEOUT_MS);
      socket.setSoTimeout(TIMEOUT_MS);
      // The protocol's version, the last transaction, the timeout, and no session to resume.
      ByteBuffer connect = message().putInt(0).putLong(0).putInt(TIMEOUT_MS).putLong(0);
      call(socket, connect.putInt(PASSWORD_BYTES).put(new byte[PASSWORD_BYTES]));

      ByteBuffer create = put(put(message().putInt(1).putInt(CREATE), path), text);
      put(put(create.putInt(1).putInt(ALL_PERMISSIONS), "world"), "anyone").putInt(0);
      int error = call(socket, create).getInt(ERROR_AT);
      if (error != NODE_EXISTS) {
        check(error);
        return text;
      }
      ByteBuffer data = call(socket, put(message().putInt(2).putInt(GET_DATA), path).put((byte) 0));
      check(data.position(ERROR_AT).getInt());
      int length = Math.max(0, data.getInt());
      return StandardCharsets.UTF_8.decode(data.slice(data.position(), length)).toString();
    } catch (IndexOutOfBoundsException | BufferUnderflowException | IllegalArgumentException e) {
      throw new IOException("it does not answer as a ZooKeeper does", e);
    }
  }

  private static void check(int error) throws IOException {
    if (error != 0) {
      throw new IOException("it answers with error " + error);
    }
  }

  private static ByteBuffer message() {
    return ByteBuffer.allocate(MAX_BYTES).position(Integer.BYTES);
  }

  private static ByteBuffer put(ByteBuffer message, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return message.putInt(bytes.length).put(bytes);
  }

  private static ByteBuffer call(Socket socket, ByteBuffer request) throws IOException {
    request.putInt(0, request.position() - Integer.BYTES);
    byte[] bytes = new byte[request.position()];
    request.get(0, bytes);
    socket.getOutputStream().write(bytes);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return ByteBuffer.wrap(in.readNBytes(Math.clamp(in.readInt(), 0, MAX_BYTES)));
  }
}
