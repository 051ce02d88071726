package io.millrace.interop.security;

import io.millrace.broker.fixture.samples.ValidRequests;
import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import io.millrace.client.admin.NewTopic;
import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.ops.acl.AclSyntax;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.security.sasl.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures what 300 groups and 10,000 ACLs add to a broker's CPU time for the cheapest produce
/// request: one small record, without a flush. The base is a super user, for whom no ACL is looked
/// up. Users take turns at one broker, so that they share its compiled code and the machine's load.
/// It needs Linux. Argument: the number of rounds.
final class GroupCost {
  private static final String TOPIC = "payments.europe.orders.accepted";
  private static final int REQUESTS = 200;
  private static final short VERSION = 13;
  private static final List<String> GROUPS =
      IntStream.range(100, 400).mapToObj(i -> "company-department-team-" + i).toList();

  /// The second super user shows the noise of the method.
  private static final List<String> USERS = List.of("super", "super-too", "claimed", "stored");

  private GroupCost() {}

  static void main(String[] arguments) throws Exception {
    int rounds = arguments.length == 0 ? 600 : Integer.parseInt(arguments[0]);
    Path folder = Files.createTempDirectory("group-cost");
    try (TestIssuer issuer = new TestIssuer()) {
      Map<String, String> settings = SecuredNodes.withTokens(issuer);
      settings.put("log.durability", "replicated");
      settings.put("super.users", "User:admin;User:super;User:super-too;Group:admins");
      try (SecuredNodes nodes = new SecuredNodes(folder, 1, settings)) {
        nodes.cluster.node(1).launch(Map.of("MILLRACE_JAVA_OPTS", ""));
        nodes.cluster.node(1).awaitReady();
        measure(nodes, issuer, prepare(nodes), rounds);
      }
    } finally {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /// A hard case: 300 foreign groups have ACLs for the topic before one of the user's does, 100 are
  /// denied all topics, and prefixes have every length.
  private static Uuid prepare(SecuredNodes nodes) {
    List<AccessRule> acls = new ArrayList<>();
    for (int i = 0; i < 9_999; i++) {
      String group = "Group:" + (i < 400 ? "foreign-team-" + i : GROUPS.get(i % GROUPS.size()));
      String other = i % 5 == 0 ? "x".repeat(i % 37) + i + "*" : "other-" + i / 10;
      String topic = i < 300 ? TOPIC : i < 400 ? "*" : other;
      acls.addAll(AclSyntax.acls(group, "write", List.of("topic:" + topic), "*", i / 100 != 3));
    }
    acls.addAll(
        AclSyntax.acls("Group:" + GROUPS.getLast(), "write", List.of("topic:" + TOPIC), "*", true));
    try (Client admin = nodes.admin()) {
      admin.admin().topics().create(NewTopic.of(TOPIC).withPartitions(1));
      for (int from = 0; from < acls.size(); from += 1_000) {
        admin.admin().accessRules().add(acls.subList(from, from + 1_000));
      }
      admin.admin().users().join("stored", GROUPS);
      var _ = admin.admin().users().whoAmI(); // waits until the broker has all of it
      return admin.describe(TOPIC).id();
    }
  }

  private static void measure(SecuredNodes nodes, TestIssuer issuer, Uuid topic, int rounds)
      throws IOException {
    Host host = JdkHost.brief((_, e) -> e.printStackTrace());
    List<ApiConnection> connections = new ArrayList<>();
    for (String user : USERS) {
      String token =
          issuer.token(Map.of("sub", user, "groups", user.equals("claimed") ? GROUPS : List.of()));
      connections.add(
          new ConnectionPool(host, "cost", 1 << 20, Optional.of(Credentials.token(() -> token)))
              .connect(Net.Endpoint.parse(nodes.cluster.bootstrap()), Deadline.NEVER));
    }
    Path threads = Path.of("/proc/" + nodes.cluster.node(1).handle().pid() + "/task");
    double[][] nanos = new double[rounds][USERS.size()];
    // The first third warms up.
    for (int round = -rounds / 2; round < rounds; round++) {
      for (int turn = 0; turn < USERS.size(); turn++) {
        int user = Math.floorMod(round + turn, USERS.size());
        long before = cpuNanos(threads);
        for (int i = 0; i < REQUESTS; i++) {
          produce(connections.get(user), topic);
        }
        nanos[Math.max(0, round)][user] = (cpuNanos(threads) - before) / (double) REQUESTS;
      }
    }
    for (String name : USERS) {
      int user = USERS.indexOf(name);
      System.out.printf(
          "%-10s %6.1f us %+6.1f %%%n",
          name,
          median(Stream.of(nanos).map(round -> round[user])) / 1000,
          100 * median(Stream.of(nanos).map(round -> round[user] / round[0] - 1)));
    }
  }

  private static void produce(ApiConnection connection, Uuid topic) throws IOException {
    var request = ValidRequests.sample(ApiKey.PRODUCE, VERSION, TOPIC, topic);
    var response =
        (ProduceResponse) connection.call(ApiKey.PRODUCE, VERSION, request, Deadline.NEVER);
    if (response.responses().getFirst().partitionResponses().getFirst().errorCode() != 0) {
      throw new IOException(response.toString());
    }
  }

  /// `ProcessHandle` counts in steps of 10 ms, which is longer than a turn.
  private static long cpuNanos(Path threads) throws IOException {
    long sum = 0;
    try (Stream<Path> all = Files.list(threads)) {
      for (Path thread : all.toList()) {
        try {
          sum += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
        } catch (IOException e) {
          // The thread has ended, which spoils one turn. The median passes over it.
        }
      }
    }
    return sum;
  }

  private static double median(Stream<Double> values) {
    List<Double> sorted = values.sorted().toList();
    return sorted.get(sorted.size() / 2);
  }
}
