package io.millrace.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.thirdparty.com.google.protobuf.AbstractMessage;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/// The wire format of messages between voters. The first byte is the kind of message. It is
/// followed by the engine's own message or, in a response, possibly by an error text.
final class RpcMessage {
  static final byte REQUEST_VOTE = 1;
  static final byte APPEND_ENTRIES = 2;
  static final byte INSTALL_SNAPSHOT = 3;
  static final byte START_LEADER_ELECTION = 4;

  /// Checks whether the voter is reachable. Any response will do.
  static final byte PING = 5;

  /// The content belongs to [Founders], not to the engine.
  static final byte EXCHANGE_MARKS = 6;

  /// A node that was removed from the voters asks the leader to make it an observer ([Membership]).
  /// The response names the voter that has its id at another address, if there is one.
  static final byte OBSERVE = 7;

  /// The content belongs to [Witnesses].
  static final byte PROGRESS = 8;

  /// An `AppendPart`. The response is that of [#APPEND_ENTRIES].
  static final byte APPEND_PART = 9;

  /// Asks a node to ping the voter in the content ([LinkChecks]).
  static final byte PROBE = 10;

  /// Asks a node for the address that it gives to others ([LinkChecks]).
  static final byte OWN_ADDRESS = 11;

  /// The error text for an unknown kind of request. All versions send this text.
  static final String UNKNOWN_KIND = "an unknown message of the quorum";

  static final byte ANSWER = 0;
  private static final byte FAILED = 1;
  private static final byte GROUP_MISMATCH = 2;
  private static final byte NOT_READY = 3;

  /// Names the leader, which the request is for. Earlier versions take it for an error.
  private static final byte REDIRECT = 4;

  private RpcMessage() {}

  static ByteBuffer request(byte kind, AbstractMessage content) throws IOException {
    byte[] bytes = new byte[1 + content.getSerializedSize()];
    bytes[0] = kind;
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, 1, bytes.length - 1);
    content.writeTo(out);
    out.flush();
    return ByteBuffer.wrap(bytes);
  }

  static ByteBuffer of(byte kind, ByteBuffer content) {
    return ByteBuffer.allocate(1 + content.remaining()).put(kind).put(content).flip();
  }

  static ByteBuffer ping() {
    return of(PING, ByteBuffer.allocate(0));
  }

  static ByteBuffer redirect(ByteBuffer leader) {
    return of(REDIRECT, leader);
  }

  static boolean isRedirect(ByteBuffer answer) {
    return kind(answer) == REDIRECT;
  }

  static ByteBuffer answer(ByteBuffer content) {
    return of(ANSWER, content);
  }

  static ByteBuffer answer(AbstractMessage content) throws IOException {
    return request(ANSWER, content);
  }

  static ByteBuffer error(Throwable failure) {
    byte kind =
        switch (failure) {
          case GroupMismatchException _ -> GROUP_MISMATCH;
          case ServerNotReadyException _ -> NOT_READY;
          default -> FAILED;
        };
    @Nullable String message = failure.getMessage();
    String text =
        kind == FAILED
            ? failure.getClass().getSimpleName() + ": " + message
            : String.valueOf(message);
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(1 + bytes.length).put(kind).put(bytes).flip();
  }

  /// The kind of a message; -1, which is not a valid kind, if the message is empty.
  static byte kind(ByteBuffer message) {
    return message.hasRemaining() ? message.get(message.position()) : -1;
  }

  static ByteBuffer content(ByteBuffer message) throws IOException {
    if (!message.hasRemaining()) {
      throw new IOException("an empty message of the quorum");
    }
    return message.slice(message.position() + 1, message.remaining() - 1);
  }

  /// Whether a response says that the other voter does not know the kind of the request, because it
  /// runs an earlier version.
  static boolean isUnknownKind(ByteBuffer answer) throws IOException {
    return kind(answer) == FAILED
        && StandardCharsets.UTF_8.decode(content(answer)).toString().endsWith(UNKNOWN_KIND);
  }

  /// Returns the content of a response, or throws its error.
  static ByteBuffer answered(ByteBuffer message) throws IOException {
    byte kind = kind(message);
    ByteBuffer content = content(message);
    if (kind == ANSWER) {
      return content;
    }
    String text = StandardCharsets.UTF_8.decode(content).toString();
    throw switch (kind) {
      case GROUP_MISMATCH -> new GroupMismatchException(text);
      case NOT_READY -> new ServerNotReadyException(text);
      default -> new IOException(text);
    };
  }
}
