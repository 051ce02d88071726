package io.millrace.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.Acl;
import io.millrace.mirror.state.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AccessSyncTest {
  private static Acl acl(String principal, String topic, boolean allows) {
    return new Acl((byte) 2, topic, (byte) 3, principal, "*", (byte) 3, (byte) (allows ? 3 : 2));
  }

  @Test
  void anAclThatCannotBeCopiedOpensNothing() throws Refusal {
    List<String> notes = new ArrayList<>();

    Set<Acl> kept =
        AccessSync.enforceable(
            List.of(
                acl("User:*", "pay", true),
                acl("Group:interns", "pay", false),
                acl("Group:known", "pay", false),
                acl("Role:staff", "orders", true)),
            "Group:known"::equals,
            notes);

    assertThat(kept)
        .containsExactly(
            acl("User:*", "pay", true),
            acl("User:*", "pay", false),
            acl("Group:known", "pay", false),
            acl("User:(not copied)", "orders", false));
    assertThat(notes)
        .hasSize(2)
        .first()
        .asString()
        .contains("Group:interns for 'pay' denies all users");
  }
}
