package io.millrace.security;

import io.millrace.security.tls.StoreSource;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/// The test keys and certificates. The `make` script next to them describes each one.
public final class TestKeys {
  private TestKeys() {}

  public static Path file(String name) {
    URL resource = Objects.requireNonNull(TestKeys.class.getResource("/keys/" + name), name);
    try {
      return Path.of(resource.toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /// A PEM file.
  public static StoreSource pem(String name) {
    return StoreSource.pem(file(name));
  }

  /// A file whose password is `secret`.
  public static StoreSource store(String type, String name) {
    return new StoreSource(
        type, Optional.of(file(name)), Optional.empty(), Optional.of("secret"), Optional.empty());
  }
}
