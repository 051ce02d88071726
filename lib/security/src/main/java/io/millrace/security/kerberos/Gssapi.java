package io.millrace.security.kerberos;

import io.millrace.security.sasl.LoginException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.concurrent.Callable;
import javax.security.auth.Subject;

/// What both ends of GSSAPI share.
public final class Gssapi {
  public static final String MECHANISM = "GSSAPI";
  public static final String LOGIN_MODULE = "com.sun.security.auth.module.Krb5LoginModule";

  private Gssapi() {}

  /// Runs a step with the credentials of a subject. A failure of the network or of a replay cache
  /// is an ordinary `IOException`, which clients retry. Others are a [LoginException].
  static <T> T call(Subject subject, String what, Callable<T> step) throws IOException {
    try {
      return Subject.callAs(subject, step);
    } catch (RuntimeException e) {
      String reason = "";
      boolean isTemporary = false;
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        // The innermost message of an error from the KDC only says that it is no ticket.
        reason =
            reason.matches(".*\\(\\d{1,2}\\)[^)]*") || cause.getMessage() == null
                ? reason
                : cause.getMessage().strip();
        isTemporary |=
            cause instanceof SocketException
                || cause instanceof SocketTimeoutException
                || cause instanceof UnknownHostException;
      }
      String message = what + ": " + reason + remedy(reason);
      throw isTemporary || reason.contains("(34)") || reason.contains("(29)")
          ? new IOException(message, e)
          : new LoginException(message);
    }
  }

  private static String remedy(String reason) {
    if (reason.contains("(37)") || reason.contains("(33)")) {
      return ". Synchronize the clocks of the client, the node and the KDC";
    } else if (reason.contains("(7)")) {
      return ". Connect by the host name in the node's principal; addresses are not looked up";
    } else if (reason.contains("Checksum failed")
        || reason.contains("key of appropriate type")
        || reason.contains("(44)")) {
      return ". The ticket is for another principal, or the keytab lacks its key";
    } else if (reason.startsWith("Unable to obtain")) {
      return ". Run kinit, or check keyTab and principal in the JAAS configuration";
    }
    return "";
  }
}
