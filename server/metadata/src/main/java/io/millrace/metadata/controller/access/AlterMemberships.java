package io.millrace.metadata.controller.access;

import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Adds a user to groups, or removes it from them. It can be repeated.
public record AlterMemberships(String user, List<String> groups, boolean isRemoved)
    implements Command<Outcome> {
  private static final int MAX_MEMBERSHIPS = 100_000;

  @Override
  public Decision<Outcome> decide(Situation situation) {
    if (!isName(user) || !groups.stream().allMatch(AlterMemberships::isName)) {
      return refusal(
          ErrorCode.INVALID_REQUEST,
          "The name of a user or a group has 1 to %d characters, without 'User:' or 'Group:' and without spaces at its ends, and is not '*'"
              .formatted(Memberships.MAX_NAME_CHARS));
    }
    Memberships all = situation.image().memberships();
    Set<String> present = all.of(user);
    List<MetadataRecord> records =
        groups.stream()
            .distinct()
            .filter(group -> present.contains(group) == isRemoved)
            .<MetadataRecord>map(
                group ->
                    MembershipRecord.builder().user(user).group(group).isRemoved(isRemoved).build())
            .toList();
    // A restore can leave more than the limits allow. Only what adds to that is refused.
    if (!isRemoved && !records.isEmpty() && !hasRoom(all, records.size())) {
      return refusal(
          ErrorCode.POLICY_VIOLATION,
          "A user can have %d stored groups, and a cluster %d memberships. Remove some first"
              .formatted(Memberships.MAX_GROUPS, MAX_MEMBERSHIPS));
    }
    return new Decision<>(records, Outcome.DONE);
  }

  private boolean hasRoom(Memberships all, int added) {
    return all.of(user).size() + added <= Memberships.MAX_GROUPS
        && all.byUser().values().stream().mapToInt(Map::size).sum() + added <= MAX_MEMBERSHIPS;
  }

  private static boolean isName(String name) {
    return name.length() <= Memberships.MAX_NAME_CHARS
        && name.equals(name.strip())
        && !name.matches("(?s)|\\*|(User|Group):.*");
  }

  private static Decision<Outcome> refusal(ErrorCode error, String message) {
    return Decision.unchanged(Outcome.failed(error, message));
  }
}
