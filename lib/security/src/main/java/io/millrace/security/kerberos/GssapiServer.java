package io.millrace.security.kerberos;

import io.millrace.security.sasl.LoginException;
import io.millrace.security.sasl.ServerExchange;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// The server side of GSSAPI (RFC 4752), without a security layer. It needs no KDC, and the JDK
/// reads the keytab again when that changes.
public final class GssapiServer implements ServerExchange {
  private final Service service;
  private @Nullable SaslServer server;
  private Optional<String> user = Optional.empty();

  /// The identity of a node in Kerberos.
  ///
  /// @param principal as `kafka/host@REALM`
  /// @param keytab empty for the default of `krb5.conf`
  public record Service(String principal, Optional<String> keytab, NameRules rules) {
    private KeyTab keys() {
      KerberosPrincipal own = new KerberosPrincipal(principal);
      return keytab
          .map(path -> KeyTab.getInstance(own, new File(path)))
          .orElseGet(() -> KeyTab.getInstance(own));
    }

    /// The first part of the principal.
    public String name() {
      return principal.split("[/@]", 2)[0];
    }

    /// The user that a client with this node's principal would be.
    public Optional<String> ownUser() {
      return rules.find(new KerberosPrincipal(principal).getName(), defaultRealm());
    }

    /// Throws if the keytab has no key for the principal.
    public void check() throws IOException {
      if (Gssapi.call(
          new Subject(),
          "the Kerberos principal " + principal,
          () -> keys().getKeys(new KerberosPrincipal(principal)).length == 0)) {
        throw new IOException(
            "%s cannot be read, or has no key for %s. 'klist -k' lists its keys"
                .formatted(
                    keytab.map(path -> "the keytab " + path).orElse("the default keytab"),
                    principal));
      }
    }

    /// Without one in `krb5.conf`, the node's own realm is the default.
    private String defaultRealm() {
      try {
        return new KerberosPrincipal("any").getRealm();
      } catch (IllegalArgumentException e) {
        return new KerberosPrincipal(principal).getRealm();
      }
    }
  }

  public GssapiServer(Service service) {
    this.service = service;
  }

  @Override
  public byte[] respond(byte[] message) throws LoginException {
    Subject subject =
        new Subject(
            false,
            Set.of(new KerberosPrincipal(service.principal)),
            Set.of(),
            Set.of(service.keys()));
    byte[] response;
    try {
      response = Gssapi.call(subject, "Kerberos as " + service.principal, () -> step(message));
    } catch (LoginException e) {
      throw e;
    } catch (IOException e) {
      throw LoginException.temporary(String.valueOf(e.getMessage()));
    }
    if (server != null && server.isComplete()) {
      String client = server.getAuthorizationID();
      user = service.rules.find(client, service.defaultRealm());
      if (user.isEmpty()) {
        throw new LoginException(
            "no rule of sasl.kerberos.principal.to.local.rules gives a user name for " + client);
      }
    }
    return response;
  }

  private byte[] step(byte[] message) throws IOException {
    if (server == null) {
      // Without a host name nothing is looked up. The keys are those of one principal anyway.
      server =
          Sasl.createSaslServer(
              Gssapi.MECHANISM,
              service.name(),
              null,
              Map.of(Sasl.QOP, "auth"),
              GssapiServer::authorize);
    }
    return Objects.requireNonNullElse(server.evaluateResponse(message), new byte[0]);
  }

  /// As in Kafka, a client is the principal of its ticket, whatever it asks to be.
  private static void authorize(Callback[] callbacks) {
    for (Callback callback : callbacks) {
      if (callback instanceof AuthorizeCallback asked) {
        asked.setAuthorized(true);
        asked.setAuthorizedID(asked.getAuthenticationID());
      }
    }
  }

  @Override
  public Optional<String> user() {
    return user;
  }
}
