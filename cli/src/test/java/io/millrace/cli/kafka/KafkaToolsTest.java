package io.millrace.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.text.StandardOutput;
import io.millrace.test.TestBroker;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs Kafka's scripts in the same process as a broker. The expected output is Kafka 4.4's.
@Timeout(300)
@Tag("slow")
final class KafkaToolsTest {
  private static TestBroker broker;

  private record Result(int exitCode, String out, String err) {}

  @BeforeAll
  static void start() {
    broker = TestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static Result run(String line, String input) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    List<String> args =
        List.of(
            line.replace("@", "--bootstrap-server=PLAINTEXT://" + broker.bootstrap())
                .split(" ", -1));
    int exitCode =
        KafkaTools.run(
            args,
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            new StandardOutput(out),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    return new Result(
        exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private static String good(String line) {
    Result result = run(line, "");
    assertThat(result.exitCode()).as(result.toString()).isZero();
    return result.out();
  }

  @Test
  void managesTopics() {
    String create = "kafka-topics @ --create --topic orders --partitions 1";
    assertThat(good(create)).isEqualTo("Created topic orders.\n");
    assertThat(good(create + " --if-not-exists")).isEmpty();
    assertThat(run(create, ""))
        .isEqualTo(
            new Result(
                1, "Error while executing topic command : Topic 'orders' already exists.\n", ""));
    good("kafka-topics @ --alter --topic orders --partitions 2");
    good(
        "kafka-configs @ --alter --topic orders --add-config cleanup.policy=[compact,delete],retention.ms=5");
    assertThat(good("kafka-topics @ --describe --topic ord.*"))
        .contains("\tPartitionCount: 2\t", "cleanup.policy=compact,delete", "\tPartition: 1\t");
    assertThat(good("kafka-configs @ --describe --topic orders"))
        .contains("  retention.ms=5 sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:retention.ms=5");
    assertThat(good("kafka-topics @ --describe --unavailable-partitions")).isEmpty();
    good("kafka-topics @ --delete --topic orders");
    assertThat(good("kafka-topics @ --list")).doesNotContain("orders");
  }

  @Test
  void groupCommitsOnlyPrintedRecords() {
    good("kafka-topics @ --create --topic lines --partitions 1");
    assertThat(
            run(
                "kafka-console-producer @ --topic lines --property parse.key=true --property key.separator== --property parse.headers=true --property null.marker=N",
                "h:1\ta=b\nN\tc=N\nN\tN=e\n"))
        .isEqualTo(new Result(0, "", ""));
    String consume =
        "kafka-console-consumer @ --topic lines --property print.key=true --property print.headers=true --max-messages ";
    assertThat(good(consume + "2 --group g --from-beginning"))
        .isEqualTo("h:1\ta\tb\nNO_HEADERS\tc\tnull\n");
    assertThat(good("kafka-consumer-groups @ --describe --group g"))
        .containsPattern("g +lines +0 +2 +3 +1 +- +- +-\n");
    assertThat(good(consume + "1 --partition 0 --offset 2")).isEqualTo("NO_HEADERS\tnull\te\n");
  }

  @Test
  void consumerCreatesMissingTopicAndEndsAtTimeout() {
    assertThat(good("kafka-console-consumer @ --topic fresh --timeout-ms 100")).isEmpty();
    assertThat(good("kafka-topics @ --list --topic fresh")).isEqualTo("fresh\n");
  }

  @Test
  void setsOneScramMechanism() {
    good(
        "kafka-configs @ --alter --entity-type users --entity-name ann --add-config SCRAM-SHA-512=[iterations=8192,password=secret]");
    assertThat(good("kafka-configs @ --describe --user ann"))
        .isEqualTo(
            "SCRAM credential configs for user-principal 'ann' are SCRAM-SHA-512=iterations=8192\n");
  }

  @Test
  void answersHealthChecks() {
    assertThat(good("kafka-broker-api-versions @")).contains("(id: ", "\tMetadata(3): 0 to ");
    assertThat(good("kafka-cluster cluster-id @")).matches("Cluster ID: \\S{22}\n");
    assertThat(good("kafka-storage random-uuid")).matches("\\w[\\w-]{21}\n");
    assertThat(good("cub kafka-ready @ 1 30")).isEmpty();
    assertThat(run("cub kafka-ready @ 2 1", "").exitCode()).isOne();
  }

  @Test
  void refusesWhatItDoesNotImplement() {
    Map.of(
            "kafka-acls --list",
            "kafka-acls",
            "kafka-topics @ --create --replica-assignment 1",
            "--replica-assignment",
            "kafka-console-producer @ --topic t --producer-property transactional.id=x",
            "transactional.id",
            "kafka-storage format --add-scram x",
            "--add-scram")
        .forEach(
            (line, name) -> {
              Result result = run(line, "");
              assertThat(result.exitCode()).isOne();
              assertThat(result.err()).hasLineCount(1).contains(name, "Kafka's own tools work");
            });
    assertThat(run("kafka-topics --zookeeper 127.0.0.1:1 --list", "").err())
        .contains("use --bootstrap-server");
  }
}
