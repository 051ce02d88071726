package io.millrace.listeners.login;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.DelegationTokenRecord;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The secrets of delegation tokens, derived from their ids and `delegation.token.secret.key`.
public final class TokenSecrets {
  private static final String ALGORITHM = "HmacSHA512";

  private final SecretKeySpec key;

  private TokenSecrets(SecretKeySpec key) {
    this.key = key;
  }

  /// Empty if no key is configured, which disables delegation tokens.
  public static Optional<TokenSecrets> of(Optional<String> key) {
    byte[] bytes = key.orElse("").getBytes(StandardCharsets.UTF_8);
    return bytes.length == 0
        ? Optional.empty()
        : Optional.of(new TokenSecrets(new SecretKeySpec(bytes, ALGORITHM)));
  }

  public byte[] of(String tokenId) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return mac.doFinal(tokenId.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // every JDK has it
    }
  }

  /// The password that a client authenticates with.
  String password(String tokenId) {
    return Base64.getEncoder().encodeToString(of(tokenId));
  }

  /// The token with this secret.
  public Optional<DelegationTokenRecord> find(ClusterImage image, byte[] secret) {
    return image.tokens().byId().values().stream()
        .filter(token -> MessageDigest.isEqual(of(token.tokenId()), secret))
        .findFirst();
  }
}
