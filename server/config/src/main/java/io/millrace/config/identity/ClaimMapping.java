package io.millrace.config.identity;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/// How the claims of a token become a user with groups.
///
/// @param users the first whose claim exists applies
/// @param delimiter separates the groups if their claim is one string
/// @param userinfo is asked for the groups if the token lacks their claim
public record ClaimMapping(
    List<UserClaim> users,
    Optional<ClaimPath> groups,
    String groupPrefix,
    String delimiter,
    Optional<URI> userinfo) {
  /// A claim with a user name.
  ///
  /// @param prefix empty if the operator has not chosen one
  public record UserClaim(ClaimPath path, Optional<String> prefix) {}

  public ClaimMapping withUserinfo(Optional<URI> other) {
    return new ClaimMapping(users, groups, groupPrefix, delimiter, other);
  }

  /// The prefixes of user names that the operator has chosen.
  public List<String> prefixes() {
    return users.stream().flatMap(each -> each.prefix.stream()).toList();
  }
}
