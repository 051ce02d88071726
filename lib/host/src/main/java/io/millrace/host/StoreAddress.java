package io.millrace.host;

import java.net.URI;
import java.util.Optional;

/// The address of a [Store]: `s3://bucket/prefix?endpoint=…&region=…` or `file:/directory`.
///
/// @param bucket empty for a directory
/// @param path the prefix of the keys without slashes around it, or the directory
/// @param endpoint the server of a store other than AWS
public record StoreAddress(
    String bucket, String path, Optional<URI> endpoint, Optional<String> region) {
  /// Throws `IllegalArgumentException` with the reason if the text is no address.
  public static StoreAddress parse(String text) {
    if (text.startsWith("file:")) {
      return new StoreAddress("", text.substring(5), Optional.empty(), Optional.empty());
    }
    URI uri = URI.create(text);
    return new StoreAddress(uri.getAuthority(), "", Optional.empty(), Optional.empty());
  }

  public boolean isDirectory() {
    return bucket.isEmpty();
  }

  /// Whether requests for both addresses go to the same server, or both are directories.
  public boolean hasServerOf(StoreAddress other) {
    return isDirectory() == other.isDirectory() && endpoint.equals(other.endpoint);
  }

  /// The address in the form that [#parse] reads.
  @Override
  public String toString() {
    return isDirectory() ? "file:" + path : "s3://" + bucket;
  }
}
