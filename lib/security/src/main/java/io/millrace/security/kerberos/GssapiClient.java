package io.millrace.security.kerberos;

import io.millrace.security.sasl.ClientExchange;
import io.millrace.security.sasl.LoginException;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;

/// The client side of GSSAPI (RFC 4752). The server has to prove its identity too.
final class GssapiClient implements ClientExchange {
  private final Subject subject;
  private final String what;
  private final SaslClient client;
  private final byte[] first;
  private boolean isDone;

  /// Gets a ticket for the server, from the KDC if the subject has none.
  GssapiClient(Subject subject, String service, String server) throws IOException {
    this.subject = subject;
    this.what = "Kerberos for " + service + "/" + server;
    SaslClient created =
        Gssapi.call(
            subject,
            what,
            () ->
                Sasl.createSaslClient(
                    new String[] {Gssapi.MECHANISM},
                    null,
                    service,
                    server,
                    Map.of(Sasl.QOP, "auth", Sasl.SERVER_AUTH, "true"),
                    null));
    this.client = created;
    this.first = Gssapi.call(subject, what, () -> created.evaluateChallenge(new byte[0]));
  }

  @Override
  public byte[] first() {
    return first.clone();
  }

  @Override
  public boolean isDone() {
    return isDone;
  }

  @Override
  public byte[] next(byte[] challenge) throws LoginException {
    // The JDK's client is complete before its last message is sent.
    isDone = client.isComplete();
    try {
      return isDone
          ? new byte[0]
          : Gssapi.call(
              subject,
              what,
              () -> Objects.requireNonNullElse(client.evaluateChallenge(challenge), new byte[0]));
    } catch (IOException e) {
      throw new LoginException(String.valueOf(e.getMessage()));
    }
  }
}
