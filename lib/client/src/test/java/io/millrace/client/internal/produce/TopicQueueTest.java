package io.millrace.client.internal.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.produce.Acks;
import io.millrace.client.record.Receipt;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.Compression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class TopicQueueTest {
  private static final ProduceSettings SETTINGS =
      new ProduceSettings(Acks.ALL, Compression.NONE, 1, 1 << 20, Duration.ofMinutes(2));

  private final JdkHost host = new JdkHost((task, failure) -> failure.printStackTrace());
  private final List<CompletableFuture<Receipt>> unfinished = new ArrayList<>();
  private final TopicQueue topic =
      new TopicQueue(
          "steps",
          host,
          SETTINGS,
          new Failing(),
          new BufferMemory(host.clock(), 1 << 20),
          new Completions(),
          (queue, next) -> {});

  private final class Failing extends KnownIdentity {
    @Override
    public ClientException failed(ClientException reason) {
      topic.addUnfinished(unfinished);
      return reason;
    }
  }

  /// A transaction commit waits for all records, and then checks whether any has failed.
  @Test
  void aRecordCountsAsUnfinishedUntilItsFailureIsKnown() {
    CompletableFuture<Receipt> receipt = new CompletableFuture<>();
    assertThat(topic.add(new SerializedRecord(0, null, null, List.of(), 0), receipt, name -> {}))
        .isTrue();
    topic.expire(new ClientException.Closed("the client was closed"));
    assertThat(unfinished).containsExactly(receipt);
    assertThat(receipt).isCompletedExceptionally();
  }

  private int sendOne(Uuid id) {
    var leader = new TopicView.Partition(1, 0, List.of(1), List.of(1));
    topic.update(
        new TopicView("steps", id, false, List.of(leader)),
        new ClientException.Aborted("replaced", null));
    topic.add(
        new SerializedRecord(0, null, null, List.of(), 0), new CompletableFuture<>(), name -> {});
    PartitionQueue queue = topic.queues().getFirst();
    queue.moveTo(this);
    Batch batch = Objects.requireNonNull(queue.take(this)).batch();
    queue.returned(batch, Outcome.stored(0), false);
    return batch.sequence;
  }

  /// The broker would drop a batch with a reused sequence number as a duplicate.
  @Test
  void numbersGoOnAlthoughANodeThatIsBehindHidesTheTopic() {
    Uuid id = new Uuid(1, 2);
    assertThat(sendOne(id)).isZero();
    assertThat(sendOne(new Uuid(1, 1))).isZero();
    assertThat(sendOne(id)).isEqualTo(1);
    topic.leaveIf(() -> new ClientException.Aborted("there is no such topic", null));
    assertThat(sendOne(id)).isEqualTo(2);
  }

  @Test
  void aRecordIsNotFailedByTheErrorThatItsUseOfTheTopicClears() throws Exception {
    var error =
        new AtomicReference<@Nullable ClientException>(
            new ClientException.Aborted("there is no such topic", null));
    Thread listener = new Thread(() -> topic.leaveIf(error::get));
    CompletableFuture<Receipt> receipt = new CompletableFuture<>();
    topic.add(
        new SerializedRecord(0, null, null, List.of(), 0),
        receipt,
        name -> {
          listener.start();
          while (listener.isAlive() && listener.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
          }
          error.set(null);
        });
    listener.join();
    assertThat(receipt).isNotDone();
  }
}
