package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.group.GroupDescribe;
import io.millrace.cli.group.GroupLag;
import io.millrace.cli.group.GroupList;
import io.millrace.cli.group.GroupSeek;
import io.millrace.cli.record.Consume;
import io.millrace.cli.record.Copy;
import io.millrace.cli.record.Find;
import io.millrace.cli.record.Produce;
import io.millrace.cli.record.Tail;
import io.millrace.cli.topic.TopicCreate;
import io.millrace.cli.topic.TopicDelete;
import io.millrace.cli.topic.TopicDescribe;
import io.millrace.cli.topic.TopicList;
import io.millrace.cli.topic.TopicSet;
import io.millrace.cli.topic.TopicUndelete;
import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.client.admin.Groups;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.record.NewRecord;
import io.millrace.ops.lag.LagSample;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.test.TestBroker;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Runs commands in the same process as a broker. `interop` runs them as processes.
@Timeout(300)
@Tag("slow")
final class ClientCommandTest {
  @TempDir static Path folder;
  private static TestBroker broker;
  private static Client client;

  @BeforeAll
  static void start() {
    broker = TestBroker.start(Map.of("deleted.topic.retention.ms", "3600000"));
    client = broker.client();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  /// The exit code and output of a command.
  private record Result(int exitCode, String out, String err) {}

  private static Result run(TestBroker broker, ClientCommand command, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    command.printTo(out);
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--bootstrap", broker.bootstrap()));
    int exitCode =
        new CommandLine(command)
            .setErr(new PrintWriter(err))
            .setParameterExceptionHandler(
                (mistake, _) -> {
                  err.write(mistake.getMessage());
                  return ClientCommand.FAILED;
                })
            .execute(all.toArray(String[]::new));
    return new Result(exitCode, out.toString(StandardCharsets.UTF_8), err.toString());
  }

  private static String good(ClientCommand command, String... arguments) {
    Result result = run(broker, command, arguments);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  private static String mistake(int exitCode, ClientCommand command, String... arguments) {
    Result result = run(broker, command, arguments);
    assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
    return result.err();
  }

  /// `read_committed` consumers are blocked until it ends, which may take an hour.
  @Test
  void anOpenTransactionIsNotWaitedFor() throws Exception {
    Topic<String, String> open = client.topic("open");
    client.admin().topics().create(NewTopic.of("copied"));
    open.send("a", "1");
    try (Transactions transactions = client.transactions("open")) {
      transactions.run(
          transaction -> {
            transaction.send(open, "a", "2").join();
            assertThat(good(new Consume(), "open")).isEqualTo("1\n");
            assertThat(good(new Consume(), "open", "--uncommitted")).isEqualTo("1\n2\n");
            assertThat(good(new Consume(), "open", "--from=-1"))
                .as("counted from where readers get to")
                .isEqualTo("1\n");
            assertThat(good(new Consume(), "open", "--from=-1", "--uncommitted")).isEqualTo("2\n");
            assertThat(good(new Consume(), "open", "-g", "readers")).isEqualTo("1\n");
            assertThat(good(new Find(), "open", "--key", "a")).isEqualTo("1\n");
            assertThat(good(new Copy(), "open", "copied")).isEqualTo("copied 1 records\n");
          });
    }
    while (good(new Consume(), "open").equals("1\n")) {
      Thread.onSpinWait(); // The markers follow the response to the commit.
    }
    assertThat(good(new Consume(), "open", "-g", "readers")).isEqualTo("2\n");
  }

  @Test
  void aGroupIsDoneWithWhatWasDeleted() {
    TopicPartition partition = new TopicPartition("deleted", 0);
    for (int i = 0; i < 5; i++) {
      client.topic("deleted").send("a", "b");
    }
    client.admin().groups().seek("late", Map.of(partition, 2L));
    client.admin().topics().trim(Map.of(partition, 5L));
    assertThat(good(new Consume(), "deleted", "-g", "late")).isEmpty();
  }

  /// As retention does it while a group reads.
  @Test
  void aGroupIsDoneWithWhatIsDeletedMeanwhile() throws Exception {
    Topic<String, String> topic = client.topic("deleting");
    topic.send("a", "b");
    CountDownLatch isOver = new CountDownLatch(1);
    try (Subscription first = topic.consume("shared").start(record -> isOver.await());
        AutoCloseable _ = isOver::countDown) {
      while (first.partitions().isEmpty()) {
        Thread.onSpinWait();
      }
      FutureTask<String> rest =
          new FutureTask<>(() -> good(new Consume(), "deleting", "-g", "shared"));
      Thread.ofPlatform().daemon().start(rest);
      while (client.admin().groups().describe("shared").members().size() < 2) {
        assertThat(rest.isDone()).isFalse();
      }
      client.admin().topics().trim(Map.of(new TopicPartition("deleting", 0), 1L));
      assertThat(rest.get(20, TimeUnit.SECONDS)).isEmpty();
    }
  }

  /// Listing the offsets of such a partition would time out after 30 seconds.
  @Test
  void aGroupIsLookedAtAlthoughAPartitionHasNoLeader() {
    try (TestBroker cluster = TestBroker.start(2, Map.of("default.replication.factor", "1"))) {
      cluster.client().admin().topics().create(NewTopic.of("news").withPartitions(2));
      int lostIndex = cluster.leader("news", 0) == 2 ? 0 : 1;
      TopicPartition lost = new TopicPartition("news", lostIndex);
      TopicPartition led = new TopicPartition("news", 1 - lostIndex);
      cluster.client().topic("news").send(NewRecord.of("a", "b").withPartition(led.partition()));
      cluster.client().admin().groups().seek("half", Map.of(lost, 0L, led, 0L));
      cluster.kill(2);
      while (LagSample.led(cluster.client()).contains(lost)) {
        Thread.onSpinWait();
      }
      LagSample sample = LagSample.of(cluster.client(), "half");
      assertThat(sample.records()).isEqualTo(1);
      assertThat(sample.partitions()).containsOnlyKeys(led);
      assertThat(sample.leaderless()).containsExactly(lost);
      assertThat(run(cluster, new GroupLag(), "half", "--max-seconds", "100").err())
          .contains(lost + " has no leader");
      assertThat(run(cluster, new GroupList(), "--lagging").out())
          .containsPattern("half .* -1 +-1");
    }
  }

  @Test
  void aMemberThatIsRefusedEnds() {
    client.topic("guarded").send("a", "b");
    assertThat(mistake(1, new Consume(), "guarded", "-f", "-g", "")).contains("group ''");
  }

  /// The clock of a sender may go wrong, and copies keep the times of their originals.
  @Test
  void theNewestRecordIsTheLastOfItsPartition() {
    Topic<String, String> topic = client.topic("found");
    topic.send(NewRecord.of("a", "old").withTime(Instant.now()));
    topic.send(NewRecord.of("a", "new").withTime(Instant.now().minusSeconds(60)));
    assertThat(good(new Find(), "found", "--key", "a")).isEqualTo("new\n");
  }

  @Test
  void aWrongPatternIsNamedBeforeAnythingIsRead() {
    client.topic("patterns").send("a", "b");
    assertThat(mistake(1, new Find(), "patterns", "--key", "a", "-o", "xml")).contains("jsonl");
    assertThat(mistake(1, new Consume(), "patterns", "-g", "g", "-o", "%z")).contains("%z");
    assertThat(good(new Consume(), "patterns", "-o", "\\%%%%k")).isEqualTo("%%a");
  }

  @Test
  void aGroupSeeksOnlyToWhatThereIs() throws Exception {
    client.admin().topics().create(NewTopic.of("left").withPartitions(2));
    client.admin().topics().create(NewTopic.of("right"));
    for (int i = 0; i < 4; i++) {
      client.topic("left").send(NewRecord.of("a", "b").withPartition(0));
      client.topic("right").send("a", "b");
    }
    Groups groups = client.admin().groups();
    TopicPartition left = new TopicPartition("left", 0);
    TopicPartition right = new TopicPartition("right", 0);
    client.admin().topics().trim(Map.of(left, 2L));
    groups.seek("model", Map.of(left, 3L, right, 3L));

    good(new GroupSeek(), "one", "--to-group", "model", "--topics", "left", "--yes");
    assertThat(groups.offsets("one")).isEqualTo(Map.of(left, 3L));

    Path file = Files.writeString(folder.resolve("offsets"), "left\t0\t1\nright\t0\t99\n");
    good(new GroupSeek(), "two", "--to-file", file.toString(), "--yes");
    assertThat(groups.offsets("two")).isEqualTo(Map.of(left, 2L, right, 4L));

    good(new GroupSeek(), "two", "--partition", "left-0=4", "--partition", "left-1=0", "--yes");
    assertThat(groups.offsets("two"))
        .isEqualTo(Map.of(left, 4L, new TopicPartition("left", 1), 0L, right, 4L));

    assertThat(mistake(3, new GroupSeek(), "two", "--partition", "left-7=0", "--yes"))
        .contains("partition 7 does not exist");
    assertThat(mistake(3, new GroupSeek(), "one", "--to-group", "model", "--topics", "none"))
        .contains("no offset is named for none");
  }

  @Test
  void aCopyEndsWithTheLastRecordThatIsWanted() {
    client.admin().topics().create(NewTopic.of("few"));
    client.topic("many").send("a", "1");
    client.topic("many").send("a", "2");
    assertThat(good(new Copy(), "many", "few", "-f", "-n", "2")).isEqualTo("copied 2 records\n");
    assertThat(mistake(1, new Copy(), "many", "few", "--to-bootstrap", "nowhere"))
        .contains("--to-bootstrap: 'nowhere' is not an address");
  }

  @Test
  void linesOfJsonAreTakenAsTheyAre() throws Exception {
    client.admin().topics().create(NewTopic.of("json").withPartitions(8));
    Path lines =
        Files.writeString(
            folder.resolve("lines"),
            """
            {"key": "a", "value": {"price": 0.12345678901234567890, "sum": 10.00}, "partition": null}
            {"key": "a", "value": ""}
            """);
    good(new Produce(), "json", "-i", "jsonl", "--null", lines.toString());
    client.topic("json").send("a", "last");
    assertThat(good(new Consume(), "json", "-o", "%p %v\\n").lines().distinct())
        .as("all in one partition, as their key says")
        .extracting(line -> line.substring(1))
        .containsExactly(" {\"price\":0.12345678901234567890,\"sum\":10.00}", " ", " last");
    assertThat(good(new Consume(), "json", "-o", "jsonl"))
        .contains("\"value\":null")
        .doesNotContain("\"partition\":0");

    Files.write(lines, new byte[] {'{', '"', 'v', 'a', 'l', 'u', 'e', '"', ':', '"', -1, '"', '}'});
    assertThat(mistake(1, new Produce(), "json", "-i", "jsonl", lines.toString()))
        .contains("line 1 of", "not in UTF-8");
  }

  @Test
  void topicsThatAPatternAndANameMeanAreDeletedOnce() {
    client.admin().topics().create(NewTopic.of("gone-1"));
    client.admin().topics().create(NewTopic.of("gone-2"));
    assertThat(good(new TopicDelete(), "gone-2", "gone-*", "--yes"))
        .isEqualTo("deleted gone-2\ndeleted gone-1\n");
    assertThat(good(new TopicList(), "--deleted", "gone-*").lines()).hasSize(3);
    assertThat(good(new TopicUndelete(), "gone-1", "--as", "gone-3"))
        .isEqualTo("undeleted gone-1 as gone-3\n");
    assertThat(good(new TopicDelete(), "gone-*", "--purge", "--yes"))
        .isEqualTo("purged gone-3\npurged gone-2\n");
    assertThat(good(new TopicList(), "--deleted", "gone-*", "-o", "jsonl")).isEmpty();
  }

  @Test
  void aNumberThatMakesNoSenseIsRefused() {
    client.admin().topics().create(NewTopic.of("narrow"));
    assertThat(mistake(1, new TopicSet(), "narrow", "--partitions", "-3")).contains("'narrow'");
  }

  @Test
  void aGroupReadsSeveralTopics() {
    List<String> topics = List.of("north-1", "north-2", "south");
    topics.forEach(name -> client.topic(name).send("a", name));
    assertThat(good(new Consume(), "north-*", "south", "-g", "compass").lines())
        .containsExactlyInAnyOrderElementsOf(topics);
    assertThat(client.admin().groups().offsets("compass").values()).containsExactly(1L, 1L, 1L);
  }

  @Test
  void progressIsRedrawnAndErased() throws Exception {
    client.topic("slow").send("a", "1");
    client.admin().topics().create(NewTopic.of("slow-copy"));
    StringWriter screen = new StringWriter();
    FutureTask<String> copying =
        new FutureTask<>(() -> good(on(screen, new Copy()), "slow", "slow-copy", "-f", "-n", "2"));
    Thread.ofPlatform().daemon().start(copying);
    while (!screen.toString().contains("\r1 records read")) {
      assertThat(copying.isDone()).isFalse();
      Thread.sleep(10);
    }
    Path line = Files.writeString(folder.resolve("line"), "2\n");
    StringWriter other = new StringWriter();
    assertThat(good(on(other, new Produce()), "slow", line.toString())).isEmpty();
    assertThat(good(on(other, new Find()), "slow", "--key", "a")).isEqualTo("1\n");
    assertThat(other.toString()).contains("records stored", "records searched");
    assertThat(copying.get()).isEqualTo("copied 2 records\n");
    assertThat(screen.toString()).endsWith("read\r" + " ".repeat(14) + "\r");
  }

  private static ClientCommand on(StringWriter screen, ClientCommand command) {
    command.showProgressOn(new PrintWriter(screen));
    return command;
  }

  @Test
  void listsAndDescriptionsShowTheLag() throws Exception {
    TopicPartition partition = new TopicPartition("waiting", 0);
    Topic<String, String> waiting = client.topic("waiting");
    for (int i = 0; i < 3; i++) {
      waiting.send(NewRecord.of("a", "b").withTime(Instant.now().minusSeconds(5_000)));
    }
    client.topic("aside").send("a", "b");
    Map<TopicPartition, Long> aside = Map.of(new TopicPartition("aside", 0), 0L);
    client.admin().groups().seek("stranger", aside);
    client.admin().groups().seek("tardy", aside);
    client.admin().groups().seek("tardy", Map.of(partition, 1L));
    client.admin().groups().seek("prompt", Map.of(partition, 3L));
    assertThat(good(new GroupList())).containsPattern("prompt .* 0 +0\n");
    assertThat(good(new GroupList(), "--lagging"))
        .containsPattern("tardy .* 3 +5\\d{3}\n")
        .doesNotContain("prompt");
    CountDownLatch hasBegun = new CountDownLatch(1);
    try (Subscription _ = waiting.consume("tardy").startManual((_, _) -> hasBegun.countDown())) {
      hasBegun.await();
      assertThat(good(new GroupDescribe(), "tardy"))
          .contains("1 member, lag 3 records and 5")
          .containsPattern("waiting-0 +2 +5\\d{3}\n");
      assertThat(good(new TopicDescribe(), "waiting"))
          .contains(
              "read by prompt: 0 members, lag 0 records", "read by tardy: 1 member, lag 2 records")
          .doesNotContain("stranger");
    }
  }

  @Test
  void jsonIsAnArrayOfTheLines() {
    client.admin().topics().create(NewTopic.of("array").withPartitions(2));
    assertThat(good(new Consume(), "array", "-o", "json")).isEqualTo("[]\n");
    client.topic("array").send("a", "1");
    client.topic("array").send("a", "2");
    assertThat(good(new Consume(), "array", "-o", "json"))
        .isEqualTo(array(good(new Consume(), "array", "-o", "jsonl")));
    assertThat(good(new TopicDescribe(), "array", "-o", "json"))
        .isEqualTo(array(good(new TopicDescribe(), "array", "-o", "jsonl")));
    assertThat(good(new Find(), "array", "--key", "a", "-o", "json")).matches("\\[\\{.*}]\n");
    assertThat(mistake(1, new Tail(), "array", "-o", "json")).contains("use jsonl");
    for (String group : List.of("x", "y")) {
      client.admin().groups().seek(group, Map.of(new TopicPartition("array", 0), 0L));
    }
    assertThat(good(new GroupLag(), "x", "y", "-o", "json")).matches("\\[\\{.*},\n\\{.*}]\n");
  }

  private static String array(String lines) {
    return "[" + lines.strip().replace("\n", ",\n") + "]\n";
  }

  @Test
  void optionsTakeRangesAndUnits() throws Exception {
    good(new TopicCreate(), "ranged", "-p", "4");
    Path lines = folder.resolve("ranged.jsonl");
    Files.write(
        lines,
        List.of(0, 1, 2, 3).stream()
            .map(each -> "{\"partition\":%d,\"value\":%d}".formatted(each, each))
            .toList());
    good(new Produce(), "ranged", lines.toString(), "-i", "jsonl", "--rate", "1000/s");
    assertThat(good(new Consume(), "ranged", "-p", "0,2-3", "-o", "text", "--committed").lines())
        .containsExactlyInAnyOrder("0", "2", "3");
    assertThat(mistake(1, new Consume(), "ranged", "-p", "3-2")).contains("such as 3-5");
    assertThat(run(broker, new Consume(), "ranged", "-p", "0-2147483647").exitCode()).isIn(1, 3);
    assertThat(mistake(1, new GroupLag(), "--watch", "2x")).contains("such as 2 or 2s");
  }

  @Test
  void keysAndValuesAreDecodedAsAsked() {
    client.topic("coded").send("k", "a\nb");
    assertThat(good(new Consume(), "coded", "-o", "%k %v", "--decode", "hex"))
        .isEqualTo("6b 610a62");
    assertThat(good(new Consume(), "coded", "--decode", "base64")).isEqualTo("YQpi\n");
    assertThat(good(new Consume(), "coded", "--decode", "text")).isEqualTo("a\\nb\n");
    assertThat(mistake(1, new Consume(), "coded", "--decode", "hex", "-o", "jsonl"))
        .contains("for patterns");
  }

  @Test
  void aGroupIsShownAlthoughItsLagIsRefused() {
    try (TestBroker own = TestBroker.start()) {
      own.client().topic("secret").send("a", "1");
      own.client().admin().groups().seek("readers", Map.of(new TopicPartition("secret", 0), 0L));
      own.fail(ApiKey.OFFSET_FETCH, ErrorCode.GROUP_AUTHORIZATION_FAILED, 2);
      assertThat(run(own, new GroupDescribe(), "readers").out()).contains("0 members, lag unknown");
      assertThat(run(own, new GroupList()).out()).containsPattern("readers .* -1 +-1");
    }
  }
}
