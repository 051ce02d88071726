package io.millrace.security.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/// Decrypts private keys as OpenSSL encrypts them. The JDK's own PBES2 lacks Triple DES, which
/// `openssl req` chooses by default, AES-192, and the traditional form.
///
/// An unsupported scheme is a `NoSuchAlgorithmException`. A wrong password is any other exception,
/// or occasionally a result that is not a key.
final class EncryptedKeys {
  private static final String PBES2 = "2a864886f70d01050d";
  private static final String PBKDF2 = "2a864886f70d01050c";
  private static final String HMAC_SHA1 = "2a864886f70d0207";

  private static final Map<String, String> DERIVATIONS =
      Map.ofEntries(
          Map.entry(HMAC_SHA1, "PBKDF2WithHmacSHA1"),
          Map.entry("2a864886f70d0208", "PBKDF2WithHmacSHA224"),
          Map.entry("2a864886f70d0209", "PBKDF2WithHmacSHA256"),
          Map.entry("2a864886f70d020a", "PBKDF2WithHmacSHA384"),
          Map.entry("2a864886f70d020b", "PBKDF2WithHmacSHA512"));

  private static final List<Scheme> SCHEMES =
      List.of(
          new Scheme("AES-128-CBC", "608648016503040102", "AES", 16),
          new Scheme("AES-192-CBC", "608648016503040116", "AES", 24),
          new Scheme("AES-256-CBC", "60864801650304012a", "AES", 32),
          new Scheme("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24));

  /// The traditional form takes this much of the initialization vector as its salt.
  private static final int SALT_BYTES = 8;

  /// A cipher, with its names in OpenSSL, in DER and in the JDK.
  private record Scheme(String name, String objectId, String algorithm, int keyBytes) {
    byte[] decrypt(byte[] key, byte[] iv, byte[] encrypted) throws GeneralSecurityException {
      Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
      cipher.init(
          Cipher.DECRYPT_MODE,
          new SecretKeySpec(key, 0, keyBytes, algorithm),
          new IvParameterSpec(iv));
      return cipher.doFinal(encrypted);
    }
  }

  private EncryptedKeys() {}

  /// Decrypts the content of a block `ENCRYPTED PRIVATE KEY` (RFC 5958, 8018).
  static byte[] pkcs8(byte[] bytes, String password) throws IOException, GeneralSecurityException {
    Der info = new Der(bytes).sequence();
    Der algorithm = info.sequence();
    if (!algorithm.objectId().equals(PBES2)) {
      return pbes1(bytes, password);
    }
    Der parameters = algorithm.sequence();
    Der derivation = parameters.sequence();
    Der encryption = parameters.sequence();
    String cipher = encryption.objectId();
    Scheme scheme = scheme(each -> each.objectId().equals(cipher));
    return scheme.decrypt(
        derive(derivation, password, scheme.keyBytes()),
        encryption.content(Der.OCTETS),
        info.content(Der.OCTETS));
  }

  private static byte[] derive(Der derivation, String password, int keyBytes)
      throws IOException, GeneralSecurityException {
    if (!derivation.objectId().equals(PBKDF2)) {
      throw new NoSuchAlgorithmException();
    }
    Der parameters = derivation.sequence();
    byte[] salt = parameters.content(Der.OCTETS);
    int iterations = parameters.integer();
    if (parameters.isAt(Der.INTEGER)) {
      parameters.integer(); // the length of the key, which follows from the cipher
    }
    String function = parameters.isAt(Der.SEQUENCE) ? parameters.sequence().objectId() : HMAC_SHA1;
    return SecretKeyFactory.getInstance(DERIVATIONS.getOrDefault(function, function))
        .generateSecret(
            new PBEKeySpec(password.toCharArray(), salt, iterations, keyBytes * Byte.SIZE))
        .getEncoded();
  }

  private static byte[] pbes1(byte[] bytes, String password)
      throws IOException, GeneralSecurityException {
    EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(bytes);
    Cipher cipher = Cipher.getInstance(info.getAlgName());
    cipher.init(
        Cipher.DECRYPT_MODE,
        SecretKeyFactory.getInstance(info.getAlgName())
            .generateSecret(new PBEKeySpec(password.toCharArray())),
        info.getAlgParameters());
    return info.getKeySpec(cipher).getEncoded();
  }

  /// Decrypts the content of a block with the header `DEK-Info: cipher,iv` (RFC 1423).
  static byte[] traditional(String cipher, String ivDigits, byte[] bytes, String password)
      throws GeneralSecurityException {
    Scheme scheme = scheme(each -> each.name().equalsIgnoreCase(cipher));
    byte[] iv = HexFormat.of().parseHex(ivDigits);
    MessageDigest md5 = MessageDigest.getInstance("MD5");
    ByteBuffer key = ByteBuffer.allocate(2 * md5.getDigestLength());
    byte[] last = {};
    while (key.hasRemaining()) {
      md5.update(last);
      md5.update(password.getBytes(StandardCharsets.UTF_8));
      md5.update(iv, 0, SALT_BYTES);
      last = md5.digest();
      key.put(last);
    }
    return scheme.decrypt(key.array(), iv, bytes);
  }

  private static Scheme scheme(Predicate<Scheme> wanted) throws NoSuchAlgorithmException {
    return SCHEMES.stream().filter(wanted).findFirst().orElseThrow(NoSuchAlgorithmException::new);
  }
}
