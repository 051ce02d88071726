package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Entropy;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.controller.access.AlterMemberships;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MembershipLimitsTest {
  private final Entropy entropy = new SeededEntropy(1);
  private final TestController controller = new TestController(Clusters.DEFAULTS);

  /// User `u0` has too many groups, and the cluster too many memberships.
  private final ClusterImage overfull =
      Clusters.apply(
          ClusterImage.EMPTY,
          IntStream.range(0, 100_010)
              .<MetadataRecord>mapToObj(
                  i -> MembershipRecord.builder().user("u" + i / 1_010).group("g" + i).build())
              .toList());

  private Decision<Outcome> alter(String user, String group, boolean isRemoved) {
    return controller.decide(
        overfull, new AlterMemberships(user, List.of(group), isRemoved), entropy);
  }

  @Test
  void beyondTheLimitsOnlyANewMembershipIsRefused() {
    assertThat(alter("u0", "g0", true).records())
        .containsExactly(MembershipRecord.builder().user("u0").group("g0").isRemoved(true).build());
    assertThat(alter("u0", "g0", false).answer()).isEqualTo(Outcome.DONE);
    assertThat(alter("ann", "g0", false).answer().error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
  }
}
