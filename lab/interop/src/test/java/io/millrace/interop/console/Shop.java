package io.millrace.interop.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.admin.Topics;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.formats.ClusterRegistry;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.security.SecuredNodes;
import io.millrace.nodes.NodeProcess;
import io.millrace.ops.acl.AclSyntax;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import io.millrace.schema.model.SchemaType;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.Scram;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/// Three nodes with a console over TLS, and a shop's topics, users and running applications.
///
/// `ann` of the group `support` may read `orders` and `customers`, whose personal fields are masked
/// for her, and manage the groups and topics that begin with `support-`. Users other than `admin`
/// have the password `word`.
final class Shop implements AutoCloseable {
  private static final Path ROOT = Repository.find().root();
  private static final List<String> NAMES =
      List.of("Ada Lind", "Bo Chen", "Cleo Diaz", "Dev Rao", "Eva Novak", "Finn Berg", "Gia Rossi");
  private static final List<String> CITIES = List.of("Lisbon", "Oslo", "Kraków", "Lyon", "Turin");

  final SecuredNodes nodes;
  private final Path folder;
  private final NodeProcess oldSite;
  private final List<AutoCloseable> running = new ArrayList<>();
  private final Random random = new Random(1);
  private final AtomicBoolean isOpen = new AtomicBoolean(true);

  Shop(Path folder) throws IOException {
    this.folder = folder;
    Path keys = ROOT.resolve("lib/security/src/test/resources/keys");
    nodes =
        new SecuredNodes(
            folder,
            3,
            "https",
            Map.of(
                "ssl.keystore.location", keys.resolve("server.pem").toString(),
                "ssl.truststore.location", keys.resolve("ca.pem").toString(),
                "remote.storage.url", "file:" + folder.resolve("store"),
                "auto.leader.rebalance.enable", "false",
                "default.replication.factor", "3",
                "min.insync.replicas", "2",
                "offsets.topic.num.partitions", "3",
                "share.coordinator.state.topic.num.partitions", "3"));
    oldSite = BrokerProcessExtension.create("Shop-old-site", Map.of());
  }

  String console() {
    return "https://127.0.0.1:" + nodes.webs.getFirst().port();
  }

  /// Returns the administrator's client file.
  Path clientFile() throws IOException {
    return Files.writeString(
        folder.resolve("admin.properties"),
        """
        bootstrap.servers=%s
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=SCRAM-SHA-512
        sasl.jaas.config=ScramLoginModule required username="admin" password="secret";
        """
            .formatted(nodes.cluster.bootstrap()));
  }

  void open() throws Exception {
    nodes.cluster.start();
    oldSite.start();
    Client admin = keep(nodes.admin());
    command("cluster", "balance", "off");
    createUsers(admin);
    createTopics(admin);
    mirror();
    fillCustomers();
    fillBinary(admin);
    rejectAMail(admin);
    sell(admin);
  }

  private void command(String... words) throws Exception {
    List<String> line = new ArrayList<>(List.of(ROOT.resolve("bin/millrace").toString()));
    line.addAll(List.of(words));
    line.addAll(List.of("--config", clientFile().toString()));
    Tool.run(line).orFail();
  }

  private <T extends AutoCloseable> T keep(T thing) {
    running.add(thing);
    return thing;
  }

  /// Connects an application, which is the user `apps`.
  private Client application(String name) {
    return keep(
        Client.connect(
            nodes.settings(Credentials.scram(Scram.SHA_512, "apps", "word")).clientId(name)));
  }

  private static void createUsers(Client admin) {
    List.of("ann", "bea", "apps").forEach(user -> admin.admin().users().set(user, "word"));
    admin.admin().users().join("ann", List.of("support"));
    admin.admin().users().join("bea", List.of("support", "finance"));
    for (String acl :
        List.of(
            "apps read,write topic:* group:*",
            "Group:support read topic:orders topic:customers topic:meter-readings",
            "Group:support describe group:billing",
            "Group:support all topic:support-* group:support-*",
            "Group:finance read topic:ord* topic:payments")) {
      List<String> words = List.of(acl.split(" ", -1));
      admin
          .admin()
          .accessRules()
          .add(
              AclSyntax.acls(
                  words.get(0), words.get(1), words.subList(2, words.size()), "*", true));
    }
  }

