package io.millrace.listeners.login;

import io.millrace.host.Clock;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.security.sasl.Scram;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/// The stored credentials and delegation tokens that connections have authenticated with. A
/// connection is closed when its credential is deleted; a changed password leaves it open, as in
/// Kafka. There is at most one entry for each credential in the metadata. Safe for use by several
/// tasks.
final class Grants {
  private final CommittedMetadata metadata;
  private final Clock clock;
  private final ConcurrentSkipListMap<String, Grant> inUse = new ConcurrentSkipListMap<>();

  /// The state shared by all connections with one credential.
  final class Grant {
    private final Predicate<ClusterImage> exists;

    /// Older images say nothing about the credential.
    private final long sinceOffset = metadata.committed().offset();

    /// Stays set if a user of the same name is created again.
    private volatile boolean isRevoked;

    private Grant(Predicate<ClusterImage> exists) {
      this.exists = exists;
    }

    boolean holds() {
      return !isRevoked && exists.test(metadata.committed());
    }
  }

  Grants(CommittedMetadata metadata, Clock clock) {
    this.metadata = metadata;
    this.clock = clock;
  }

  /// @param scram empty for PLAIN, which accepts the password of either mechanism
  Grant ofUser(String user, Optional<Scram> scram) {
    return grant(
        scram.map(Scram::mechanism).orElse("PLAIN") + " " + user,
        image ->
            scram.isPresent()
                ? image.passwords().find(user, scram.get().id()).isPresent()
                : !image.passwords().of(user).isEmpty());
  }

  Grant ofToken(String id) {
    return grant(
        "token " + id,
        image ->
            image
                .tokens()
                .find(id)
                .filter(token -> token.expirationTimestamp() >= clock.wallMs())
                .isPresent());
  }

  private Grant grant(String key, Predicate<ClusterImage> exists) {
    return inUse.computeIfAbsent(key, _ -> new Grant(exists));
  }

  /// Revokes the grants whose credentials are missing from an image.
  void update(ClusterImage image) {
    inUse.forEach(
        (key, grant) -> {
          if (image.offset() >= grant.sinceOffset && !grant.exists.test(image)) {
            grant.isRevoked = true;
            inUse.remove(key, grant);
          }
        });
  }
}
