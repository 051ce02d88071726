package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The server side of PLAIN.
public final class PlainServer implements ServerExchange {
  private final Passwords passwords;
  private Optional<String> user = Optional.empty();

  /// Checks passwords.
  @FunctionalInterface
  public interface Passwords {
    /// Whether a user has this password.
    boolean test(String user, String password) throws LoginException;
  }

  public PlainServer(Passwords passwords) {
    this.passwords = passwords;
  }

  @Override
  public byte[] respond(byte[] message) throws LoginException {
    String[] parts = new String(message, StandardCharsets.UTF_8).split("\0", -1);
    if (parts.length != 3) {
      throw new LoginException("a malformed PLAIN message");
    }
    String name = parts[1];
    if (name.isEmpty() || parts[2].isEmpty()) {
      throw new LoginException("a PLAIN message without a user or a password");
    }
    if (!parts[0].isEmpty() && !parts[0].equals(name)) {
      throw new LoginException("user " + name + " asks to act as another user");
    }
    if (!passwords.test(name, parts[2])) {
      throw new LoginException("wrong user or password: " + name);
    }
    user = Optional.of(name);
    return new byte[0];
  }

  @Override
  public Optional<String> user() {
    return user;
  }
}
