package io.millrace.security.sasl;

import io.millrace.host.Host;
import java.io.IOException;
import java.util.function.Supplier;

/// The SASL credentials with which a client authenticates to the nodes of a cluster.
public interface Credentials {
  /// The name of the SASL mechanism.
  String mechanism();

  /// Begins an authentication exchange.
  ///
  /// @param nonce random text of printable characters other than commas
  ClientExchange begin(String nonce);

  /// Begins an exchange with the node whose host name is `server`. Connections call this overload.
  default ClientExchange begin(Host host, String server, String nonce) throws IOException {
    return begin(nonce);
  }

  /// SCRAM with a user name and a password. The password is never sent to the nodes.
  static Credentials scram(Scram scram, String user, String password) {
    return new Credentials() {
      @Override
      public String mechanism() {
        return scram.mechanism();
      }

      @Override
      public ClientExchange begin(String nonce) {
        return new ScramClient(scram, user, password, nonce);
      }
    };
  }

  /// A delegation token (KIP-48). The client authenticates as its owner.
  ///
  /// @param hmac the secret of the token in Base64
  static Credentials delegationToken(Scram scram, String id, String hmac) {
    return new Credentials() {
      @Override
      public String mechanism() {
        return scram.mechanism();
      }

      @Override
      public ClientExchange begin(String nonce) {
        return new ScramClient(scram, id, hmac, nonce, true);
      }
    };
  }

  /// An OAuth bearer token from an issuer that the nodes trust (OAUTHBEARER).
  ///
  /// @param token supplies a currently valid token; called for each authentication
  static Credentials token(Supplier<String> token) {
    return new Credentials() {
      @Override
      public String mechanism() {
        return OAuthBearerServer.MECHANISM;
      }

      @Override
      public ClientExchange begin(String nonce) {
        return new OAuthBearerClient(token.get());
      }
    };
  }

  /// PLAIN with a user name and a password. The password is sent to the nodes.
  static Credentials plain(String user, String password) {
    return new Credentials() {
      @Override
      public String mechanism() {
        return "PLAIN";
      }

      @Override
      public ClientExchange begin(String nonce) {
        return new PlainClient(user, password);
      }
    };
  }
}
