package io.millrace.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AccessSyncTest {
  private static Acl acl(String principal, String topic, boolean isPrefix, boolean allows) {
    return new Acl(
        (byte) 2,
        topic,
        (byte) (isPrefix ? 4 : 3),
        principal,
        "*",
        (byte) 3,
        (byte) (allows ? 3 : 2));
  }

  @Test
  void aDenyThatCannotBeCopiedClosesItsResources() {
    Acl elsewhere = acl("User:ann", "orders", false, true);
    Acl deny = acl("User:bob", "pay", true, false);
    List<String> notes = new ArrayList<>();

    Set<Acl> kept =
        AccessSync.enforceable(
            List.of(
                acl("User:*", "*", false, true),
                acl("Role:interns", "pay", true, false),
                acl("User:ann", "payroll", false, true),
                acl("User:ann", "p", true, true),
                elsewhere,
                deny),
            notes);

    assertThat(kept).containsExactly(elsewhere, deny);
    assertThat(notes)
        .singleElement()
        .asString()
        .contains("deny ACL of Role:interns for 'pay'", "no ACL that allows");
  }
}
