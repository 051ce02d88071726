package io.millrace.security.sasl;

import java.util.function.Supplier;

/// How a program proves to the nodes of a cluster who it is.
public interface Credentials {
  /// The name of the SASL mechanism.
  String mechanism();

  /// Begins a login.
  ///
  /// @param nonce random text of printable characters other than commas
  ClientExchange begin(String nonce);

  /// A user name and a password, which the nodes never see.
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

  /// A delegation token (KIP-48), whose owner the program then is.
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

  /// A token of somebody whom the nodes trust (OAUTHBEARER).
  ///
  /// @param token gives one that is valid now; it is asked for each login
  static Credentials token(Supplier<String> token) {
    return new Credentials() {
      @Override
      public String mechanism() {
        return TokenServer.MECHANISM;
      }

      @Override
      public ClientExchange begin(String nonce) {
        return new TokenClient(token.get());
      }
    };
  }

  /// A user name and a password, which the nodes see.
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
