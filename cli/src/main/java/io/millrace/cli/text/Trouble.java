package io.millrace.cli.text;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.message.ErrorCode;
import java.util.Locale;
import java.util.Map;

/// The entries of `docs/troubleshooting.md` that error messages point to, named as their headings.
public enum Trouble {
  A_CLIENT_CANNOT_CONNECT_OR_TIMES_OUT,
  AUTHENTICATION_FAILS,
  AUTHORIZATION_FAILS,
  NOT_ENOUGH_REPLICAS,
  A_RECORD_IS_TOO_LARGE,
  A_NODE_DOES_NOT_START,
  A_SETTING_IS_REFUSED,
  A_NODE_CANNOT_LISTEN,
  A_DATA_DIRECTORY_IS_REFUSED,
  A_NODE_CANNOT_JOIN_ITS_CLUSTER,
  A_DISK_IS_FULL_OR_HANGS;

  private static final Map<ErrorCode, Trouble> BY_ERROR =
      Map.of(
          ErrorCode.SASL_AUTHENTICATION_FAILED, AUTHENTICATION_FAILS,
          ErrorCode.TOPIC_AUTHORIZATION_FAILED, AUTHORIZATION_FAILS,
          ErrorCode.GROUP_AUTHORIZATION_FAILED, AUTHORIZATION_FAILS,
          ErrorCode.CLUSTER_AUTHORIZATION_FAILED, AUTHORIZATION_FAILS,
          ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, AUTHORIZATION_FAILS,
          ErrorCode.NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS,
          ErrorCode.MESSAGE_TOO_LARGE, A_RECORD_IS_TOO_LARGE);

  /// The page and anchor of the entry.
  public String docs() {
    return "docs/troubleshooting.md#" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Returns a message that ends with the pointer to this entry.
  public String addTo(String message) {
    return message + " (" + docs() + ")";
  }

  /// Returns the message of a failure, with a pointer if the failure has an entry.
  public static String describe(ClientException failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof ClientException.TimedOut) {
      return A_CLIENT_CANNOT_CONNECT_OR_TIMES_OUT.addTo(message);
    }
    Trouble entry =
        failure instanceof ClientException.Refused refused ? BY_ERROR.get(refused.code()) : null;
    return entry == null ? message : entry.addTo(message);
  }
}
