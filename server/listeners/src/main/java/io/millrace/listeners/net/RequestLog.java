package io.millrace.listeners.net;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.Caller;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs a line for each request at DEBUG level, in place of Kafka's `kafka.request.logger`. It has
/// the header and the sender but not the body, which may hold passwords and records.
record RequestLog(ApiRegistry apis, Caller caller) {
  private static final Logger LOG = LoggerFactory.getLogger(RequestLog.class);

  private static final int VERSION = 2;
  private static final int CORRELATION_ID = 4;
  private static final int CLIENT_ID = 8;

  void note(ByteBuffer frame) {
    if (LOG.isDebugEnabled()) {
      short api = frame.getShort(0);
      LOG.debug(
          "{} v{} of {} bytes, correlation id {}, from client '{}' at {} as {}, listener {}",
          apis.find(api).map(ApiHandler::api).map(Enum::name).orElse("API " + api),
          frame.getShort(VERSION),
          frame.limit(),
          frame.getInt(CORRELATION_ID),
          clientId(frame),
          caller.address(),
          caller.principal(),
          caller.listener());
    }
  }

  static CharSequence clientId(ByteBuffer frame) {
    int start = CLIENT_ID + Short.BYTES;
    if (frame.limit() < start) {
      return "";
    }
    int length = Math.clamp(frame.getShort(CLIENT_ID), 0, frame.limit() - start);
    return StandardCharsets.UTF_8.decode(frame.slice(start, length));
  }
}
