package io.millrace.listeners.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Random ACLs of groups decide like the same ACLs of their member.
final class GroupAclsTest {
  private final SplittableRandom random = new SplittableRandom(1);

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private Set<String> groups() {
    return random
        .ints(random.nextInt(4), 0, 6)
        .mapToObj(Integer::toString)
        .collect(Collectors.toSet());
  }

  @Test
  void aGroupIsItsMember() {
    for (int round = 0; round < 5_000; round++) {
      Requester ann = new Requester("User:0", groups(), groups(), "10.0.0.1");
      List<Acl> given = new ArrayList<>();
      List<Acl> flat = new ArrayList<>();
      for (int i = random.nextInt(30); i > 0; i--) {
        String name = Integer.toString(random.nextInt(6));
        Acl acl =
            new Acl(
                (byte) 2,
                any("a", "ab", "*"),
                (byte) random.nextInt(3, 5),
                any("User:", "Group:", "Group:") + name,
                any("*", "10.0.0.0/8", "11.0.0.1"),
                (byte) random.nextInt(2, 5),
                (byte) (random.nextInt(5) == 0 ? 2 : 3));
        boolean isOwn =
            acl.isForGroup()
                ? ann.claimed().contains(name) || ann.stored().contains(name)
                : name.equals("0");
        given.add(acl);
        flat.add(
            new Acl(
                acl.resourceType(),
                acl.resourceName(),
                acl.patternType(),
                isOwn ? "User:0" : "User:other",
                acl.host(),
                acl.operation(),
                acl.permission()));
      }
      for (Operation operation : List.of(Operation.READ, Operation.DESCRIBE)) {
        assertThat(decide(given, ann, operation))
            .as("round %d", round)
            .isEqualTo(decide(flat, ann, operation));
      }
    }
  }

  private static List<?> decide(List<Acl> acls, Requester requester, Operation operation) {
    AclIndex.Found found = new AclIndex(acls).find(requester, operation, ResourceType.TOPIC, "ab");
    return List.of(found.hasAcls(), found.deciding().map(Acl::permission));
  }
}
