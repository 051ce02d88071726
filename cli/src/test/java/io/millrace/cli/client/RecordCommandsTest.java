package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.test.TestBroker;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The input of the record commands, and their warnings when records are at risk.
@Timeout(300)
@Tag("slow")
final class RecordCommandsTest {
  @TempDir static Path folder;
  private static TestBroker broker;

  @BeforeAll
  static void start() {
    broker = TestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static Typed typed(String line, String... more) {
    return new Typed(
        Stream.of(
                line.split(" ", -1), more, new String[] {"-b", "PLAINTEXT://" + broker.bootstrap()})
            .flatMap(Stream::of)
            .toArray(String[]::new));
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(20);
    }
  }

  @Test
  void recordsAreSelectedByTextAndFieldsAndShownInFormats() {
    typed("produce fields -i jsonl")
        .input(
            """
            {"key":{"base64":"AAAAKg=="},"value":{"total":120,"city":"Oslo"}}
            {"key":{"base64":"AAAAKw=="},"value":{"total":80,"city":"Oslo"}}
            {"key":"odd","value":{"total":300,"city":"Lyon"}}
            """)
        .good();
    String keys = "consume fields --key-as integer -o %k,";
    assertThat(typed(keys).good()).isEqualTo("42,43,odd,");
    assertThat(typed(keys + " --contains OSLO --where", "value.total > 100").good())
        .isEqualTo("42,");
    assertThat(typed(keys + " --key 43").good()).isEqualTo("43,");
    assertThat(typed("find fields --key-as hex --key 0000002B -o %k").good()).isEqualTo("0000002b");
    typed("topic create of-lyon").good();
    assertThat(typed("copy fields of-lyon --contains lyon").good()).isEqualTo("copied 1 records\n");
    assertThat(typed("topic list *LYON --ignore-case").good()).contains("of-lyon");
  }

