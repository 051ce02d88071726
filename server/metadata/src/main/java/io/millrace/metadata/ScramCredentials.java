package io.millrace.metadata;

import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveUserScramCredentialRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The users of the cluster and their SCRAM credentials (KIP-554): a part of [Clients].
///
/// @param byUser each user's credentials by SCRAM mechanism id, at least one
public record ScramCredentials(
    PSortedMap<String, PSortedMap<Byte, UserScramCredentialRecord>> byUser) {
  static final ScramCredentials NONE = new ScramCredentials(TreePMap.empty());

  /// The credential of a user for a SCRAM mechanism.
  public Optional<UserScramCredentialRecord> find(String user, byte mechanism) {
    return Optional.ofNullable(of(user).get(mechanism));
  }

  /// The credentials of a user, by mechanism. Empty if there is no such user.
  public PSortedMap<Byte, UserScramCredentialRecord> of(String user) {
    @Nullable PSortedMap<Byte, UserScramCredentialRecord> found = byUser.get(user);
    return found == null ? TreePMap.empty() : found;
  }

  ScramCredentials apply(UserScramCredentialRecord record) {
    return new ScramCredentials(
        byUser.plus(record.name(), of(record.name()).plus(record.mechanism(), record)));
  }

  ScramCredentials apply(RemoveUserScramCredentialRecord record) {
    PSortedMap<Byte, UserScramCredentialRecord> left = of(record.name()).minus(record.mechanism());
    return new ScramCredentials(
        left.isEmpty() ? byUser.minus(record.name()) : byUser.plus(record.name(), left));
  }

  /// The records that rebuild these credentials from scratch.
  List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    byUser.values().forEach(each -> records.addAll(each.values()));
    return records;
  }

  /// Reveals no secret.
  @Override
  public String toString() {
    return "passwords of " + byUser.size() + " users";
  }
}
