package io.millrace.interop.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.ClientCommands;
import io.millrace.cli.Millrace;
import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import io.millrace.client.admin.Admin;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.QueueStatus;
import io.millrace.client.admin.Queues;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Every admin call of the client and every command with Apache Kafka. The commands run in this
/// process. Kafka applies a change some time after it has answered, so the tests wait for effects.
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("interop")
final class AdministrationWithKafkaTest {
  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.kafka(
          Map.of(
              "authorizer.class.name",
              "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
              "super.users",
              "User:ANONYMOUS",
              "share.coordinator.state.topic.num.partitions",
              "1",
              "group.share.assignment.interval.ms",
              "0",
              "group.share.min.heartbeat.interval.ms",
              "100",
              "group.share.heartbeat.interval.ms",
              "100",
              "group.initial.rebalance.delay.ms",
              "0"));

  /// The commands that do not ask a running cluster.
  private static final List<String> LOCAL =
      List.of(
          "server",
          "cluster up",
          "log",
          "import",
          "export",
          "profile",
          "completion",
          "bench",
          "chaos");

  private static final Set<String> RUN = ConcurrentHashMap.newKeySet();
  private static Client client;
  private static Admin admin;
  private static int node;

  @BeforeAll
  static void connect() {
    client = Client.connect(BROKER.bootstrap());
    admin = client.admin();
    node = client.nodes().getFirst().id();
  }

  @AfterAll
  static void close() {
    client.close();
  }

  private static int execute(
      String line, String input, ByteArrayOutputStream out, StringWriter err) {
    List<String> words = List.of((line + " -b " + BROKER.bootstrap()).split(" ", -1));
    CommandLine command =
        Millrace.commandLine(words)
            .setOut(new PrintWriter(out, true, StandardCharsets.UTF_8))
            .setErr(new PrintWriter(err, true));
    ClientCommands.redirect(
        command, new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out);
    int exitCode = command.execute(words.toArray(String[]::new));
    RUN.add(
        command.getParseResult().asCommandLineList().getLast().getCommandSpec().qualifiedName());
    return exitCode;
  }

  /// Returns the output of a command that has to succeed.
  private static String run(String line, String input) {
    var out = new ByteArrayOutputStream();
    var err = new StringWriter();
    int exitCode = execute(line, input, out, err);
    assertThat(exitCode).as("%s: %s", line, err).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }

  private static String run(String line) {
    return run(line, "");
  }