  @Test
  void aKeyThatBeginsWithAtIsNoFile() throws IOException {
    String key = "@" + Files.writeString(folder.resolve("key"), "secret");
    typed("produce at -k", key).input("v").good();
    assertThat(typed("consume at -o %k").good()).isEqualTo(key);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void inputIsReadHoweverItWasSaved(String name) {
    Charset charset = Charset.forName(name);
    typed("produce " + name).input("\ufeff\u010a\r\n\u00fc\r\n".getBytes(charset)).good();
    typed("produce -i jsonl " + name)
        .input("\ufeff{\"value\":\"j\"}\r\n \t\r\n".getBytes(charset))
        .good();
    assertThat(typed("consume --from earliest --to latest " + name).good())
        .isEqualTo("\u010a\n\u00fc\nj\n");
    String offsets = "\ufeff# saved\r\n" + name + ",0,2\r\n";
    typed("group seek --yes --to-file - " + name).input(offsets.getBytes(charset)).good();
    assertThat(typed("group export " + name).good()).isEqualTo(name + "\t0\t2\n");
  }

  @Test
  void jsonMayBeAnArrayOrIndented() {
    String input =
        """
        [{"value":"a]"}, {"value":{"b":"\\"}"}},
          {
            "value": "c"
          }
        ]

        {
          "value": "d"
        }
        []
        """;
    typed("produce array -i jsonl").input(input).good();
    typed("produce again -i json").input(typed("consume array -o json").good()).good();
    assertThat(typed("consume again").good()).isEqualTo("a]\n{\"b\":\"\\\"}\"}\nc\nd\n");
    assertThat(typed("produce cut -i jsonl").input("[{\"value\":1},\n").fails())
        .contains("ends within an array", "The 1 record before it was stored");
  }

  @Test
  void aFailedLineSaysWhatWasStored() {
    String lines = "{\"value\":1}\n\n{\"value\":2}\nthree\n{\"value\":4}\n";
    assertThat(typed("produce failed -i jsonl").input(lines).fails())
        .contains("line 4 of standard input", "The 2 records before it were stored");
    assertThat(typed("produce failed -i jsonl --transaction").input(lines).fails())
        .contains("line 4 of standard input", "nothing was stored");
    assertThat(
            typed("produce failed -i jsonl")
                .input("{\"value\":5}\n{\"value\":6,\"partition\":7}")
                .fails())
        .contains(
            "line 2 of standard input",
            "partition 7 does not exist",
            "The 1 record before it was stored");
    assertThat(typed("consume failed").good()).isEqualTo("1\n2\n5\n");
  }

  @Test
  void linesOfManyPartitionsGoToATopicWithFewer() {
    typed("topic create wide -p 6").good();
    typed("produce wide -s :").input("a:1\nb:2\nc:3\nd:4\ne:5\nf:6\n").good();
    typed("produce wide -p 5").input("7").good();
    String lines = typed("consume wide -o jsonl").good();
    assertThat(typed("produce narrow -i jsonl").input(lines).notices())
        .contains("go by key")
        .hasLineCount(1);
    assertThat(typed("consume narrow").good().lines())
        .containsExactlyInAnyOrder("1", "2", "3", "4", "5", "6", "7");
  }

  @Test
  void recordsBeforeTheEndAreCountedWithoutMarkers() throws InterruptedException {
    typed("produce marked --transaction").input("a\nb").good();
    typed("produce marked --transaction").input("c\nd").good();
    await(() -> typed("consume marked --count").good().equals("4\n"));
    assertThat(typed("consume marked --from -1").good()).isEqualTo("d\n");
    assertThat(typed("consume marked --to -3").good()).isEqualTo("a\n");
    assertThat(typed("tail marked -n 3 --to end").good()).isEqualTo("b\nc\nd\n");
    typed("topic trim marked --before -3 --yes").good();
    assertThat(typed("consume marked").good()).isEqualTo("b\nc\nd\n");
  }

  @Test
  void followersSeeAddedPartitions() throws InterruptedException {
    typed("topic create growing mirror").good();
    typed("produce growing").input("old").good();
    Typed consume = typed("consume growing -f -n 2");
    Typed copy = typed("copy growing mirror -f -n 2");
    List<Thread> running =
        Stream.of(consume, copy)
            .map(each -> Thread.ofPlatform().daemon().start(each::run))
            .toList();
    await(() -> !consume.out().isEmpty() && !typed("consume mirror").good().isEmpty());
    typed("topic set growing --partitions 2").good();
    typed("produce growing -p 1").input("new").good();
    for (Thread thread : running) {
      thread.join();
    }
    assertThat(consume.out()).isEqualTo("old\nnew\n");
    assertThat(typed("consume mirror").good()).isEqualTo("old\nnew\n");
  }

  @Test
  void aFollowerSaysThatTheBrokerFails() throws InterruptedException {
    try (TestBroker own = TestBroker.start()) {
      own.client().topic("t").send("k", "first");
      Typed consume = new Typed("consume", "t", "-f", "-n", "2", "-b", own.bootstrap());
      Thread running = Thread.ofPlatform().daemon().start(consume::run);
      await(() -> !consume.out().isEmpty());
      own.kill(1);
      await(() -> consume.err().contains("retrying"));
      own.restart(1);
      own.client().topic("t").send("k", "second");
      running.join();
      assertThat(consume.out()).isEqualTo("first\nsecond\n");
      assertThat(consume.err().lines().toList().getLast()).contains("works again");
    }
  }

  @Test
  void recordsThatWouldBeDeletedAtOnceAreWarnedOf() {
    typed("topic create archive -c retention.ms=-1").good();
    typed("topic create daily fresh -c retention.ms=1d -c retention.bytes=1GB").good();
    typed("topic create table -c retention.ms=1d -c cleanup.policy=compact").good();
    assertThat(typed("topic describe daily").good())
        .contains("retention.ms=86400000", "retention.bytes=1073741824");
    typed("produce archive -k k --at -30d").input("a\nb").good();
    assertThat(typed("copy archive daily").notices())
        .contains("retention.ms=86400000", "--new-times")
        .hasLineCount(1);
    assertThat(typed("copy archive table").notices()).isEmpty();
    assertThat(typed("copy archive missing --to-bootstrap", broker.bootstrap()).notices())
        .contains("--new-times");
    String lines = typed("consume archive -o jsonl").good();
    assertThat(typed("produce daily -i jsonl").input(lines).notices()).isEmpty();
    assertThat(typed("produce daily -i jsonl").input(lines).atTerminal().notices())
        .contains("--at now");
    assertThat(typed("produce daily -i jsonl --at now").input(lines).atTerminal().notices())
        .isEmpty();
    assertThat(typed("copy archive fresh --new-times").notices()).isEmpty();
    assertThat(typed("consume fresh --from -1d").good()).isEqualTo("a\nb\n");
  }

  @Test
  void aGroupIdStaysText() {
    String id = "a b;\u001b[2K'";
    typed("produce jobs").input("a").good();
    typed("group seek --topics jobs --to start --yes", id).good();
    String lag = typed("group lag", id).good();
    assertThat(lag).contains("'millrace group seek $'a b;\\x1b[2K\\x27' --to end'");
    assertThat(
            lag
                + typed("group ls").good()
                + typed("group rm", id).fails()
                + typed("group rm --yes", id).good()
                + typed("group describe", id).fails())
        .doesNotContain("\u001b");
  }
}
