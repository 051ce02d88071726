package io.millrace.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Follows the pages for newcomers in one fresh copy of the checkout. All blocks of a page are run;
/// its test names only those that need a [Rule].
@Tag("manual")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ManualTest {
  private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
  private static final Path KAFKA_JARS = CHECKOUT.resolve("lab/peer/target/kafka");
  private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d{3})?Z";
  private static final String AGE = "records and \\d+ s";

  private FreshCopy copy;
  private LocalRepository repository;

  private Path scratch;
  private Shell shell;
  private Server server;

  @BeforeAll
  void copyTheCheckout(@TempDir Path folder) throws Exception {
    Server.requireFreePorts();
    copy = new FreshCopy(CHECKOUT, folder.resolve("millrace"));
    Path shared = Path.of(Tools.property("maven.repository"));
    repository = new LocalRepository(shared, folder.resolve("repository"));
  }

  @AfterAll
  void unlinkTheRepository() throws IOException {
    if (repository != null) {
      repository.close();
    }
  }

  @BeforeEach
  void openAShell(@TempDir Path folder) throws IOException {
    scratch = folder;
    Map<String, String> environment =
        Tools.install(scratch.resolve("tools"), repository.root(), KAFKA_JARS);
    shell = new Shell(copy.root(), environment, scratch);
    server = new Server(shell);
  }

  @AfterEach
  void cleanUp() throws Exception {
    try {
      server.stop();
    } finally {
      shell.close();
      copy.moveNewFilesTo(Files.createDirectory(scratch.resolve("left")));
      repository.moveInstalledTo(scratch);
    }
  }

  /// Comes first, so that its first command builds the product.
  @Test
  @Order(1)
  void readme() throws Exception {
    Plan page = blocksAndSpans("README.md");
    page.step("kcat -b").prints("red\nblue\n");
    page.step("Client.connect").runsUntil("green\n");
    page.step("curl localhost").prints("apple", "plum", "pear");
    page.step("/metrics").prints("# TYPE millrace_");
    page.step("server --config")
        .afterStoppingTheServer()
        .given("echo num.partitions=3 > server.properties");
    page.step("cluster up").afterStoppingTheServer();
    page.step("cluster status").prints("3 voters, 3 brokers");
    page.step("cluster check").exitsWith(1).prints("ACLs are off");
    page.step("bin/millrace mirror").exempt("names a group of commands that need another cluster");
    page.exemptSection("Contributing", "its commands are the other parts of the tests");
    follow(page, ownClient());
  }

  @Test
  void concepts() throws Exception {
    Plan page = blocks("docs/concepts.md");
    // The partitions come in any order, so the page has a picture in place of the output.
    page.step("consume orders -o")
        .prints(
            "partition 0 offset 0 eva=placed",
            "partition 1 offset 0 anna=placed",
            "partition 1 offset 1 anna=paid",
            "partition 1 offset 2 anna=shipped",
            "partition 2 offset 0 max=placed");
    page.step("prints five records").prints("placed", "paid", "shipped");
    page.step("group lag billing").prints("a lag of 1 record");
    page.step("prints only the new one").prints("paid").omits("placed", "shipped");
    page.step("the producer appends here").exempt("a picture");
    page.step("the active segment").exempt("a picture");
    page.step("group shipping").exempt("a picture");
    page.step("high watermark").exempt("a picture");
    followWithAServer(page, ownClient());
  }

  @Test
  void commands() throws Exception {
    Plan page = blocks("docs/commands.md");
    page.step("profile add").given("touch live.properties");
    page.step("--profile live").exempt("needs the hosts kafka1 and kafka2");
    page.step("bootstrap.servers=kafka1").exempt("settings for the host kafka1");
    page.step("logo.png").given("printf '\\x89PNG\\r\\n' > logo.png");
    page.step("--from -1h").prints("customer-7");
    page.step("--contains oslo").prints("oslo");
    page.step("tail orders").runsUntil("oslo");
    page.step("find orders").prints("oslo");
    page.step("grep customer-7").varies(TIME);
    page.step("millrace server").afterStoppingTheServer();
    page.step("user add alice").withInput("alice-secret");
    page.step("group lag tasters")
        .given(
            """
            echo apple | bin/millrace produce fruit
            bin/millrace consume fruit -g tasters
            seq 120 | bin/millrace produce fruit --at -1m
            """)
        .varies("fruit-0    120  \\d+ +")
        .varies(AGE);
    page.step("--queue mailing -f").runsUntil("hello\n");
    // The example needs a record that has failed, two behind it, and one for later.
    page.step("group lag mailing")
        .given(
            """
            bin/millrace group set mailing share.retry.backoff.ms=15m
            printf 'ann:1\\nann:2\\nann:3\\n' | bin/millrace produce mails -s :
            echo later | bin/millrace produce mails --deliver-at +2h
            curl -X POST 'localhost:9404/queues/mailing/receive?topic=mails&limit=10&wait=60' |
              jq '{release: [.records[].receipt]}' |
              curl localhost:9404/queues/mailing/acknowledge -d @-
            """)
        .varies("mails-0    1      4    \\d+ +")
        .varies(AGE)
        .varies(TIME);
    followWithAServer(page, ownClient());
  }

  @Test
  void clients() throws Exception {
    followWithAServer(blocks("docs/clients.md"), new JavaExamples("", KAFKA_JARS, scratch));
  }

  @Test
  void queues() throws Exception {
    Plan page = blocks("docs/queues.md");
    page.step("consume jobs --queue workers").prints("resize", "crop", "publish");
    page.step("group lag").prints("workers  jobs-0");
    page.step("kafka-configs.sh").prints("Completed updating config");
    String imports =
        """
        import static java.nio.charset.StandardCharsets.UTF_8;
        import java.time.*;
        import org.apache.kafka.clients.producer.*;
        """;
    followWithAServer(page, new JavaExamples(imports, KAFKA_JARS, scratch));
  }

  @Test
  void schemas() throws Exception {
    Plan page = blocks("docs/schemas.md");
    page.step("schema.registry.url=")
        .runBy(setting -> "curl " + setting.substring(setting.indexOf('=') + 1) + "/subjects")
        .prints("[]");
    followWithAServer(page, ownClient());
  }

  @Test
  void http() throws Exception {
    Plan page = blocks("docs/http.md");
    page.step("keys/apple").prints("{\"color\":\"red\"}");
    page.step("fruit/events").runsUntil("id:");
    page.step("http.listeners=").exempt("needs the address 10.0.0.5");
    page.step("$cluster/topics").prints("\"error_code\":200");
    page.step("?limit=1").varies(TIME);
    page.step("/acknowledge").prints("{\"acknowledged\":1}");
    page.step("v2+json").prints("\"error_code\":null");
    followWithAServer(page, ownClient());
  }

  @Test
  void undelete() throws Exception {
    Plan page = blocks("docs/undelete.md");
    page.step("--deleted").varies("invoices  [\\w-]{22}").varies(TIME);
    followWithAServer(page, ownClient());
  }

  @Test
  void security() throws Exception {
    Plan page = blocks("docs/security.md");
    page.step("user add alice").withInput("alice-secret").prints("alice can authenticate");
    page.step("acl check").prints("User:alice may not delete topic:orders: no ACL allows it");
    page.step("acl delete").prints("deleted User:alice may read topic:logs-*");
    page.step("CLIENT://host1").exempt("settings for a cluster on other hosts");
    page.step("kafka-configs.sh").exempt("needs the host host1");
    page.step("kafka-delegation-tokens.sh").exempt("needs the host host1");
    page.step("login.example.com").exempt("needs an identity provider");
    page.step("\"host\":\"10.0.0.7\"").exempt("an audit record of a client on another host");
    follow(page, ownClient());
  }

  @Test
  void javaClient() throws Exception {
    Plan page = blocksAndSpans("docs/java.md");
    var project = new UserProject(scratch.resolve("shop"), 21);
    JavaExamples examples = ownClient();
    page.step("<dependency>").runBy(project::withDependency);
    page.step("Client.connect").runBy(block -> project.withProgram(examples.source(block)));
    page.step("-DskipTests package")
        .exempt("builds the whole project; build/test checks builds that reference");
    page.step("group seek billing").exempt("needs a partition with a corrupt record");
    followWithAServer(page, examples);
  }

  @Test
  void testBroker() throws Exception {
    Plan page = blocksAndSpans("test/README.md");
    var project = new UserProject(scratch.resolve("shop"), 25);
    String application =
        """
        class Shop {
          private final String bootstrap;

          Shop(String bootstrap) {
            this.bootstrap = bootstrap;
          }

          void order(String item) {
            try (var client = io.millrace.client.Client.connect(bootstrap)) {
              client.topic("orders").send("ann", item);
            }
          }
        }
        """;
    page.step("<dependency>").runBy(project::withDependency);
    page.step("class ShopTest")
        .runBy(test -> project.withTests(test, application))
        .prints("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    page.step("spring.kafka").exempt("a setting of Spring, which test/spring has");
    page.step("-XX:").runBy(flags -> "java " + flags + " -version");
    follow(page, ownClient());
  }

  private Plan blocks(String page) throws IOException {
    return Plan.ofBlocks(page, Files.readString(copy.root().resolve(page)));
  }

  private Plan blocksAndSpans(String page) throws IOException {
    return Plan.ofBlocksAndSpans(page, Files.readString(copy.root().resolve(page)));
  }

  /// The first Java block of docs/java.md has the imports for all examples of our client.
  private JavaExamples ownClient() throws IOException {
    Example imports =
        blocks("docs/java.md").examples().stream()
            .filter(example -> example.language().equals("java"))
            .findFirst()
            .orElseThrow();
    Path jars = copy.root().resolve("cli/target/millrace/lib");
    return new JavaExamples(imports.steps().getFirst().text(), jars, scratch);
  }

  private void followWithAServer(Plan page, JavaExamples examples) throws Exception {
    server.start("bin/millrace server");
    follow(page, examples);
  }

  private void follow(Plan page, JavaExamples examples) throws InterruptedException {
    new Walkthrough(shell, server, examples).follow(page);
  }
}