  private static void createTopics(Client admin) {
    Topics topics = admin.admin().topics();
    String mask = "value.email, header.card for Group:support except Group:finance";
    topics.create(
        new NewTopic(
            "orders",
            6,
            3,
            Map.of(
                "console.mask", mask, "table.enable", "true", "table.commit.interval.ms", "5000")));
    topics.create(
        new NewTopic("customers", 3, 3, Map.of("cleanup.policy", "compact", "console.mask", mask)));
    topics.create(
        new NewTopic(
            "audit-log",
            1,
            3,
            Map.of("remote.storage.enable", "true", "local.retention.ms", "1000")));
    topics.create(
        new NewTopic("dlq.emails", 1, 3, Map.of("errors.deadletterqueue.group.enable", "true")));
    for (String name : List.of("payments", "emails", "meter-readings", "returns")) {
      topics.create(NewTopic.of(name));
    }
    // More than a page of them, with all leaders on one broker.
    for (int i = 1; i <= 55; i++) {
      topics.create(NewTopic.of("stock.warehouse-" + i));
      topics.lead(new TopicPartition("stock.warehouse-" + i, 0), 1);
    }
    topics.delete("returns");
  }

  private void mirror() throws Exception {
    try (Client old = Client.connect(oldSite.bootstrap())) {
      old.topic("invoices").send("2026-0001", "{\"total\":129.9,\"currency\":\"EUR\"}");
    }
    command("mirror", "add", "old-site", "--from", oldSite.bootstrap(), "--no-acls");
  }

  private static String email(String name) {
    return name.toLowerCase(Locale.ROOT).replace(' ', '.') + "@example.com";
  }

  private void fillCustomers() {
    Topic<String, String> customers = application("accounts").topic("customers");
    for (String name : NAMES) {
      customers.send(
          "customer-" + NAMES.indexOf(name),
          "{\"name\":\"%s\",\"email\":\"%s\",\"city\":\"Oslo\"}".formatted(name, email(name)));
    }
  }

  /// Keys are integers, and values are UUIDs of 16 bytes.
  private void fillBinary(Client admin) {
    var readings = admin.topic("meter-readings", Format.longs(), Format.bytes());
    for (long meter = 40; meter < 45; meter++) {
      readings.send(
          meter, ByteBuffer.allocate(16).putLong(0xfeed_0000_0000_4000L).putLong(meter).array());
    }
    Topic<String, String> audit = admin.topic("audit-log");
    for (int i = 0; i < 3000; i++) {
      var _ = audit.post("session-" + i, new BigInteger(4000, random).toString(36));
    }
    admin.flush();
  }

  private void rejectAMail(Client admin) throws Exception {
    admin
        .admin()
        .settings()
        .change(
            SettingsOf.GROUP,
            "mailers",
            Map.of(
                "share.auto.offset.reset", Optional.of("earliest"),
                "errors.deadletterqueue.topic.name", Optional.of("dlq.emails")));
    admin.topic("emails").send("order-1", "Your order has shipped");
    Subscription mailer =
        admin
            .queue("mailers", "emails")
            .rejectIf(_ -> true)
            .start(
                _ -> {
                  throw new IllegalStateException("the mailbox is full");
                });
    try (mailer) {
      TopicPartition letters = new TopicPartition("dlq.emails", 0);
      KafkaClients.await(() -> admin.offsets().end(List.of(letters)).getOrDefault(letters, 0L) > 0);
    }
    admin.topic("emails").send("order-2", "Your order is paid");
  }

