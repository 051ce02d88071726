package io.millrace.metadata.controller.access;

import io.millrace.metadata.ScramCredentials;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveUserScramCredentialRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Adds, changes and removes SCRAM credentials (KIP-554). The changes to one user are atomic.
///
/// @param refused users whose part of the request is not valid, with the reason
public record AlterScramCredentials(
    List<Removal> removals,
    List<UserScramCredentialRecord> changes,
    SortedMap<String, Outcome> refused)
    implements Command<SortedMap<String, Outcome>> {

  /// Removes a user's credential for one SCRAM mechanism. Removing the last one removes the user.
  public record Removal(String user, byte mechanism) {}

  private record Subject(String user, byte mechanism) {}

  @Override
  public Decision<SortedMap<String, Outcome>> decide(Situation situation) {
    ScramCredentials known = situation.image().passwords();
    TreeMap<String, Outcome> outcomes = new TreeMap<>(refused);
    Set<Subject> seen = new HashSet<>();
    for (Removal removal : removals) {
      Subject subject = new Subject(removal.user(), removal.mechanism());
      Outcome outcome =
          known.find(removal.user(), removal.mechanism()).isPresent()
              ? checkOnce(seen, subject)
              : Outcome.failed(
                  ErrorCode.RESOURCE_NOT_FOUND,
                  "User " + removal.user() + " has no such SCRAM credential to delete");
      outcomes.merge(removal.user(), outcome, AlterScramCredentials::worse);
    }
    for (UserScramCredentialRecord change : changes) {
      Subject subject = new Subject(change.name(), change.mechanism());
      outcomes.merge(change.name(), checkOnce(seen, subject), AlterScramCredentials::worse);
    }
    List<MetadataRecord> records = new ArrayList<>();
    for (Removal removal : removals) {
      if (isDone(outcomes, removal.user())) {
        records.add(
            RemoveUserScramCredentialRecord.builder()
                .name(removal.user())
                .mechanism(removal.mechanism())
                .build());
      }
    }
    for (UserScramCredentialRecord change : changes) {
      if (isDone(outcomes, change.name())) {
        records.add(change);
      }
    }
    return new Decision<>(records, outcomes);
  }

  private static boolean isDone(SortedMap<String, Outcome> outcomes, String user) {
    return outcomes.getOrDefault(user, Outcome.DONE).isDone();
  }

  private static Outcome worse(Outcome one, Outcome other) {
    return one.isDone() ? other : one;
  }

  private static Outcome checkOnce(Set<Subject> seen, Subject subject) {
    return seen.add(subject)
        ? Outcome.DONE
        : Outcome.failed(
            ErrorCode.DUPLICATE_RESOURCE,
            "The request names the same SCRAM credential of user " + subject.user() + " twice");
  }
}
