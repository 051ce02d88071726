package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// Reads and writes the attributes of SCRAM messages: `r=nonce,s=salt,i=4096`.
final class ScramMessage {
  private ScramMessage() {}

  static Map<String, String> attributes(String text) throws LoginException {
    TreeMap<String, String> attributes = new TreeMap<>();
    for (String part : text.split(",", -1)) {
      int equals = part.indexOf('=');
      if (equals <= 0) {
        throw new LoginException("a malformed SCRAM message");
      }
      attributes.put(part.substring(0, equals), part.substring(equals + 1));
    }
    return attributes;
  }

  static String get(Map<String, String> attributes, String name) throws LoginException {
    String value = attributes.get(name);
    if (value == null) {
      throw new LoginException("a SCRAM message without '" + name + "'");
    }
    return value;
  }

  static String text(byte[] message) {
    return new String(message, StandardCharsets.UTF_8);
  }

  static byte[] bytes(String message) {
    return message.getBytes(StandardCharsets.UTF_8);
  }

  static String escape(String name) {
    return name.replace("=", "=3D").replace(",", "=2C");
  }

  static String unescape(String name) {
    return name.replace("=2C", ",").replace("=3D", "=");
  }
}
