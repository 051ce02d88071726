package io.millrace.listeners.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.ServerProperties;
import io.millrace.host.jdk.JdkHost;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.login.RecentAllows;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.Simulation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An allow that a connection remembers never outlasts its reason.
final class RecentAllowsTest {
  private static final String HOST = "10.0.0.1";

  @AutoClose private final Simulation simulation = new Simulation(1);
  private final Principal ann = Principal.user("ann", List.of("staff"));
  private final RecentAllows recent = new RecentAllows();
  private ClusterImage image = ClusterImage.EMPTY;
  private final Authorizer authorizer =
      Authorizer.of(
              BrokerConfigs.read(Map.of("authorizer.class.name", "any")),
              () -> image,
              _ -> {},
              simulation.host("broker").clock())
          .orElseThrow();

  private void apply(MetadataRecord record) {
    image = image.apply(image.offset() + 1, 1, record);
  }

  private void addAcl(int id, String principal, boolean allows) {
    apply(
        AccessControlEntryRecord.builder()
            .id(new Uuid(0, id))
            .resourceType(ResourceType.TOPIC.id())
            .resourceName("pay")
            .patternType((byte) 3)
            .principal(principal)
            .host(HOST)
            .operation(Operation.WRITE.id())
            .permissionType((byte) (allows ? 3 : 2))
            .build());
  }

  private boolean mayWrite(Principal user, String host) {
    return new Permissions(authorizer, user, host, recent)
        .authorize(Operation.WRITE, ResourceType.TOPIC, "pay");
  }

  @BeforeEach
  void allow() {
    addAcl(1, "Group:staff", true);
    addAcl(2, "Group:interns", false);
    assertThat(mayWrite(ann, HOST)).isTrue();
  }

  @Test
  void itEndsWithItsAcl() {
    apply(RemoveAccessControlEntryRecord.builder().id(new Uuid(0, 1)).build());

    assertThat(mayWrite(ann, HOST)).isFalse();
  }

  @Test
  void itEndsWithAStoredGroup() {
    apply(MembershipRecord.builder().user("ann").group("interns").build());

    assertThat(mayWrite(ann, HOST)).isFalse();
  }

  @Test
  void itIsNotForTheNextTokenOrAnotherAddress() {
    assertThat(mayWrite(Principal.user("ann", List.of("staff", "interns")), HOST)).isFalse();
    assertThat(mayWrite(ann, "10.0.0.2")).isFalse();
  }

  @Test
  void itIsForOneOperationOnOneResource() {
    Permissions rights = new Permissions(authorizer, ann, HOST, recent);

    assertThat(rights.authorize(Operation.READ, ResourceType.TOPIC, "pay")).isFalse();
    assertThat(rights.authorize(Operation.WRITE, ResourceType.TRANSACTIONAL_ID, "pay")).isFalse();
    assertThat(rights.authorize(Operation.WRITE, ResourceType.TOPIC, "payroll")).isFalse();
  }

  @Test
  void aStoredGroupMakesNoSuperUserBeforeTheNodeHasCaughtUp() {
    apply(MembershipRecord.builder().user("bob").group("ops").build());
    Config settings =
        ServerProperties.builder()
            .set("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .set("super.users=Group:ops")
            .build()
            .config();
    Authorizer starting =
        Authorizer.of(settings, () -> image, _ -> {}, new JdkHost((_, _) -> {}).clock())
            .orElseThrow();
    starting.awaitAcls(Principal.user("node"), () -> false);

    assertThat(starting.superUser(Principal.user("bob"))).contains("Group:ops");
    assertThat(starting.mustWait(Principal.user("bob"))).isTrue();
    assertThat(starting.mustWait(Principal.user("eve", List.of("ops")))).isFalse();
  }
}