  /// `shipping` keeps up, `billing` is hours behind, the lag of `fraud-check` is new and grows, and
  /// `support-replay` has no members.
  private void sell(Client admin) throws Exception {
    Registry registry = ClusterRegistry.of(admin);
    int first = register(registry, "");
    var _ = register(registry, ",{\"name\":\"coupon\",\"type\":\"string\",\"default\":\"\"}");
    Schemas schemas = new Schemas(registry);
    Client checkout = application("checkout");
    var orders = checkout.topic("orders", Format.text(), Format.bytes());
    Instant now = Instant.now();
    for (int id = 1; id <= 3000; id++) {
      var _ = orders.post(order(schemas, first, id).withTime(now.minusSeconds(3L * (3000 - id))));
      // A lag in time is read from batch headers, so no batch may span the hours.
      if (id % 100 == 0) {
        checkout.flush();
      }
    }
    admin.admin().groups().seek("support-replay", positions(admin, 100));
    consume("shipping", "orders", 0, 2);
    // No faster than the old orders were placed, so that it stays hours behind in a slow run.
    consume("billing", "orders", 3000, 1);
    consume("fraud-check", "payments", 1000, 1);
    Topic<String, String> payments = application("payment-gateway").topic("payments");
    Thread seller =
        Thread.startVirtualThread(
            () -> {
              try {
                for (int id = 3001; isOpen.get(); id++) {
                  var _ = orders.post(order(schemas, first, id));
                  var _ = payments.post("card", "{\"order\":" + id + ",\"method\":\"card\"}");
                  Thread.sleep(Math.round(70 + 30 * Math.sin(id / 150.0)));
                }
              } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });
    running.add(seller::join);
  }

  private static int register(Registry registry, String moreFields) throws IOException {
    String schema =
        """
        {"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"long"},
        {"name":"status","type":"string"},{"name":"total","type":"double"},{"name":"customer","type":
        ["null",{"type":"record","name":"Customer","fields":[{"name":"name","type":"string"},
        {"name":"email","type":"string"},{"name":"city","type":"string"}]}]}%s]}
        """
            .formatted(moreFields);
    return registry.register("orders-value", Registry.request(SchemaType.AVRO, schema, List.of()));
  }

  private static Map<TopicPartition, Long> positions(Client admin, long offset) {
    return Partitions.of(admin.describe("orders")).stream()
        .collect(Collectors.toMap(partition -> partition, _ -> offset));
  }

  private NewRecord<String, byte[]> order(Schemas schemas, int schema, int id) throws IOException {
    String name = NAMES.get(id % NAMES.size());
    String json =
        "{\"id\":%d,\"status\":\"%s\",\"total\":%s,\"customer\":{\"name\":\"%s\",\"email\":\"%s\",\"city\":\"%s\"}}"
            .formatted(
                id,
                id % 1000 == 0 ? "refunded" : "paid",
                random.nextInt(500, 30_000) / 100.0,
                name,
                email(name),
                CITIES.get(id % CITIES.size()));
    byte[] value =
        schemas.encode("orders-value", SchemaId.of(schema), "", json.getBytes(UTF_8)).joined();
    return NewRecord.of("order-" + id, value).withHeader("card", Integer.toString(4000 + id % 97));
  }

  private void consume(String group, String topic, long pauseMs, int members) {
    for (int i = 1; i <= members; i++) {
      Client client = application(group + "-" + i);
      keep(
          client
              .consume(group, List.of(client.topic(topic, Format.bytes(), Format.bytes())))
              .concurrency(1)
              .handOver(Duration.ofSeconds(2))
              .start(_ -> Thread.sleep(pauseMs)));
    }
  }

  @Override
  public void close() throws IOException {
    isOpen.set(false);
    try (nodes;
        oldSite) {
      for (AutoCloseable each : running.reversed()) {
        each.close();
      }
    } catch (Exception e) {
      throw new IOException(e);
    }
  }
}
