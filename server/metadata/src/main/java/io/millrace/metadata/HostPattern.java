package io.millrace.metadata;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The host of an ACL: an IP address, or a subnet in CIDR notation (KIP-1276). Addresses are
/// compared numerically, so every IPv6 notation matches. As in Kafka, an IPv6 subnet matches no
/// IPv4 clients, and an IPv4-mapped address counts as its IPv4 address.
public final class HostPattern {
  /// Stricter than the JDK, which also reads `10.1` as an address.
  private static final Pattern FORM =
      Pattern.compile(
          "(\\d{1,3}(?:\\.\\d{1,3}){3}|[\\p{XDigit}.]*:[\\p{XDigit}:.]*)(?:%[\\w.-]+|/(\\d{1,3}))?");

  private final byte[] address;
  private final int prefixBits;

  private HostPattern(byte[] address, int prefixBits) {
    this.address = address;
    this.prefixBits = prefixBits;
  }

  /// Parses an address or a subnet; empty for anything else. Never looks up a name. The zone of an
  /// address, as in `fe80::1%eth0`, is dropped.
  public static Optional<HostPattern> parse(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      return Optional.empty();
    }
    InetAddress parsed;
    try {
      parsed = InetAddress.ofLiteral(form.group(1));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    byte[] address = parsed.getAddress();
    int allBits = address.length * Byte.SIZE;
    if (form.group(2) == null) {
      return Optional.of(new HostPattern(address, allBits));
    }
    // It would be ambiguous whether the prefix length refers to IPv4 or IPv6.
    boolean isMapped = parsed instanceof Inet4Address && text.contains(":");
    int prefixBits = Integer.parseInt(form.group(2));
    return isMapped || prefixBits > allBits
        ? Optional.empty()
        : Optional.of(new HostPattern(address, prefixBits));
  }

  /// Whether this pattern matches every address that `other` matches.
  public boolean contains(HostPattern other) {
    if (address.length != other.address.length || other.prefixBits < prefixBits) {
      return false;
    }
    int whole = prefixBits / Byte.SIZE;
    int rest = prefixBits % Byte.SIZE;
    return Arrays.equals(address, 0, whole, other.address, 0, whole)
        && (rest == 0
            || ((address[whole] ^ other.address[whole]) & 0xff) >> (Byte.SIZE - rest) == 0);
  }
}
