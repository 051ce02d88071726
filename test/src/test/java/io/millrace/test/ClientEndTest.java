package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.error.ClientException;
import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.host.Entropy;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a client leaves behind when it is closed or fails to start.
@MillraceTest
@Timeout(300)
final class ClientEndTest {
  /// A host that records the tasks it starts.
  private record WatchedHost(Host inner, Queue<Tasks.Task> started) implements Host {
    @Override
    public Clock clock() {
      return inner.clock();
    }

    @Override
    public Entropy entropy() {
      return inner.entropy();
    }

    @Override
    public Disk disk() {
      return inner.disk();
    }

    @Override
    public Net net() {
      return inner.net();
    }

    @Override
    public Tasks tasks() {
      return new Tasks() {
        @Override
        public Task start(String name, Body body) {
          Task task = inner.tasks().start(name, body);
          started.add(task);
          return task;
        }

        @Override
        public Task startDedicated(String name, Body body) {
          return inner.tasks().startDedicated(name, body);
        }
      };
    }
  }

  @Test
  void aSubscriptionThatCannotBeginLeavesNothingBehind(TestBroker broker) throws Exception {
    Queue<Tasks.Task> tasks = new ConcurrentLinkedQueue<>();
    Host host = new WatchedHost(new JdkHost((_, failure) -> failure.printStackTrace()), tasks);
    try (Client client = Client.on(host, ClientSettings.of(broker.bootstrap()))) {
      Topic<String, String> news = client.topic("news");
      news.send("key", "value");
      tasks.clear();
      assertThatExceptionOfType(ClientException.Refused.class)
          .isThrownBy(() -> news.consume("readers").partitions(List.of(99)).start(_ -> {}))
          .withMessageContaining("partition 99 does not exist");
      assertThat(tasks).isNotEmpty();
      for (Tasks.Task task : tasks) {
        task.join();
      }
    }
  }

  @Test
  void aClosedClientRefusesAtOnce(TestBroker broker) throws Exception {
    Client client = Client.connect(broker.bootstrap());
    Topic<String, String> news = client.topic("news");
    news.send("key", "value");
    Records<String, String> records = news.read().follow();
    assertThat(records.iterator().next().value()).isEqualTo("value");
    FutureTask<Boolean> reading = new FutureTask<>(() -> records.iterator().hasNext());
    Thread.ofPlatform().daemon().start(reading);
    client.close();
    assertThatExceptionOfType(ExecutionException.class)
        .isThrownBy(reading::get)
        .withCauseInstanceOf(ClientException.Closed.class);
    List<Runnable> uses =
        List.of(
            () -> news.send("key", "value"),
            () -> news.read().untilEnd(),
            () -> news.consume("readers").start(_ -> {}),
            () -> client.admin().topics().list(),
            () -> client.offsets().end(List.of(new TopicPartition("news", 0))),
            () -> client.describe("news"));
    for (Runnable use : uses) {
      assertThatExceptionOfType(ClientException.Closed.class).isThrownBy(use::run);
    }
  }

  /// Applications often exit right after closing.
  @Test
  void whoeverClosesAClientWaitsForWhatIsDoneWithReceipts(TestBroker broker) throws Exception {
    Client client = Client.connect(broker.bootstrap());
    AtomicBoolean isDone = new AtomicBoolean();
    FutureTask<Boolean> closing =
        new FutureTask<>(
            () -> {
              client.close();
              return isDone.get();
            });
    Thread closer = Thread.ofPlatform().daemon().unstarted(closing);
    client
        .topic("news")
        .sendAsync(
            "key",
            "value",
            (_, _) -> {
              closer.start();
              while (closer.getState() != Thread.State.TIMED_WAITING && closer.isAlive()) {
                Thread.onSpinWait();
              }
              isDone.set(true);
            });
    assertThat(closing.get()).isTrue();
  }

  /// As when a callback calls `System.exit`, and a shutdown hook closes the client.
  @Test
  void aStuckCallbackDoesNotKeepAClientFromClosing(TestBroker broker) throws Exception {
    JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
    TestClock clock = new TestClock(host.clock());
    Client client = Client.on(host.with(clock), ClientSettings.of(broker.bootstrap()));
    CountDownLatch isStuck = new CountDownLatch(1);
    CompletableFuture<Boolean> exit = new CompletableFuture<>();
    client
        .topic("news")
        .sendAsync(
            "key",
            "first",
            (_, _) -> {
              isStuck.countDown();
              exit.join();
            });
    isStuck.await();
    var _ = client.topic("news").sendAsync("key", "held up");
    FutureTask<Boolean> closing = new FutureTask<>(client::close, true);
    Thread hook = Thread.ofPlatform().daemon().start(closing);
    while (!hook.join(Duration.ofMillis(10))) {
      clock.advance(Duration.ofMinutes(1));
    }
    exit.complete(closing.get());
  }

  /// Applications may start and close any number of subscriptions.
  @Test
  void aClosedSubscriptionIsForgotten(TestBroker broker) {
    try (Client client = Client.connect(broker.bootstrap())) {
      client.topic("news").send("key", "value");
      WeakReference<Subscription> first = new WeakReference<>(subscribe(client));
      Objects.requireNonNull(first.get()).close();
      try (Subscription _ = subscribe(client)) {
        while (first.get() != null) {
          System.gc();
        }
      }
    }
  }

  private static Subscription subscribe(Client client) {
    return client.topic("news").consume("readers").partitions(List.of(0)).start(_ -> {});
  }
}
