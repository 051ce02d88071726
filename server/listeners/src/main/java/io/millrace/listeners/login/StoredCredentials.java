package io.millrace.listeners.login;

import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.security.sasl.ScramCredential;
import java.nio.ByteBuffer;

/// Reads the SCRAM credentials in the metadata.
final class StoredCredentials {
  private StoredCredentials() {}

  static ScramCredential of(UserScramCredentialRecord record) {
    return new ScramCredential(
        bytes(record.salt()),
        bytes(record.storedKey()),
        bytes(record.serverKey()),
        record.iterations());
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