  private static String refusal(String line) {
    var err = new StringWriter();
    int exitCode = execute(line, "", new ByteArrayOutputStream(), err);
    assertThat(exitCode).as("%s: %s", line, err).isOne();
    return err.toString();
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(50);
    }
  }

  private static void awaitTopic(String name, int partitions) throws InterruptedException {
    await(
        () ->
            admin.topics().list().stream()
                .anyMatch(
                    each -> each.name().equals(name) && each.partitions().size() == partitions));
  }

  private static boolean has(List<Setting> settings, String name, String value) {
    return settings.stream()
        .anyMatch(each -> each.name().equals(name) && value.equals(each.value()));
  }

  @Test
  void callsForTopicsAndOffsets() throws InterruptedException {
    admin.topics().create(NewTopic.of("calls").withPartitions(1));
    admin.topics().grow("calls", 2);
    awaitTopic("calls", 2);
    TopicPartition first = new TopicPartition("calls", 0);
    List<TopicPartition> only = List.of(first);
    run("produce calls -p 0", "a\nb\nc");
    admin.topics().lead(first, node);
    admin.topics().trim(Map.of(first, 1L));
    assertThat(admin.topics().sizes().get(first)).isPositive();
    assertThat(admin.offsets().start(only)).containsEntry(first, 1L);
    assertThat(admin.offsets().onceUntil(client.in(Duration.ofMinutes(1))).end(only))
        .containsEntry(first, 3L);
    assertThat(admin.offsets().stable(only)).containsEntry(first, 3L);
    assertThat(admin.offsets().since(only, Instant.now().plus(Duration.ofDays(1))))
        .containsEntry(first, 3L);
    assertThat(admin.offsets().backlog(Map.of(first, 1L))).as("only Millrace tells it").isEmpty();
    admin
        .settings()
        .change(SettingsOf.TOPIC, "calls", Map.of("retention.ms", Optional.of("7200000")));
    await(() -> has(admin.settings().of(SettingsOf.TOPIC, "calls"), "retention.ms", "7200000"));
    assertThat(has(admin.settings().ofAnyBroker(), "node.id", Integer.toString(node))).isTrue();

    admin.groups().seek("callers", Map.of(first, 2L));
    assertThat(admin.groups().offsets("callers")).isEqualTo(Map.of(first, 2L));
    assertThat(admin.groups().list()).extracting("id").contains("callers");
    assertThat(admin.groups().describe("callers").members()).isEmpty();
    assertThat(admin.groups().history("callers").departures()).isEmpty();
    admin.groups().delete("callers");
    assertThat(admin.groups().offsets("callers")).isEmpty();
    admin.topics().delete("calls");
    await(() -> admin.topics().list().stream().noneMatch(each -> each.name().equals("calls")));
  }

  @Test
  void kafkaKeepsNoDeletedTopicsOrBackup() throws InterruptedException {
    admin.topics().create(NewTopic.of("purged"));
    awaitTopic("purged", 1);
    admin.topics().purge("purged");
    await(() -> !run("topic list").contains("purged"));
    admin.topics().create(NewTopic.of("listed"));
    awaitTopic("listed", 1);
    var listed =
        admin.topics().list().stream().filter(each -> each.name().equals("listed")).toList();
    assertThat(admin.topics().deleteAll(listed)).isEmpty();
    await(() -> !run("topic list").contains("listed"));
    assertThat(admin.topics().whyDeletionIsFinal()).isPresent();
    assertThat(admin.topics().listDeleted()).isEmpty();
    assertThat(admin.topics().listLatestDeleted()).isEmpty();
    assertThat(refusal("topic undelete purged")).contains("keeps no deleted topics");
    for (String command :
        List.of(
            "check --from 127.0.0.1:1",
            "add m --from 127.0.0.1:1",
            "reverse m --from 127.0.0.1:1",
            "status",
            "verify m",
            "pause m",
            "resume m",
            "promote m",
            "failover m --yes",
            "remove m")) {
      assertThat(refusal("mirror " + command)).contains("has no mirrors");
    }
    for (String command : List.of("list", "status", "drop t --yes")) {
      assertThat(refusal("table " + command)).contains("has no tables");
    }
    for (String command : List.of("whoami", "user join bob ops", "user leave bob ops")) {
      assertThat(refusal(command)).contains("UNSUPPORTED_VERSION");
    }
    assertThat(refusal("backup status")).contains("has no object store");
    assertThat(refusal("backup verify")).contains("has no backup");
    assertThat(refusal("backup skip-lost")).contains("cannot skip lost records");
    assertThat(refusal("restore --from file:/backup")).contains("it runs Kafka");
    var deleted = new DeletedTopic("purged", Uuid.ZERO, 1, Instant.EPOCH, Instant.EPOCH);
    for (Runnable call :
        List.<Runnable>of(
            () -> admin.topics().undelete("purged"),
            () -> admin.topics().undelete("purged", "other"),
            () -> admin.topics().undelete(deleted, "other"),
            () -> admin.topics().purge(deleted))) {
      assertThatThrownBy(call::run).isInstanceOf(ClientException.Refused.class);
    }
  }

  @Test
  void callsForUsersAndAcls() throws InterruptedException {
    admin.users().set("ann", "secret");
    await(() -> admin.users().list().getOrDefault("ann", List.of()).size() == 2);
    admin.users().delete("ann");
    await(() -> !admin.users().list().containsKey("ann"));
    assertThat(admin.users().groups()).isEmpty();
    for (Runnable call :
        List.<Runnable>of(
            () -> admin.users().join("ann", List.of("ops")),
            () -> admin.users().leave("ann", List.of("ops")),
            () -> assertThat(admin.users().whoAmI()).isNull())) {
      assertThatThrownBy(call::run).isInstanceOf(ClientException.Refused.class);
    }
    var rule =
        new AccessRule(
            "User:ann",
            AccessRule.Operation.READ,
            AccessRule.Resource.GROUP,
            "g",
            true,
            "*",
            false);
    admin.accessRules().add(List.of(rule));
    await(() -> admin.accessRules().list().contains(rule));
    admin.accessRules().remove(List.of(rule));
    await(() -> !admin.accessRules().list().contains(rule));
  }

  @Test
  void commandsForTopicsAndRecords() throws InterruptedException {
    run("topic create orders -p 2 -c retention.ms=1d");
    awaitTopic("orders", 2);
    run("topic create spare --like orders");
    run("topic set orders retention.bytes=1GB --partitions 3");
    awaitTopic("orders", 3);
    assertThat(run("topic describe orders")).contains("retention.bytes=1073741824");
    run("topic unset orders retention.bytes");
    await(() -> !run("topic describe orders").contains("retention.bytes"));
    run("produce orders -s : -p 2", "a:1\nb:2");
    run("produce orders -s : -p 2 --transaction", "a:3");
    await(() -> run("consume orders").equals("1\n2\n3\n"));
    assertThat(run("tail orders -n 2 --to end")).isEqualTo("2\n3\n");
    assertThat(run("find orders --key a")).isEqualTo("3\n");
    assertThat(run("copy orders spare")).isEqualTo("copied 3 records\n");
    run("produce created -i jsonl", run("consume orders -o jsonl"));
    assertThat(run("topic list created --sizes -o jsonl")).contains("\"records\":3,");
    run("topic trim orders --before -1 --yes");
    assertThat(run("consume orders")).isEqualTo("3\n");
    run("topic delete spare --yes");
    await(() -> !run("topic list").contains("spare"));
  }

  @Test
  void commandsForGroups() {
    run("produce jobs", "1\n2\n3");
    assertThat(run("consume jobs -g workers -n 1")).isEqualTo("1\n");
    assertThat(run("group list --lagging")).contains("workers");
    assertThat(run("group describe workers")).contains("0 members");
    assertThat(run("group lag workers"))
        .contains("workers has a lag of 2 records", "nobody consumes");
    run("group seek others --to-file - --yes", run("group export workers"));
    run("group seek others --by 1 --yes");
    assertThat(run("group export others")).isEqualTo("jobs\t0\t2\n");
    run("group delete workers --yes");
    assertThat(run("group list")).doesNotContain("workers");
  }

  @Test
  void callsAndCommandsForQueues() throws InterruptedException {
    run("produce tasks", "1\n2\n3");
    run("group set doers share.auto.offset.reset=earliest share.record.lock.duration.ms=20s");
    await(() -> run("group describe doers --settings").contains("20000"));
    assertThat(run("consume tasks --queue doers -n 1")).isEqualTo("1\n");
    await(() -> run("group lag doers").contains("doers has a lag of 2 records"));
    assertThat(run("group list --lagging --type share")).contains("doers");
    assertThat(run("group describe doers"))
        .contains("share protocol", "share.auto.offset.reset=earliest");
    assertThat(run("consume tasks --queue doers")).isEqualTo("2\n3\n");
    run("group seek doers --to 2 --yes");
    assertThat(run("consume tasks --queue doers")).isEqualTo("3\n");
    assertThat(run("consume tasks --queue latecomers")).isEmpty();
    assertThat(refusal("group redrive doers")).contains("this cluster cannot redrive");
    assertThat(refusal("produce tasks --deliver-at +1h"))
        .contains("would deliver the records at once");
    run("group unset doers share.auto.offset.reset");

    Queues queues = admin.queues();
    TopicPartition tasks = new TopicPartition("tasks", 0);
    assertThat(queues.exists("doers")).isTrue();
    assertThat(queues.hasExtensions()).isFalse();
    queues.seek("doers", Map.of(tasks, 1L));
    assertThat(queues.offsets("doers")).isEqualTo(Map.of(tasks, 1L));
    assertThat(queues.isSubscribed("doers", client.describe("tasks"))).isTrue();
    assertThat(queues.isSubscribed("nobody", client.describe("tasks"))).isFalse();
    assertThat(queues.status("doers").values()).extracting(QueueStatus::lag).containsExactly(2L);
    assertThatThrownBy(
            () -> queues.redrive("doers", client.describe("tasks"), 0, List.of(0L), true))
        .hasMessageContaining("does not support");
    run("group delete doers --yes");
  }

  @Test
  void commandsForUsersAclsAndSettings() throws InterruptedException {
    run("user add bob", "secret");
    await(() -> run("user list").matches("(?s).*bob +SCRAM-SHA-\\d+, SCRAM-SHA-\\d+.*"));
    assertThat(run("user groups")).doesNotContain("bob");
    run("acl add bob read topic:logs-*");
    await(() -> run("acl list bob").contains("logs-"));
    assertThat(run("acl check bob read topic:logs-eu")).contains("bob");
    run("acl delete bob read topic:logs-* --yes");
    await(() -> !run("acl list bob").contains("logs-"));
    run("user delete bob --yes");
    await(() -> !run("user list").contains("bob"));
    run("config set all log.retention.ms=3d");
    await(() -> run("config get " + node).contains("259200000"));
  }

  /// A cluster of one node can only refuse to be drained or to get a voter.
  @Test
  void commandsForTheCluster() {
    run("produce held", "1");
    assertThat(run("cluster status")).contains(BROKER.bootstrap());
    var checked = new ByteArrayOutputStream();
    assertThat(execute("cluster check", "", checked, new StringWriter())).isOne();
    assertThat(checked.toString(StandardCharsets.UTF_8))
        .containsPattern("CRITICAL +voters")
        .containsPattern("not checked +heap")
        .doesNotContain("object-store");
    assertThat(run("cluster replicate --factor 1")).contains("at least 1 replicas");
    assertThat(refusal("cluster drain --broker " + node)).contains("add a broker");
    assertThat(refusal("cluster add-voter --voter 9@" + BROKER.bootstrap()))
        .contains("node 9 does not follow the metadata");
    for (String line : List.of("balance", "can-stop " + node, "maintenance " + node)) {
      assertThat(refusal("cluster " + line)).contains("this cluster has no balancer");
    }
    assertThat(refusal("cluster move held 0 --to 9")).contains("INVALID_REPLICA_ASSIGNMENT");
    assertThat(refusal("cluster remove " + node)).contains("is the only voter");
    assertThat(refusal("cluster remove-voter 9")).contains("9");
  }

  @Test
  void schemaCommandsSayThatKafkaHasNoRegistry(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("a.avsc"), "\"int\"");
    for (String command :
        List.of(
            "list",
            "get a",
            "add a " + file,
            "check a " + file,
            "set a compatibility=NONE",
            "delete a --yes")) {
      assertThat(refusal("schema " + command)).contains("has no schema registry");
    }
  }

  @Test
  void theConsole() throws Exception {
    run("produce shown", "1");
    var out = new ByteArrayOutputStream();
    Thread console =
        Thread.ofPlatform()
            .daemon()
            .start(() -> execute("console --port 0", "", out, new StringWriter()));
    await(() -> out.toString(StandardCharsets.UTF_8).endsWith("\n"));
    String address = out.toString(StandardCharsets.UTF_8).replace("the console is at", "").strip();
    try (InputStream topics = URI.create(address + "/api/topics").toURL().openStream()) {
      assertThat(new String(topics.readAllBytes(), StandardCharsets.UTF_8)).contains("shown");
    } finally {
      console.interrupt();
      console.join();
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void everyCommandHasRun() {
    Set<String> commands = new TreeSet<>();
    collect(Millrace.commandLine(List.of("completion")), commands);
    assertThat(RUN).containsExactlyInAnyOrderElementsOf(commands);
  }

  private static void collect(CommandLine command, Set<String> names) {
    String name = command.getCommandSpec().qualifiedName();
    if (LOCAL.stream().noneMatch(local -> name.equals("millrace " + local))) {
      command.getSubcommands().values().forEach(each -> collect(each, names));
      if (command.getSubcommands().isEmpty()) {
        names.add(name);
      }
    }
  }

  /// The constant pool of this class names the methods that it calls.
  @Test
  void everyAdminMethodIsCalled() throws IOException {
    Set<String> called = new TreeSet<>();
    try (InputStream own = getClass().getResourceAsStream(getClass().getSimpleName() + ".class")) {
      for (var entry :
          ClassFile.of().parse(Objects.requireNonNull(own).readAllBytes()).constantPool()) {
        if (entry instanceof MethodRefEntry method) {
          called.add(
              method.owner().asInternalName().replace('/', '.')
                  + "."
                  + method.name()
                  + method.type());
        }
      }
    }
    Set<String> offered = new TreeSet<>();
    List<Class<?>> parts = new ArrayList<>(List.of(Queues.class));
    Arrays.stream(Admin.class.getRecordComponents())
        .map(RecordComponent::getType)
        .forEach(parts::add);
    for (Class<?> part : parts) {
      for (Method method : part.getDeclaredMethods()) {
        if (Modifier.isPublic(method.getModifiers())) {
          MethodType type =
              MethodType.methodType(method.getReturnType(), method.getParameterTypes());
          offered.add(part.getName() + "." + method.getName() + type.descriptorString());
        }
      }
    }
    assertThat(offered).isNotEmpty().isSubsetOf(called);
  }
}
