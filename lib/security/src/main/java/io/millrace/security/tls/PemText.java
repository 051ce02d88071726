package io.millrace.security.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The content of a PEM text: certificates, and at most one private key. Text between the blocks is
/// ignored, as `openssl` writes descriptions there.
///
/// @param certificates in the order of the text
/// @param revocations the certificate revocation lists
record PemText(
    List<X509Certificate> certificates, Optional<PrivateKey> key, List<X509CRL> revocations) {
  /// Line breaks may be missing, because single-line settings use spaces instead. Single hyphens
  /// occur in the headers of traditionally encrypted keys.
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*(?:-(?!----)[^-]*)*)-----END \\1-----");

  /// The headers of a key that is encrypted in the traditional form.
  private static final Pattern ENCRYPTION =
      Pattern.compile(
          "\\s*Proc-Type:\\s*4,ENCRYPTED\\s+DEK-Info:\\s*([\\w-]+),((?:\\p{XDigit}{16}){1,2})\\s");

  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  /// @param name of the source, for messages
  /// @param password of the key, if it is encrypted
  static PemText read(String name, String text, Optional<String> password) throws TlsException {
    List<X509Certificate> certificates = new ArrayList<>();
    Optional<PrivateKey> key = Optional.empty();
    List<X509CRL> revocations = new ArrayList<>();
    Matcher block = BLOCK.matcher(text);
    while (block.find()) {
      String label = block.group(1);
      if (label.endsWith("CERTIFICATE")) {
        certificates.add(certificate(name, bytes(name, label, block.group(2))));
      } else if (label.endsWith("CRL")) {
        revocations.add(revocations(name, bytes(name, label, block.group(2))));
      } else if (label.endsWith("PRIVATE KEY")) {
        if (key.isPresent()) {
          throw new TlsException(name + " has two private keys");
        }
        key = Optional.of(key(name, label, block.group(2), password));
      }
    }
    return new PemText(certificates, key, revocations);
  }

  private static X509CRL revocations(String name, byte[] bytes) throws TlsException {
    try {
      return (X509CRL)
          CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(bytes));
    } catch (GeneralSecurityException e) {
      throw new TlsException(name + " has a certificate revocation list that cannot be read", e);
    }
  }

  private static byte[] bytes(String name, String label, String content) throws TlsException {
    try {
      return Base64.getMimeDecoder().decode(content);
    } catch (IllegalArgumentException e) {
      throw new TlsException(name + " has a damaged block " + label, e);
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

  private static PrivateKey key(
      String name, String label, String content, Optional<String> password) throws TlsException {
    Matcher headers = ENCRYPTION.matcher(content);
    boolean isTraditional = headers.lookingAt();
    byte[] bytes = bytes(name, label, isTraditional ? content.substring(headers.end()) : content);
    if (!isTraditional && !label.equals("ENCRYPTED PRIVATE KEY")) {
      return key(name, label, bytes);
    }
    if (password.isEmpty()) {
      throw new TlsException(
          name + " has an encrypted private key, whose password (ssl.key.password) is missing");
    }
    try {
      return isTraditional
          ? key(
              name,
              label,
              EncryptedKeys.traditional(headers.group(1), headers.group(2), bytes, password.get()))
          : key(name, "PRIVATE KEY", EncryptedKeys.pkcs8(bytes, password.get()));
    } catch (NoSuchAlgorithmException e) {
      throw new TlsException(
          name
              + " has a private key with an unsupported encryption; convert it with openssl pkcs8"
              + " -topk8 -v2 aes-256-cbc",
          e);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      // A wrong password may also decrypt to bytes that are not a key.
      throw new TlsException(
          name + " has a private key that the configured password does not decrypt", e);
    }
  }

  private static PrivateKey key(String name, String label, byte[] bytes) throws TlsException {
    byte[] pkcs8 =
        switch (label) {
          case "PRIVATE KEY" -> bytes;
          case "RSA PRIVATE KEY" -> LegacyKeys.rsa(bytes);
          case "EC PRIVATE KEY" ->
              LegacyKeys.ec(bytes)
                  .orElseThrow(
                      () -> new TlsException(name + " has a private key without a named curve"));
          default -> throw new TlsException(name + " has a private key of unknown kind: " + label);
        };
    return key(name, new PKCS8EncodedKeySpec(pkcs8));
  }

  private static PrivateKey key(String name, PKCS8EncodedKeySpec spec) throws TlsException {
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(spec);
      } catch (InvalidKeySpecException e) {
        // the key uses another algorithm
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }
    throw new TlsException(name + " has a private key that cannot be read");
  }
}
