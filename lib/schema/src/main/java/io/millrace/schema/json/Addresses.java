package io.millrace.schema.json;

import java.net.URI;

/// The addresses in `$id` and `$ref`.
final class Addresses {
  /// The address of a schema without an `$id`. It is deep enough for references with `../`.
  static final URI BASE = URI.create("https://schema.invalid/1/2/3/4/5/6/7/8/root");

  private Addresses() {}

  /// Users write addresses with spaces and brackets, which `URI` refuses.
  static URI resolve(URI base, String reference) {
    String escaped = reference.replaceAll("[^\\w\\-.~:/?#@!$&'()*+,;=%]|%(?!\\p{XDigit}{2})", "_");
    try {
      return base.resolve(escaped);
    } catch (IllegalArgumentException e) {
      return BASE.resolve(escaped.replaceAll("\\W", "_"));
    }
  }

  static String withoutFragment(URI address) {
    // URI drops an empty authority when it resolves.
    return address.toString().split("#", 2)[0].replace(":///", ":/");
  }
}
