package io.millrace.mirror.sync;

import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMembershipsRequest;
import io.millrace.protocol.message.DescribeMembershipsResponse;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Copies the stored groups of a Millrace source's users, and knows which groups have their members
/// here.
final class MembershipSync {
  private final MirrorRecord mirror;
  private final Memberships own;
  private final boolean hasClaims;

  /// Empty unless the source is a Millrace with groups.
  private final Optional<DescribeMembershipsResponse> described;

  MembershipSync(MirrorServices services, MirrorRecord mirror, Brokers source)
      throws IOException, InterruptedException {
    this.mirror = mirror;
    this.own = services.image().memberships();
    this.hasClaims = services.broker().node().config().hasGroupClaims();
    this.described =
        source.tryCall(
            ApiKey.DESCRIBE_MEMBERSHIPS,
            0,
            DescribeMembershipsRequest.builder().build(),
            DescribeMembershipsResponse.class);
    if (described.isPresent()) {
      source.check(described.get().errorCode(), "the groups of its users");
    }
  }

  /// Tests whether a deny for a group, as `Group:ops`, would reach its members here.
  Predicate<String> knownGroups() {
    if (hasClaims || described.filter(each -> !each.hasClaims()).isPresent()) {
      return _ -> true;
    }
    return own.toRecords().stream()
            .filter(each -> each.mirror().isEmpty())
            .map(each -> Memberships.PREFIX + each.group())
            .collect(Collectors.toSet())
        ::contains;
  }

  /// Returns the changes. See [AccessSync#adoptCommon].
  List<MembershipRecord> plan(boolean adoptsCommon, List<String> notes) {
    if (described.isEmpty()) {
      return List.of();
    }
    Set<MembershipRecord> changes = new LinkedHashSet<>();
    described
        .get()
        .users()
        .forEach(
            user ->
                user.groups()
                    .forEach(
                        group ->
                            changes.add(
                                MembershipRecord.builder()
                                    .user(user.user())
                                    .group(group)
                                    .mirror(mirror.name())
                                    .build())));
    for (MembershipRecord present : own.toRecords()) {
      MembershipRecord copied = present.toBuilder().mirror(mirror.name()).build();
      boolean isWanted = changes.contains(copied);
      if (!isWanted && present.equals(copied)) {
        changes.add(present.toBuilder().isRemoved(true).build());
      } else if (!adoptsCommon) {
        changes.remove(copied);
      } else if (!isWanted) {
        notes.add(
            "User '%s' is not in group '%s' at the source. If it has left there, remove it here"
                .formatted(present.user(), present.group()));
      }
    }
    return List.copyOf(changes);
  }
}
