package io.millrace.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;
import org.apache.hc.core5.http.HttpEntity;
import org.jspecify.annotations.Nullable;

/// The body of one request, read within the limits of the server. Memory is charged as bytes
/// arrive, so announcing a large body holds none.
final class RequestBody extends BlockInput implements HttpRequest.Body {
  /// An unread body up to this size is skipped, to keep the connection.
  private static final int MAX_SKIPPED = 64 << 10;

  private final @Nullable HttpEntity entity;
  private final PeerSocket socket;
  private final Allowances allowances;

  /// Sends `100 Continue`; null if the client does not wait for that, or no longer.
  private @Nullable Invitation invitation;

  private @Nullable InputStream source;
  private long heldBytes;
  private boolean isAtEnd;

  interface Invitation {
    void send() throws IOException;
  }

  RequestBody(
      @Nullable HttpEntity entity,
      PeerSocket socket,
      Allowances allowances,
      @Nullable Invitation invitation) {
    this.entity = entity;
    this.socket = socket;
    this.allowances = allowances;
    this.invitation = invitation;
    this.isAtEnd = entity == null || entity.getContentLength() == 0;
  }

  @Override
  public byte[] bytes() throws IOException {
    if (entity != null && entity.getContentLength() > allowances.limits().maxBodyBytes()) {
      throw tooLarge();
    }
    return stream().readAllBytes();
  }

  @Override
  public InputStream stream() throws IOException {
    if (entity == null || source != null) {
      return this;
    }
    String encoding = Objects.requireNonNullElse(entity.getContentEncoding(), "identity");
    if (!encoding.equalsIgnoreCase("identity")) {
      throw new HttpError(
          HttpReply.UNSUPPORTED_TYPE,
          "The Content-Encoding '" + encoding + "' is not supported: send the body uncompressed.");
    }
    if (invitation != null) {
      invitation.send();
      invitation = null;
    }
    socket.restartPatience(HttpLimits.PATIENCE);
    source = entity.getContent();
    return this;
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    int count = isAtEnd || source == null ? -1 : source.read(bytes, from, length);
    if (count < 0) {
      isAtEnd = true;
      return count;
    } else if (heldBytes + count > allowances.limits().maxBodyBytes()) {
      throw tooLarge();
    }
    try {
      allowances.take(count, heldBytes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the server stops");
    }
    if (allowances.isSmall(heldBytes) && !allowances.isSmall(heldBytes + count)) {
      allowances.setHolder(socket, true);
    }
    heldBytes += count;
    return count;
  }

  @Override
  public void mark(int ignored) {
    release();
    socket.restartPatience(HttpLimits.PATIENCE);
  }

  private HttpError tooLarge() {
    return new HttpError(
            HttpReply.TOO_LARGE,
            "The request body has more than %d bytes (http.max.request.bytes). Send less at a time."
                .formatted(allowances.limits().maxBodyBytes()))
        .at(Limit.BODY_SIZE);
  }

  /// Whether the next request can be read once the rest of this body is skipped.
  boolean isSkippable() {
    return isAtEnd
        || (entity != null
            && invitation == null
            && entity.getContentLength() >= 0
            && entity.getContentLength() <= MAX_SKIPPED);
  }

  void release() {
    if (heldBytes > 0) {
      allowances.setHolder(socket, false);
      allowances.release(heldBytes);
      heldBytes = 0;
    }
  }
}
