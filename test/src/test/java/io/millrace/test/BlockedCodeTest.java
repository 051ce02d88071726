package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Handlers and callbacks that do not return, and closing that cannot finish its work.
@MillraceTest
@Timeout(300)
@Tag("slow")
final class BlockedCodeTest {
  private final RecordedEvents events = new RecordedEvents();
  private final JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
  private final TestClock clock = new TestClock(host.clock());
  private final CountDownLatch entered = new CountDownLatch(1);
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private Client client;
  private Topic<String, String> jobs;

  @BeforeEach
  void connect(TestBroker broker) {
    client = Client.on(host.with(clock), events.settings(broker));
    jobs = client.topic("jobs");
    jobs.send("key", "value");
  }

  @AfterEach
  void release() {
    released.complete(true);
    client.close();
  }

  private void block() {
    entered.countDown();
    released.join();
  }

  private String advanceTo(Kind kind) throws InterruptedException {
    while (events.of(kind).isEmpty()) {
      clock.advance(Duration.ofSeconds(1));
      Thread.sleep(5);
    }
    return events.of(kind).getFirst().message();
  }

  @Test
  void aHandlerThatHangsIsReported() throws Exception {
    jobs.consume("g").start(_ -> block());
    entered.await();
    assertThat(advanceTo(Kind.HANDLER_BLOCKED)).contains("jobs-0", "offset 0 has not returned");
  }

  @Test
  void aSendCallbackThatHangsIsReported() throws Exception {
    jobs.sendAsync("key", "value", (_, _) -> block());
    entered.await();
    assertThat(advanceTo(Kind.CALLBACK_BLOCKED)).contains("a send callback has not returned");
  }

  @Test
  void closeDoesNotWaitForeverForOnRevoked() throws Exception {
    CountDownLatch handled = new CountDownLatch(1);
    Subscription subscription =
        jobs.consume("g")
            .handOver(Duration.ZERO)
            .onRevoked(_ -> block())
            .start(_ -> handled.countDown());
    handled.await();
    subscription.close();
    assertThat(events.await(Kind.CALLBACK_BLOCKED).message())
        .contains("onRevoked has not returned");
  }

  @Test
  void closeDoesNotWaitForeverForOnAssigned() throws Exception {
    AtomicInteger laterCalls = new AtomicInteger();
    Subscription subscription =
        jobs.consume("g")
            .handOver(Duration.ZERO)
            .onAssigned(_ -> block())
            .onRevoked(_ -> laterCalls.incrementAndGet())
            .start(_ -> laterCalls.incrementAndGet());
    entered.await();
    subscription.close();
    assertThat(events.await(Kind.CALLBACK_BLOCKED).message())
        .contains("onAssigned has not returned");
    assertThat(laterCalls).hasValue(0);
  }

  @Test
  void closeGivesUpTheLastCommit(TestBroker broker) throws Exception {
    broker.fail(ApiKey.OFFSET_COMMIT, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 1000);
    CountDownLatch revoked = new CountDownLatch(1);
    Subscription subscription =
        jobs.consume("g").onRevoked(_ -> revoked.countDown()).start(_ -> entered.countDown());
    entered.await();
    Thread closing = Thread.ofPlatform().start(subscription::close);
    revoked.await();
    // More than the request timeout, but less than a commit is retried.
    for (int second = 0; second < 45 && !closing.join(Duration.ofMillis(10)); second++) {
      clock.advance(Duration.ofSeconds(1));
    }
    closing.join();
    assertThat(events.of(Kind.COMMIT_FAILED))
        .anyMatch(event -> event.message().contains("while closing"));
    assertThat(subscription.failure()).isNull();
  }

  /// Reports a warning from a shutdown hook, once the log has lost its handlers.
  static final class Service {
    private Service() {}

    public static void main(String[] arguments) {
      java.util.logging.Logger root = java.util.logging.Logger.getLogger("");
      var _ = root.getHandlers();
      Client client = Client.connect(arguments[0]);
      Runnable hook =
          () -> {
            while (root.getHandlers().length > 0) {
              Thread.onSpinWait();
            }
            client.topic("jobs").consume("g").leaveOut().start(_ -> {});
            client.close();
          };
      Runtime.getRuntime().addShutdownHook(new Thread(hook));
    }
  }

  @Test
  void warningsDuringShutdownReachStandardError(TestBroker broker) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process service =
        new ProcessBuilder(
                java,
                "-cp",
                System.getProperty("java.class.path"),
                Service.class.getName(),
                broker.bootstrap())
            .start();
    try {
      assertThat(new String(service.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
          .contains("WARNING io.millrace.client: group 'g', leaveOut: it has no effect");
    } finally {
      service.destroyForcibly();
    }
  }
}
