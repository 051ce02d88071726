package io.millrace.security.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// The content of a PEM text: certificates, and at most one private key. Text between the blocks is
/// ignored, as `openssl` writes descriptions there.
///
/// @param certificates in the order of the text
record PemText(List<X509Certificate> certificates, Optional<PrivateKey> key) {
  /// Line breaks may be missing: settings on one line have blanks in their place. There may be
  /// single hyphens, in the headers of keys that are encrypted in an old form.
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*(?:-(?!----)[^-]*)*)-----END \\1-----");

  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  /// @param name of the source, for messages
  /// @param password of the key, if it is encrypted
  static PemText read(String name, String text, Optional<String> password) throws TlsException {
    List<X509Certificate> certificates = new ArrayList<>();
    Optional<PrivateKey> key = Optional.empty();
    Matcher block = BLOCK.matcher(text);
    while (block.find()) {
      String label = block.group(1);
      if (label.endsWith("CERTIFICATE")) {
        certificates.add(certificate(name, bytes(name, block)));
      } else if (label.endsWith("PRIVATE KEY")) {
        if (key.isPresent()) {
          throw new TlsException(name + " has two private keys");
        }
        key = Optional.of(key(name, label, block, password));
      }
    }
    return new PemText(certificates, key);
  }

  private static byte[] bytes(String name, Matcher block) throws TlsException {
    try {
      return Base64.getMimeDecoder().decode(block.group(2));
    } catch (IllegalArgumentException e) {
      throw new TlsException(name + " has a damaged block " + block.group(1), e);
    }
  }

  private static X509Certificate certificate(String name, byte[] bytes) throws TlsException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(bytes));
    } catch (GeneralSecurityException e) {
      throw new TlsException(name + " has a certificate that cannot be read", e);
    }
  }

  private static PrivateKey key(String name, String label, Matcher block, Optional<String> password)
      throws TlsException {
    if (block.group(2).contains("Proc-Type")) {
      throw new TlsException(
          name
              + " has a private key in an old encrypted form; convert it with openssl pkcs8 -topk8");
    }
    byte[] bytes = bytes(name, block);
    return switch (label) {
      case "PRIVATE KEY" -> key(name, new PKCS8EncodedKeySpec(bytes));
      case "RSA PRIVATE KEY" -> key(name, new PKCS8EncodedKeySpec(OlderKeys.rsa(bytes)));
      case "EC PRIVATE KEY" ->
          key(
              name,
              new PKCS8EncodedKeySpec(
                  OlderKeys.ec(bytes)
                      .orElseThrow(
                          () -> new TlsException(name + " has a private key of no named curve"))));
      case "ENCRYPTED PRIVATE KEY" -> key(name, decrypt(name, bytes, password));
      default -> throw new TlsException(name + " has a private key of unknown kind: " + label);
    };
  }

  private static PKCS8EncodedKeySpec decrypt(String name, byte[] bytes, Optional<String> password)
      throws TlsException {
    if (password.isEmpty()) {
      throw new TlsException(
          name + " has an encrypted private key, whose password (ssl.key.password) is missing");
    }
    try {
      EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(bytes);
      String algorithm =
          info.getAlgName().equals("PBES2")
              ? info.getAlgParameters().toString() // names both of its parts
              : info.getAlgName();
      Cipher cipher = Cipher.getInstance(algorithm);
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(algorithm)
              .generateSecret(new PBEKeySpec(password.get().toCharArray())),
          info.getAlgParameters());
      return info.getKeySpec(cipher);
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException(name + " has a private key that the given password does not open", e);
    }
  }

  private static PrivateKey key(String name, PKCS8EncodedKeySpec spec) throws TlsException {
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(spec);
      } catch (InvalidKeySpecException e) {
        // of another algorithm
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }
    throw new TlsException(name + " has a private key that cannot be read");
  }
}
