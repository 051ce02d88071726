package io.millrace.security.sasl;

import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;

/// The client side of SCRAM. It proves that it knows the password without sending it, and verifies
/// that the server knows it too.
public final class ScramClient implements ClientExchange {
  private static final String NO_CHANNEL_BINDING = "n,,";

  private final Scram scram;
  private final String password;
  private final String firstBare;
  private final String nonce;
  private byte[] serverSignature = {};
  private boolean isDone;

  /// @param nonce random text of printable characters other than commas
  public ScramClient(Scram scram, String user, String password, String nonce) {
    this(scram, user, password, nonce, false);
  }

  /// @param isToken whether `user` is the id of a delegation token
  ScramClient(Scram scram, String user, String password, String nonce, boolean isToken) {
    this.scram = scram;
    this.password = password;
    this.nonce = nonce;
    this.firstBare =
        "n=" + ScramMessage.escape(user) + ",r=" + nonce + (isToken ? ",tokenauth=true" : "");
  }

  @Override
  public byte[] first() {
    return ScramMessage.bytes(NO_CHANNEL_BINDING + firstBare);
  }

  @Override
  public boolean isDone() {
    return isDone;
  }

  @Override
  public byte[] next(byte[] challenge) throws LoginException {
    String message = ScramMessage.text(challenge);
    Map<String, String> attributes = ScramMessage.attributes(message);
    if (serverSignature.length == 0) {
      return prove(message, attributes);
    }
    byte[] signature = decode(ScramMessage.get(attributes, "v"));
    if (!MessageDigest.isEqual(signature, serverSignature)) {
      throw new LoginException("the server does not know the password");
    }
    isDone = true;
    return new byte[0];
  }

  private byte[] prove(String serverFirst, Map<String, String> attributes) throws LoginException {
    String fullNonce = ScramMessage.get(attributes, "r");
    byte[] salt = decode(ScramMessage.get(attributes, "s"));
    int iterations = iterations(ScramMessage.get(attributes, "i"));
    if (!fullNonce.startsWith(nonce) || fullNonce.length() == nonce.length()) {
      throw new LoginException("the server's nonce does not match the client's");
    }
    String withoutProof =
        "c="
            + Base64.getEncoder().encodeToString(ScramMessage.bytes(NO_CHANNEL_BINDING))
            + ",r="
            + fullNonce;
    String said = firstBare + "," + serverFirst + "," + withoutProof;
    byte[] salted = scram.saltedPassword(password, salt, iterations);
    byte[] clientKey = scram.clientKey(salted);
    byte[] proof = Scram.xor(clientKey, scram.hmac(scram.hash(clientKey), said));
    serverSignature = scram.hmac(scram.serverKey(salted), said);
    return ScramMessage.bytes(withoutProof + ",p=" + Base64.getEncoder().encodeToString(proof));
  }

  private static int iterations(String text) throws LoginException {
    try {
      int iterations = Integer.parseInt(text);
      // Without an upper bound, a server could keep its clients busy indefinitely.
      if (iterations >= Scram.MIN_ITERATIONS && iterations <= 100 * Scram.MAX_ITERATIONS) {
        return iterations;
      }
    } catch (NumberFormatException e) {
      // rejected below
    }
    throw new LoginException("the server asks for " + text + " iterations");
  }

  static byte[] decode(String base64) throws LoginException {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new LoginException("a malformed SCRAM message");
    }
  }
}
