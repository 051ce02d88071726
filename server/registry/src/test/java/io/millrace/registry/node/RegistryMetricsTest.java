package io.millrace.registry.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.MetricsPage;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(300)
final class RegistryMetricsTest {
  private static final String SUBJECTS = "millrace_registry_subjects";
  private static final String REJECTED = "millrace_registry_rejected_registrations_total";

  @TempDir Path directory;

  @Test
  void aLimitThatRefusesACallIsCounted(@TempDir Path folder) throws Exception {
    try (RegistryNode node =
        RegistryNode.start(folder, "connection.failed.authentication.delay.ms=0")) {
      HttpRequest wrong =
          HttpRequest.newBuilder(
                  URI.create("http://" + node.broker().web().getFirst() + "/subjects"))
              .header("Authorization", "Basic YW5uOm5v")
              .build();
      int status;
      do {
        status = node.http().send(wrong, HttpResponse.BodyHandlers.discarding()).statusCode();
      } while (status == 401);
      assertThat(node.counted("millrace_http_refusals_total"))
          .isEqualTo(Map.of("{limit=wrong_passwords}", 1.0));
    }
  }

  @Test
  void callsAreCountedByKindAndResult() throws Exception {
    try (RegistryNode node = RegistryNode.start(directory)) {
      assertThat(node.register("a", "int")).isEqualTo(200);
      node.call("POST", "/contexts/other/subjects/a/versions", RegistryNode.schema("int"));
      node.register("a", "string");
      node.call("POST", "/subjects/a", RegistryNode.schema("int"));
      node.call("POST", "/compatibility/subjects/a/versions", RegistryNode.schema("string"));
      node.call("GET", "/schemas/ids/1", "");
      node.call("GET", "/schemas/ids/77", "");
      node.call("GET", "/subjects", "");
      node.call("PUT", "/config/a", "{\"compatibility\":\"NONE\"}");
      node.call("DELETE", "/subjects/a", "");
      node.call("PATCH", "/subjects/a", "");

      assertThat(node.counted("millrace_registry_calls_total"))
          .isEqualTo(
              Map.of(
                  "{kind=register,result=ok}", 2.0,
                  "{kind=register,result=rejected}", 1.0,
                  "{kind=lookup,result=ok}", 1.0,
                  "{kind=compatibility,result=ok}", 1.0,
                  "{kind=fetch,result=ok}", 1.0,
                  "{kind=fetch,result=not_found}", 1.0,
                  "{kind=read,result=ok}", 1.0,
                  "{kind=configure,result=ok}", 1.0,
                  "{kind=delete,result=ok}", 1.0,
                  "{kind=other,result=rejected}", 1.0));
      assertThat(node.counted("millrace_http_requests_total{area=\"registry\","))
          .isEqualTo(Map.of("status=2xx}", 8.0, "status=4xx}", 3.0));
    }
  }

  @Test
  void rejectedRegistrationsAreCountedByReason() throws Exception {
    try (RegistryNode node = RegistryNode.start(directory)) {
      node.register("a", "int");
      node.register("a", "string");
      node.register("a", "nonsense");
      node.call("POST", "/subjects/a/versions", "[");
      node.register("a", "x".repeat(4 << 20));
      node.call("PUT", "/mode/a", "{\"mode\":\"READONLY\"}");
      node.register("a", "long");

      assertThat(node.counted(REJECTED))
          .isEqualTo(
              Map.of(
                  "{reason=incompatible}", 1.0,
                  "{reason=invalid}", 2.0,
                  "{reason=too_large}", 1.0,
                  "{reason=not_permitted}", 1.0));
    }
  }

  @Test
  void aRegistrationWithoutPermissionIsDenied() throws Exception {
    try (RegistryNode node =
        RegistryNode.start(
            directory,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true")) {
      try (Admin admin =
          Admin.create(Map.of("bootstrap.servers", node.broker().endpoint().toString()))) {
        admin
            .createAcls(
                List.of(
                    new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "a", PatternType.LITERAL),
                        new AccessControlEntry(
                            "User:*", "*", AclOperation.ALL, AclPermissionType.DENY))))
            .all()
            .get();
      }
      assertThat(node.register("a-value", "int")).isEqualTo(403);

      assertThat(node.counted(REJECTED)).isEqualTo(Map.of("{reason=denied}", 1.0));
      assertThat(node.counted("millrace_registry_calls_total"))
          .isEqualTo(Map.of("{kind=register,result=denied}", 1.0));
    }
  }

  @Test
  void theSizeFollowsChanges() throws Exception {
    try (RegistryNode node = RegistryNode.start(directory)) {
      node.register("a", "int");
      node.register("a", "long");
      node.register("b", "int");
      node.register("b", "double");
      assertThat(size(node.page())).containsExactly(2.0, 4.0, 3.0);

      node.call("DELETE", "/subjects/a", "");
      assertThat(size(node.page())).containsExactly(1.0, 2.0, 2.0);
      assertThat(node.page().value("millrace_registry_state_bytes"))
          .isPositive()
          .isLessThan(node.page().value("millrace_registry_state_max_bytes"));
    }
  }

  private static List<Double> size(MetricsPage page) {
    return List.of(
        page.value(SUBJECTS),
        page.value("millrace_registry_versions"),
        page.value("millrace_registry_schemas"));
  }

  @Test
  void aScrapeDoesNotLoadTheRegistry() throws Exception {
    try (RegistryNode node = RegistryNode.start(directory)) {
      node.register("a", "int");
    }
    try (RegistryNode node = RegistryNode.start(directory)) {
      assertThat(node.page().samples()).doesNotContainKey(SUBJECTS);
      assertThat(node.page().samples()).doesNotContainKey(SUBJECTS);

      node.call("GET", "/subjects", "");
      assertThat(node.page().value(SUBJECTS)).isOne();
    }
  }

  @Test
  void aRegistryThatIsTurnedOffDoesNotFailTheScrape() throws Exception {
    try (RegistryNode node = RegistryNode.start(directory, "schema.registry.topic=")) {
      node.register("a", "int");

      assertThat(node.counted(REJECTED)).isEqualTo(Map.of("{reason=not_permitted}", 1.0));
      assertThat(node.page().samples()).doesNotContainKey(SUBJECTS);
    }
  }
}
