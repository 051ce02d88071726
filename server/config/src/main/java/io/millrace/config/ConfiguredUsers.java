package io.millrace.config;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The users in the JAAS configuration of a listener, with their passwords.
///
/// @param listed the users listed for clients
/// @param ofNodes the users that a node would authenticate as. They are valid only on an inter-node
///   listener, because guides put such a line with a well-known password on every listener
/// @param admitsStored whether stored users that are not among these can authenticate
public record ConfiguredUsers(
    SortedMap<String, String> listed, SortedMap<String, String> ofNodes, boolean admitsStored) {
  public static final ConfiguredUsers NONE =
      new ConfiguredUsers(Collections.emptySortedMap(), Collections.emptySortedMap(), true);

  /// The passwords that are valid on the listener, by user.
  public SortedMap<String, String> passwords(boolean isForNodes) {
    TreeMap<String, String> passwords = new TreeMap<>(listed);
    if (isForNodes) {
      ofNodes.forEach(passwords::putIfAbsent);
    }
    return passwords;
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return "users " + passwords(true).keySet();
  }
}
