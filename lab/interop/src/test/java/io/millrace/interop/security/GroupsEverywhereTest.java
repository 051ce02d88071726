package io.millrace.interop.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.samples.ValidRequests;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.record.NewRecord;
import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.console.Console;
import io.millrace.formats.ClusterRegistry;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.interop.Web;
import io.millrace.nodes.NodeProcess;
import io.millrace.ops.acl.AclSyntax;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DescribeCallerRequest;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.WriteTxnMarkersRequest;
import io.millrace.registry.RegistryApi;
import io.millrace.rest.RestApi;
import io.millrace.schema.Registry;
import io.millrace.schema.model.SchemaType;
import io.millrace.security.sasl.Credentials;
import io.millrace.tables.node.Catalog;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Every API and every HTTP route, at each of three nodes, decides an ACL of a group as it does the
/// same ACL of the user.
@Timeout(900)
@Tag("integrations")
final class GroupsEverywhereTest {
  private static final List<String> EVERYTHING =
      List.of("cluster", "topic:*", "group:*", "transactional-id:*", "delegation-token:*");
  private static final String TOPIC = "guarded";
  private static final Pattern REFUSAL =
      Pattern.compile(
          "rrorCode=(29|30|31|53|65)\\b|\\w+_AUTHORIZATION_FAILED|^40[13]|status=403|\"isRefused\":true|(?<=User:ann\\d) needs|belongs to no subject");
  private static final String QUERY =
      "?topic=guarded&group=workers&subject=guarded-value&user=bob&operation=read&resource=topic:other&key=k&node=1&level=NONE&before=0&name=retention.ms&wait=0&limit=1&partition=0&partitions=3&kind=node&at=0&id={id}";

  @AutoClose private final TestIssuer issuer = new TestIssuer();
  @AutoClose private final SecuredNodes nodes;
  private final Host host = JdkHost.brief((_, e) -> e.printStackTrace());
  private int rounds;

  /// Whom the deciding ACLs name.
  private enum Holder {
    USER,
    CLAIMED_GROUP,
    STORED_GROUP
  }

  GroupsEverywhereTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    nodes = new SecuredNodes(folder, 3, SecuredNodes.withTokens(issuer));
  }

  @Test
  void aGroupsAclHasTheEffectOfTheUsers() throws Exception {
    nodes.cluster.start();
    try (Client admin = nodes.admin()) {
      admin.admin().topics().create(NewTopic.of(TOPIC).withPartitions(3));
      for (int partition = 0; partition < 3; partition++) {
        var _ = admin.topic(TOPIC).send(NewRecord.of("k", "v").withPartition(partition));
      }
      List<Map<String, String>> byPermission = new ArrayList<>();
      for (boolean isAllowed : List.of(false, true)) {
        Map<String, String> expected = answers(admin, Holder.USER, isAllowed);
        for (Holder group : List.of(Holder.CLAIMED_GROUP, Holder.STORED_GROUP)) {
          assertThat(answers(admin, group, isAllowed).entrySet())
              .as("%s, allowed: %s", group, isAllowed)
              .containsAll(expected.entrySet());
        }
        byPermission.add(expected);
      }
      assertThat(byPermission.getLast().values())
          .noneMatch(answer -> REFUSAL.matcher(answer).find());
      assertThat(
              byPermission.getFirst().keySet().stream()
                  .filter(
                      call ->
                          Objects.equals(
                              byPermission.getFirst().get(call), byPermission.getLast().get(call)))
                  .map(call -> call.replaceFirst(" at \\d$", ""))
                  .distinct())
          .as("the calls whose sample gets the same answer with and without permission")
          .containsExactlyInAnyOrder(UNGUARDED.strip().split(",\\s+", -1));
    }
  }

  /// A deny stands beside an allow for the user, so that a lost group opens the door.
  private Map<String, String> answers(Client admin, Holder holder, boolean isAllowed)
      throws Exception {
    // A node keeps a client for each user of HTTP, which would remember topics of the last round.
    String user = "ann" + rounds++;
    String principal = holder == Holder.USER ? user : "Group:team";
    var acls = admin.admin().accessRules();
    acls.remove(acls.list());
    acls.add(AclSyntax.acls(principal, "all", EVERYTHING, "*", isAllowed));
    acls.add(AclSyntax.acls(isAllowed ? principal : user, "all", EVERYTHING, "*", true));
    if (holder == Holder.STORED_GROUP) {
      admin.admin().users().join(user, List.of("team"));
    }
    String token =
        issuer.token(
            Map.of("sub", user, "groups", holder == Holder.CLAIMED_GROUP ? "other,team" : "other"));
    Map<String, String> answers = new TreeMap<>();
    Uuid topic = admin.describe(TOPIC).id();
    // Some APIs wait for seconds.
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Map<String, String>>> asked =
          nodes.cluster.nodes().stream()
              .map(node -> threads.submit(() -> askApis(node, token, topic)))
              .toList();
      for (Future<Map<String, String>> each : asked) {
        answers.putAll(each.get());
      }
    }
    for (NodeProcess node : nodes.cluster.nodes()) {
      askRoutes(admin, node.id(), token, answers);
    }
    return answers;
  }

  private Map<String, String> askApis(NodeProcess node, String token, Uuid topic)
      throws IOException {
    Map<String, String> answers = new TreeMap<>();
    Net.Endpoint address = Net.Endpoint.parse(node.bootstrap());
    Deadline deadline = host.clock().deadlineIn(Duration.ofMinutes(3));
    try (ConnectionPool pool =
        new ConnectionPool(host, "test", 1 << 24, Optional.of(Credentials.token(() -> token)))) {
      // This waits until the node has the latest ACLs.
      var _ =
          pool.call(
              address,
              ApiKey.DESCRIBE_CALLER,
              (short) 0,
              DescribeCallerRequest.builder().build(),
              deadline);
      var announced =
          (ApiVersionsResponse)
              pool.call(
                  address,
                  ApiKey.API_VERSIONS,
                  (short) 0,
                  ApiVersionsRequest.builder().build(),
                  deadline);
      for (var each : announced.apiKeys()) {
        ApiKey api =
            Stream.of(ApiKey.values())
                .filter(key -> key.id() == each.apiKey())
                .findAny()
                .orElseThrow();
        try (ApiConnection connection = pool.connect(address, deadline)) {
          String answer =
              connection
                  .call(api, each.maxVersion(), sample(api, each.maxVersion(), topic), deadline)
                  .toString();
          answers.put(api + " at " + node.id(), outcome(answer, false));
        }
      }
    }
    return answers;
  }

  /// The usual samples of some APIs name nothing that an ACL could protect.
  private static ApiMessage sample(ApiKey api, short version, Uuid topic) {
    return switch (api) {
      case DELETE_TOPICS ->
          DeleteTopicsRequest.builder()
              .topics(
                  List.of(DeleteTopicsRequest.DeleteTopicState.builder().name("absent").build()))
              .timeoutMs(30_000)
              .build();
      case ALTER_CLIENT_QUOTAS ->
          AlterClientQuotasRequest.builder()
              .entries(List.of(AlterClientQuotasRequest.EntryData.builder().build()))
              .build();
      case ALTER_USER_SCRAM_CREDENTIALS ->
          AlterUserScramCredentialsRequest.builder()
              .deletions(
                  List.of(
                      AlterUserScramCredentialsRequest.ScramCredentialDeletion.builder()
                          .name("absent")
                          .build()))
              .build();
      case WRITE_TXN_MARKERS -> {
        var absent =
            WriteTxnMarkersRequest.WritableTxnMarkerTopic.builder()
                .name("absent")
                .partitionIndexes(List.of(0))
                .build();
        yield WriteTxnMarkersRequest.builder()
            .markers(
                List.of(
                    WriteTxnMarkersRequest.WritableTxnMarker.builder()
                        .topics(List.of(absent))
                        .build()))
            .build();
      }
      case SCHEMA_REGISTRY ->
          SchemaRegistryRequest.builder().method("DELETE").target("/subjects/absent").build();
      default -> ValidRequests.sample(api, version, TOPIC, topic);
    };
  }

  private void askRoutes(Client admin, int node, String token, Map<String, String> answers)
      throws Exception {
    Web web = nodes.webs.get(node - 1);
    String[] headers = {"Authorization", "Bearer " + token, "X-Millrace-Console", "1"};
    String cluster = Web.find("'cluster_id':'([^']+)", web.get("/v3/clusters", headers));
    int schema = register(admin);
    for (String route :
        Stream.of(
                List.of("GET /metrics"),
                RestApi.routes(),
                RegistryApi.routes(),
                Console.routes(),
                Catalog.routes())
            .flatMap(List::stream)
            .toList()) {
      String[] parts = route.split(" ", 2);
      String path =
          parts[1]
              .replace("{topic}", TOPIC)
              .replace("{table}", TOPIC)
              .replace("{namespace}", "topics")
              .replace("{subject}", "guarded-value")
              .replace("{cluster}", cluster)
              .replace("{group}", "queue")
              .replace("{version}", "latest")
              .replace("{id}", "" + schema)
              .replace("{guid}", UUID.nameUUIDFromBytes(new byte[0]).toString())
              .replaceAll("\\{\\w+}", "0");
      var request =
          web.request(path + query(route).replace("{id}", "" + schema), headers)
              .header("Content-Type", "application/vnd.kafka.json.v2+json")
              .method(
                  parts[0],
                  HttpRequest.BodyPublishers.ofString(
                      parts[0].matches("GET|HEAD") ? "" : body(route).replace('\'', '"')));
      var response = web.http().send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream in = response.body()) {
        String text =
            route.matches(".*/(events|metrics)") ? "" : new String(in.readAllBytes(), UTF_8);
        answers.put(
            route + " at " + node,
            outcome(
                response.statusCode() + " " + text,
                route.matches("GET (/api)?/(topics|subjects|schemas)")));
      }
      if (route.matches("DELETE /subjects.*|.*/delete-schema")) {
        schema = register(admin);
      }
    }
  }

  private static int register(Client admin) throws IOException {
    return ClusterRegistry.of(admin)
        .register("guarded-value", Registry.request(SchemaType.AVRO, "\"int\"", List.of()));
  }

  private static String query(String route) {
    if (route.endsWith("/receive")) {
      return "?topic=guarded";
    } else if (route.matches(".*/(delete-topic|move)")) {
      return "?topic=absent&partition=0&to=1";
    } else if (route.matches("\\w+ /(topics|queues)/.*")) {
      return ""; // These refuse parameters that they do not know.
    }
    return QUERY + "&to=" + (route.contains("/seek") ? "start" : "absent");
  }

  private static String body(String route) {
    if (route.contains("/v3/")) {
      return "{'value':{'type':'STRING','data':'v'}}";
    } else if (route.matches(".*/(records|send)")) {
      return "{'value':1}";
    } else if (route.endsWith("/acknowledge")) {
      return "{'accept':['guarded:0:0:AAAAAAAAAAAAAAAAAAAAAQ']}";
    } else if (route.contains("/topics/")) {
      return "{'records':[{'value':1}]}";
    }
    return route.matches(".*/(page|create-topic)") ? "" : Web.schema("AVRO", "'int'");
  }

  /// Requests change the cluster, so only what ACLs decide is compared: refusals, and what a list
  /// shows.
  private static String outcome(String answer, boolean isList) {
    return REFUSAL
            .matcher(answer)
            .results()
            .map(MatchResult::group)
            .distinct()
            .sorted()
            .collect(Collectors.joining(" "))
        + (isList && answer.contains(TOPIC) ? " listed" : "");
  }

  /// These need no permission, only hide what the user may not see, or name nothing that exists. A
  /// new API or route needs a sample that is refused, or a place here.
  private static final String UNGUARDED =
      """
    API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE, DESCRIBE_CALLER, DESCRIBE_CLUSTER,
    DESCRIBE_ACTIVITY, DESCRIBE_MASK, GET /api/names, GET /api/topic-subjects,
    CREATE_DELEGATION_TOKEN, DESCRIBE_DELEGATION_TOKEN, EXPIRE_DELEGATION_TOKEN,
    RENEW_DELEGATION_TOKEN, LIST_DELETED_TOPICS, LIST_GROUPS, LIST_TRANSACTIONS,
    GET /api/deleted-topics, GET /api/deletion, GET /api/groups, GET /api/lacking, GET /api/nodes,
    GET /api/whoami, POST /api/undelete-topic, GET /brokers, GET /v3/clusters, GET /config,
    GET /contexts, GET /mode, GET /schemas/types, GET /schemas/guids/{guid},
    GET /schemas/guids/{guid}/ids, DESCRIBE_TABLES, GET /api/tables, GET /iceberg/v1/config,
    GET /iceberg/v1/namespaces, GET /iceberg/v1/namespaces/{namespace},
    HEAD /iceberg/v1/namespaces/{namespace}, GET /iceberg/v1/namespaces/{namespace}/tables
    """;
}
