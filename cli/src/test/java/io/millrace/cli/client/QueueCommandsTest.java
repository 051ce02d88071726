package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.ClientCommands;
import io.millrace.cli.Millrace;
import io.millrace.client.Subscription;
import io.millrace.protocol.Uuid;
import io.millrace.test.TestBroker;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// The commands for share groups. Each test has a topic and a group of the same name.

@Timeout(300)
@Tag("slow")
final class QueueCommandsTest {
  private static TestBroker broker;

  @BeforeAll
  static void start() {
    broker = TestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static Typed typed(String line) {
    return new Typed((line + " -b " + broker.bootstrap()).split(" ", -1));
  }

  private static String await(String line, String expected) throws InterruptedException {
    while (true) {
      Typed command = typed(line);
      if (command.run() == 0 && command.out().contains(expected)) {
        return command.out();
      }
      Thread.sleep(10);
    }
  }

  /// Produces lines of KEY:VALUE, and lets the group reject them all.
  private static void reject(String name, String lines) {
    typed("topic create dlq." + name + " -c errors.deadletterqueue.group.enable=true").good();
    assertThat(
            typed(
                    "group set "
                        + name
                        + " share.auto.offset.reset=earliest errors.deadletterqueue.topic.name=dlq."
                        + name)
                .notices())
        .isEmpty();
    typed("produce -s : -H trace=7 " + name).input(lines).good();
    try (Subscription _ =
        broker
            .client()
            .queue(name, name)
            .rejectIf(_ -> true)
            .start(
                _ -> {
                  throw new IllegalStateException("on purpose");
                })) {
      broker.awaitCommitted(name, name);
    }
  }

  @Test
  void aNewQueueSaysThatItStartsAtTheEnd() {
    typed("produce late").input("1\n2\n3").good();
    Typed first = typed("consume late --queue late");
    assertThat(first.good()).isEmpty();
    assertThat(first.err())
        .contains("after 3 earlier records", "group seek late --topics late --to start");
    typed("produce late").input("4").good();
    assertThat(typed("consume late --queue late").good()).isEqualTo("4\n");
    typed("group seek late --topics late --to start --yes").good();
    assertThat(broker.client().admin().queues().status("late").values())
        .singleElement()
        .satisfies(status -> assertThat(status.lag()).isEqualTo(4));
    assertThat(typed("consume late --queue late -n 3").good()).isEqualTo("1\n2\n3\n");
    assertThat(typed("group export late").good()).isEqualTo("late\t0\t3\n");
    assertThat(typed("group list --type share -o jsonl").good())
        .containsPattern("\"late\".*\"behind\":1,");
    assertThat(typed("topic describe late").good())
        .contains("read by late: 0 members, lag 1 records");
    assertThat(typed("consume late --queue late --from start").notices())
        .contains("--from has no effect");
    typed("group delete late --yes").good();
    assertThat(typed("group describe late").fails()).contains("no such group");
  }

  @Test
  void aRecordThatCannotBeWrittenIsNotAccepted() {
    typed("produce full").input("1\n2").good();
    List<String> words =
        List.of("consume", "full", "--queue", "full", "--from", "start", "-b", broker.bootstrap());
    StringWriter err = new StringWriter();
    CommandLine command = Millrace.commandLine(words).setErr(new PrintWriter(err, true));
    ClientCommands.redirect(
        command,
        InputStream.nullInputStream(),
        new OutputStream() {
          @Override
          public void write(int each) throws IOException {
            throw new IOException("No space left on device");
          }
        });
    assertThat(command.execute(words.toArray(String[]::new))).isOne();
    assertThat(err.toString()).contains("No space left");
    assertThat(typed("consume full --queue full").good()).isEqualTo("1\n2\n");
  }

  @Test
  void aScheduledRecordNeitherComesEarlyNorCountsAsLate() {
    typed("produce timed --deliver-at +1h --at -1d").input("later").good();
    typed("produce timed --deliver-at -1h").input("now").good();
    Typed consume = typed("consume timed --queue timed --from start");
    assertThat(consume.good()).isEqualTo("now\n");
    assertThat(consume.err()).contains("1 more record waits");
    assertThat(typed("group lag timed --max-seconds 60 -o jsonl").good())
        .contains("\"behind\":1,\"seconds\":0", "\"scheduled\":1", "nextDue");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          produce wrong --deliver-at soon | 'soon' is no time
          produce wrong --deliver-at +999999999w | after the year 9999
          consume wrong --queue q --grep a | do not go with it
          consume wrong --queue q --committed | share.isolation.level
          tail wrong --queue q | use consume --queue
          group set wrong share.order=random | share.order
          group redrive wrong | no such share group
          """,
      quoteCharacter = '"')
  void mistakesAreExplained(String line, String explanation) {
    Typed command = typed(line);
    assertThat(command.run()).isIn(1, 3);
    assertThat(command.err()).contains(explanation);
  }

  @Test
  void settingsAreShownAndADeadLetterTopicIsChecked() {
    String name = "group set new errors.deadletterqueue.topic.name=";
    assertThat(typed(name + "dead").notices()).contains("must start with 'dlq.'");
    assertThat(typed(name + "dlq.new share.retry.backoff.ms=2s").notices())
        .contains("topic create dlq.new -c");
    typed("topic create dlq.new").good();
    Typed describe = typed("group describe new");
    assertThat(describe.fails()).contains("has settings, but does not exist");
    assertThat(describe.out()).contains("share.retry.backoff.ms=2000", "topic set dlq.new errors");
    typed("topic create dlq.compacted -c cleanup.policy=compact").good();
    assertThat(typed("group set another errors.deadletterqueue.topic.name=dlq.compacted").notices())
        .contains("is compacted");
    typed("group unset new share.retry.backoff.ms").good();
    typed("group seek new --queue --topics dlq.new --to end --yes").good();
    assertThat(typed("group describe new").good())
        .contains("share protocol", "=dlq.new")
        .doesNotContain("backoff");
    assertThat(typed("group describe new --settings").good())
        .containsPattern("share.order +none +default");
  }

  @Test
  void theLagNamesTheKeyThatHoldsAQueueUp() throws Exception {
    typed(
            "group set stuck share.auto.offset.reset=earliest share.order=key share.retry.backoff.ms=10m")
        .good();
    typed("produce stuck -k a\u001b[2J").input("1\n2\n3").good();
    try (Subscription _ =
        broker
            .client()
            .queue("stuck", "stuck")
            .start(
                _ -> {
                  throw new IllegalStateException("on purpose");
                })) {
      assertThat(await("group lag stuck", "waits for its retry"))
          .contains(
              "stuck has a lag of 3 records",
              "stuck-0: key \"a\\u{1b}[2J\" holds up 2 records: offset 0")
          .doesNotContain("\u001b");
      assertThat(typed("group lag stuck -o json").good())
          .contains(
              "\"waitingForKey\":2,\"waitingForRetry\":1",
              "\"blocker\":{\"offset\":0,\"key\":\"a\\u001");
      assertThat(typed("group describe stuck").good())
          .contains("1 member, lag 3 records", "share.order=key");
      assertThat(typed("group seek stuck --to end --yes").fails()).contains("NON_EMPTY_GROUP");
      typed("topic trim stuck --before end --yes").good();
      await("group lag stuck", "3 records were deleted before the group finished them");
    }
  }

  @Test
  void aLetterIsRedrivenOnceAndToItsGroupAlone() {
    reject("again", "a:1\nb:2");
    typed("group seek bystander --queue --topics again --to end --yes").good();
    // A leader change may write a letter twice, and anyone may write to the topic.
    typed("produce dlq.again -i jsonl")
        .input(typed("consume dlq.again -n 1 -o jsonl").good())
        .good();
    typed("produce dlq.again").input("not a letter").good();
    assertThat(typed("group redrive again --dry-run").good())
        .contains("would redrive 2 records")
        .containsPattern("duplicate +1")
        .containsPattern("foreign +1");
    assertThat(typed("group redrive again --key b").good()).contains("redrove 1 record;");
    assertThat(typed("consume again --queue again").good()).isEqualTo("2\n");
    assertThat(typed("group redrive again").good()).endsWith("redrove 2 records\n");
    assertThat(typed("group redrive again --from start").good()).containsPattern("unfinished +2");
    assertThat(typed("consume again --queue again").good()).isEqualTo("1\n2\n");
    assertThat(typed("group redrive again").good()).isEqualTo("redrove 0 records\n");
    assertThat(typed("group export bystander").good()).isEqualTo("again\t0\t2\n");
    assertThat(typed("group redrive bystander").fails()).contains("no dead-letter topic");
    typed("produce dlq.again -H __dlq.errors.group=again -H __dlq.errors.offset=x")
        .input("wrong")
        .good();
    Typed invalid = typed("group redrive again -o jsonl");
    assertThat(invalid.run()).isOne();
    assertThat(invalid.out())
        .contains("\"result\":\"invalid\",\"letters\":1,\"first\":\"dlq.again-0@4\"");
  }

  @Test
  void aForgedLetterIsNotCopiedToAnUnrelatedTopic() {
    reject("forged", "a:1");
    typed("topic create payments").good();
    typed(
            "produce dlq.forged -H __dlq.errors.group=forged -H __dlq.errors.topic=payments -H __dlq.errors.partition=0 -H __dlq.errors.offset=0 -H millrace.dlq.topic.id=AAAAAAAAAAAAAAAAAAAABw")
        .input("pay")
        .good();
    Typed redrive = typed("group redrive forged --copy-gone");
    assertThat(redrive.run()).isEqualTo(1);
    assertThat(redrive.out()).containsPattern("invalid +1");
    assertThat(typed("consume payments").good()).isEmpty();
  }

  @Test
  void recordsThatAreGoneAreReportedAndCopiedOnRequest() {
    reject("gone", "a:1\nb:2");
    typed("topic trim gone --before 1 --yes").good();
    typed("group seek other --queue --topics gone --to end --yes").good();
    Typed redrive = typed("group redrive gone");
    assertThat(redrive.run()).isOne();
    assertThat(redrive.out()).containsPattern("gone +1").contains("redrove 1 record");
    assertThat(typed("consume gone --queue gone").good()).isEqualTo("2\n");
    String remedy = redrive.err().split("'", -1)[1];
    assertThat(typed("group redrive gone " + remedy).good()).containsPattern("copied +1");
    assertThat(typed("consume gone --queue gone -o %k:%v:%h").good())
        .isEqualTo("a:1:trace=7,millrace.only.group=gone");
    assertThat(typed("consume gone --queue other").good()).isEmpty();
  }

  @Test
  void aCompactedTopicGetsNoCopyThatWouldReplaceANewerValue() {
    reject("table", "a:old");
    typed("produce table -s :").input("a:new").good();
    typed("topic trim table --before 1 --yes").good();
    typed("topic set table cleanup.policy=compact").good();
    Typed advice = typed("group redrive table --dry-run");
    assertThat(advice.good()).containsPattern("compacted +1");
    assertThat(advice.err()).doesNotContain("--copy-gone");
    assertThat(typed("group redrive table --copy-gone").run()).isOne();
    assertThat(typed("consume table").good()).isEqualTo("new\n");
  }

  @Test
  void aLetterFindsItsRecordInATopicThatARestoreHasGivenANewId() {
    reject("restored", "a:1");
    Uuid id = broker.client().describe("restored").id();
    Uuid before = new Uuid(id.mostSignificantBits(), ~id.leastSignificantBits());
    typed(
            "produce dlq.earlier -H __dlq.errors.group=restored -H __dlq.errors.topic=restored -H __dlq.errors.partition=0 -H __dlq.errors.offset=0 -H millrace.dlq.topic.id="
                + before)
        .input("1")
        .good();
    assertThat(typed("group redrive restored --dead-letters dlq.earlier").good())
        .containsPattern("redriven +1");
  }

  @Test
  void aLetterDoesNotReopenItsOffsetInARecreatedTopic() {
    reject("reborn", "a:old");
    typed("topic delete reborn --yes").good();
    typed("produce reborn").input("new").good();
    assertThat(typed("consume reborn --queue reborn").good()).isEqualTo("new\n");
    assertThat(typed("group redrive reborn --dry-run").good())
        .containsPattern("gone +1")
        .contains("would redrive 0");
  }
}
