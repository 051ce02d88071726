package io.millrace.listeners.login;

import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ScramCredentials;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramSalt;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Derives SCRAM salts for names without a stored credential: unknown users, users in the JAAS
/// configuration, and delegation tokens. The salts look like stored ones, and are the same on every
/// listener and node and after a restart. So a client cannot tell the three apart.
final class SyntheticSalts {
  private final CommittedMetadata metadata;
  private final byte[] secret;
  private volatile Forms known;

  private record Forms(ScramCredentials of, Map<Scram, List<ScramSalt.Form>> byMechanism) {
    static Forms in(ScramCredentials passwords) {
      Map<Scram, List<ScramSalt.Form>> forms = new EnumMap<>(Scram.class);
      for (Scram scram : Scram.values()) {
        forms.put(
            scram,
            passwords.byUser().keySet().stream()
                .flatMap(user -> passwords.find(user, scram.id()).stream())
                .map(record -> ScramSalt.Form.of(StoredCredentials.of(record)))
                .distinct()
                .toList());
      }
      return new Forms(passwords, forms);
    }
  }

  /// @param secret is the same on all nodes, and unknown to clients that have not authenticated
  SyntheticSalts(CommittedMetadata metadata, byte[] secret) {
    this.metadata = metadata;
    this.secret = secret;
    this.known = Forms.in(metadata.committed().passwords());
  }

  @SuppressWarnings("ReferenceEquality") // comparing the users would cost as much as a rescan
  ScramSalt of(Scram scram, String name) {
    ScramCredentials now = metadata.committed().passwords();
    Forms forms = known;
    if (forms.of() != now) {
      forms = Forms.in(now);
      known = forms;
    }
    return ScramSalt.fake(scram, secret, name, forms.byMechanism().getOrDefault(scram, List.of()));
  }
}
