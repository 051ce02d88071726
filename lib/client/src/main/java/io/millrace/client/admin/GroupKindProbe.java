package io.millrace.client.admin;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.message.ErrorCode;
import java.util.Optional;
import java.util.function.Supplier;

/// Asks for a group with the request of one kind of group, when its kind is not known.
final class GroupKindProbe {
  private GroupKindProbe() {}

  /// Returns the response; empty if the coordinator has no group of that kind with the id.
  static <T> Optional<T> ask(Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (ClientException.Refused e) {
      // The coordinator may run an older version, or have the protocol switched off.
      if (e.code() == ErrorCode.GROUP_ID_NOT_FOUND || e.code() == ErrorCode.UNSUPPORTED_VERSION) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
