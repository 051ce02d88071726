package io.millrace.security.tls;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/// The source of keys or certificates: a file, or inline text in the settings.
///
/// @param type `PEM`, `PKCS12` or `JKS`
/// @param file the file; one of type PEM may hold a key and certificates in any order
/// @param text inline PEM text from the settings
/// @param password of the file
/// @param keyPassword of the private key, if it has one of its own
public record StoreSource(
    String type,
    Optional<Path> file,
    Optional<String> text,
    Optional<String> password,
    Optional<String> keyPassword) {

  /// Keys or certificates in a PEM file.
  public static StoreSource pem(Path file) {
    return new StoreSource(
        "PEM", Optional.of(file), Optional.empty(), Optional.empty(), Optional.empty());
  }

  /// Keys or certificates as PEM text.
  public static StoreSource pem(String text) {
    return new StoreSource(
        "PEM", Optional.empty(), Optional.of(text), Optional.empty(), Optional.empty());
  }

  boolean isPem() {
    return type.toUpperCase(Locale.ROOT).equals("PEM");
  }

  /// For messages; contains no secrets.
  @Override
  public String toString() {
    return file.map(Path::toString).orElse("the " + type + " text in the settings");
  }
}
