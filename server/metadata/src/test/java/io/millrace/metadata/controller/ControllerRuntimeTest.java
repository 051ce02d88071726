package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.metadata.controller.node.IsBeyondLog;
import io.millrace.metadata.controller.topic.DeleteTopics;
import io.millrace.metadata.controller.topic.DeleteTopics.TopicRef;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.SingleVoter;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControllerRuntimeTest {
  private static final Host HOST = new JdkHost((task, failure) -> {});

  @TempDir Path directory;

  private ControllerRuntime runtime(MetadataLog log) {
    return new ControllerRuntime(HOST, log, Clusters.DEFAULTS);
  }

  private LocalMetadataLog localLog() {
    return new LocalMetadataLog(1, HOST, directory, 50_000);
  }

  @Test
  void manyCommandsAtOnceShareWritesAndAreAllThereAfterARestart() throws Exception {
    AtomicInteger images = new AtomicInteger();
    ClusterImage before;
    try (ControllerRuntime runtime = runtime(localLog())) {
      runtime.addListener(delta -> images.incrementAndGet());
      runtime.start();
      Clusters.start(runtime, 1);
      List<Thread> threads = new ArrayList<>();
      List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
      for (int i = 0; i < 500; i++) {
        String name = "t" + i;
        threads.add(
            Thread.ofVirtual()
                .start(
                    () -> {
                      try {
                        runtime.submit(Clusters.create(Clusters.topic(name, 2, 1)), Deadline.NEVER);
                        assertThat(runtime.image().topic(name)).isPresent();
                      } catch (CommandFailedException | InterruptedException | Error e) {
                        failures.add(e);
                      }
                    }));
      }
      for (Thread thread : threads) {
        thread.join();
      }
      assertThat(failures).isEmpty();
      before = runtime.image();
      assertThat(before.topics().names()).hasSize(500);
      assertThat(images.get()).isLessThan(500);
    }
    try (ControllerRuntime runtime = runtime(localLog())) {
      BlockingQueue<ImageDelta> seen = new LinkedBlockingQueue<>();
      runtime.addListener(seen::add);
      runtime.start();
      assertThat(runtime.image()).isEqualTo(before);
      ImageDelta first = seen.take();
      assertThat(first.createdTopics()).hasSize(500);
      assertThat(first.changedBrokers()).containsExactly(1);
      assertThat(seen).isEmpty();
    }
  }

  @Test
  void aListenerThatTakesLongKeepsNobodyWaiting() throws Exception {
    BlockingQueue<String> created = new LinkedBlockingQueue<>();
    CountDownLatch slow = new CountDownLatch(1);
    try (ControllerRuntime runtime = runtime(localLog())) {
      runtime.addListener(
          delta -> {
            awaitQuietly(slow);
            delta.createdTopics().forEach(topic -> created.add(topic.name()));
          });
      runtime.start();
      Clusters.start(runtime, 1);
      runtime.submit(Clusters.create(Clusters.topic("first", 1, 1)), Deadline.NEVER);
      runtime.submit(Clusters.create(Clusters.topic("second", 1, 1)), Deadline.NEVER);
      assertThat(created).isEmpty();
      slow.countDown();
      assertThat(List.of(created.take(), created.take())).containsExactly("first", "second");
      assertThatThrownBy(() -> runtime.addListener(delta -> {}))
          .isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void anUrgentCommandPassesThoseThatWait() throws Exception {
    List<String> decided = Collections.synchronizedList(new ArrayList<>());
    CountDownLatch slow = new CountDownLatch(1);
    try (ControllerRuntime runtime = runtime(localLog())) {
      runtime.start();
      Clusters.start(runtime, 1);
      List<Thread> threads = new ArrayList<>();
      for (String name : List.of("slow", "waiting", "urgent")) {
        Command<Boolean> ordinary =
            situation -> {
              decided.add(name);
              awaitQuietly(slow);
              return new IsBeyondLog(0).decide(situation);
            };
        UrgentCommand<Boolean> urgent = ordinary::decide;
        Thread thread =
            Thread.ofPlatform()
                .start(
                    new FutureTask<>(
                        () -> runtime.propose(name.equals("urgent") ? urgent : ordinary)));
        threads.add(thread);
        while (thread.getState() != Thread.State.WAITING || decided.isEmpty()) {
          Thread.sleep(1);
        }
      }
      slow.countDown();
      for (Thread thread : threads) {
        thread.join();
      }
    }
    assertThat(decided).containsExactly("slow", "urgent", "waiting");
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Only the oversized command is refused, even if it was grouped with others.
  @Test
  void aCommandThatIsTooLargeForTheLogIsRefusedAndNothingElse() throws Exception {
    ManualLog log = new ManualLog();
    log.largest = 10;
    try (ControllerRuntime runtime = runtime(log)) {
      runtime.start();
      List<Object> outcomes = Collections.synchronizedList(new ArrayList<>());
      commit(log, 1, submitting(runtime, Clusters.broker(1, ""), outcomes));
      commit(log, 2, submitting(runtime, Clusters.unfence(runtime.image(), 1), outcomes));
      Thread before = submitting(runtime, Clusters.broker(2, ""), outcomes);
      log.awaitAppends(3);
      assertThatThrownBy(
              () -> runtime.submit(Clusters.create(Clusters.topic("t", 20, 1)), Deadline.NEVER))
          .isInstanceOfSatisfying(
              CommandFailedException.class,
              e -> assertThat(e.error()).isEqualTo(ErrorCode.POLICY_VIOLATION));
      // The append that was in flight still counts: this is not the broker's first registration.
      Thread again = submitting(runtime, Clusters.broker(2, ""), outcomes);
      commit(log, 3, before);
      again.join();
      assertThat(outcomes.getLast()).isEqualTo(outcomes.get(outcomes.size() - 2));
      assertThat(log.appends).hasSize(3);
      assertThat(runtime.image().brokers()).containsOnlyKeys(1, 2);
      assertThat(runtime.image().topics().names()).isEmpty();
    }
  }

  /// Commits the append with this number, which a command waits for.
  private static void commit(ManualLog log, int number, Thread submitting) throws Exception {
    log.awaitAppends(number);
    List<MetadataRecord> records = log.appends.get(number - 1);
    log.follower.onCommitted(log.next - records.size(), 5, records);
    submitting.join();
  }

  /// A log that commits only on request, and not necessarily everything, as a quorum may.
  private static final class ManualLog implements MetadataLog {
    private final List<List<MetadataRecord>> appends = new ArrayList<>();
    private Follower follower = new LocalFollower();
    private long next;
    private boolean isLeader = true;
    private int endedEpoch = -1;
    private int largest = Integer.MAX_VALUE;
    private Runnable duringAppend = () -> {};

    @Override
    public void follow(Follower newFollower) {
      follower = newFollower;
      follower.onLeading(5);
    }

    @Override
    public synchronized long append(int epoch, List<MetadataRecord> records)
        throws NotLeaderException {
      duringAppend.run();
      if (!isLeader || epoch <= endedEpoch) {
        throw new NotLeaderException("another node leads");
      }
      if (records.size() > largest) {
        throw new TooLargeException(records.size() + " records");
      }
      appends.add(records);
      next += records.size();
      notifyAll();
      return next - 1;
    }

    synchronized void awaitAppends(int count) throws InterruptedException {
      while (appends.size() < count) {
        wait();
      }
    }

    @Override
    public Quorum quorum() {
      return new SingleVoter(Quorum.Voter.withoutAddress(1), () -> new SingleVoter.Position(5, 0));
    }

    @Override
    public void close() {}
  }

  private static final class LocalFollower implements MetadataLog.Follower {
    @Override
    public void onSnapshot(long offset, int epoch, List<MetadataRecord> records) {}

    @Override
    public void onCommitted(long baseOffset, int epoch, List<MetadataRecord> records) {}

    @Override
    public void onLeading(int epoch) {}

    @Override
    public void onNotLeading() {}

    @Override
    public MetadataLog.Snapshot snapshot() {
      return new MetadataLog.Snapshot(-1, 0, List.of());
    }
  }

  @Test
  void whatIsNotCommittedIsForgottenWithTheLeadership() throws Exception {
    ManualLog log = new ManualLog();
    try (ControllerRuntime runtime = runtime(log)) {
      runtime.start();
      List<Object> outcomes = Collections.synchronizedList(new ArrayList<>());
      Thread first = submitting(runtime, Clusters.broker(1, ""), outcomes);
      log.awaitAppends(1);
      log.follower.onCommitted(0, 5, log.appends.getFirst());
      first.join();
      Thread second = submitting(runtime, Clusters.broker(3, ""), outcomes);
      log.awaitAppends(2);
      assertThat(runtime.image().brokers()).containsOnlyKeys(1);
      log.follower.onNotLeading();
      second.join();
      assertThat(outcomes).hasSize(2);
      assertThat(outcomes.getLast()).isEqualTo(ErrorCode.NOT_CONTROLLER);
      assertThat(runtime.image().brokers()).containsOnlyKeys(1);
      assertThatThrownBy(() -> runtime.submit(Clusters.broker(2, ""), Deadline.NEVER))
          .isInstanceOf(CommandFailedException.class);

      log.follower.onLeading(6);
      log.isLeader = false;
      Thread third = submitting(runtime, Clusters.broker(2, ""), outcomes);
      third.join();
      assertThat(outcomes.getLast()).isEqualTo(ErrorCode.NOT_CONTROLLER);
    }
  }

  @Test
  void whoeverIsBeingAppendedWhenTheLeadershipEndsIsTold() throws Exception {
    ManualLog log = new ManualLog();
    try (ControllerRuntime runtime = runtime(log)) {
      runtime.start();
      log.duringAppend = () -> log.follower.onNotLeading();
      List<Object> outcomes = Collections.synchronizedList(new ArrayList<>());
      submitting(runtime, Clusters.broker(1, ""), outcomes).join();
      assertThat(outcomes).containsExactly(ErrorCode.NOT_CONTROLLER);
    }
  }

  /// The log may notice the end of a leadership late, when this node leads again.
  @Test
  void theEndOfALeadershipDoesNotConcernTheNextOne() throws Exception {
    ManualLog log = new ManualLog();
    try (ControllerRuntime runtime = runtime(log)) {
      runtime.start();
      List<Proposal<?>> next = new ArrayList<>();
      log.duringAppend =
          () -> {
            log.duringAppend = () -> {};
            log.endedEpoch = 5;
            log.follower.onNotLeading();
            log.follower.onLeading(6);
            try {
              next.add(runtime.propose(Clusters.broker(2, "")));
            } catch (CommandFailedException e) {
              throw new IllegalStateException(e);
            }
          };
      List<Object> outcomes = Collections.synchronizedList(new ArrayList<>());
      submitting(runtime, Clusters.broker(1, ""), outcomes).join();
      assertThat(outcomes).containsExactly(ErrorCode.NOT_CONTROLLER);
      log.awaitAppends(1);
      log.follower.onCommitted(0, 6, log.appends.getFirst());
      next.getFirst().await(Deadline.NEVER);
      assertThat(runtime.image().brokers()).containsOnlyKeys(2);
    }
  }

  /// For example, a topic may have been created without its knowledge.
  @Test
  void aControllerThatMayHaveBeenReplacedDeniesNothing() throws Exception {
    AtomicBoolean hasLease = new AtomicBoolean(true);
    try (ControllerRuntime runtime = runtime(new LeasedLog(localLog(), hasLease::get, () -> {}))) {
      runtime.start();
      Clusters.start(runtime, 1);
      DeleteTopics delete = new DeleteTopics(List.of(new TopicRef("t", Uuid.ZERO)));
      assertThat(runtime.submit(delete, Deadline.NEVER).getFirst().outcome().error())
          .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      hasLease.set(false);
      assertThatThrownBy(() -> runtime.submit(delete, Deadline.NEVER))
          .isInstanceOfSatisfying(
              CommandFailedException.class,
              e -> assertThat(e.error()).isEqualTo(ErrorCode.NOT_CONTROLLER));
    }
  }

  @Test
  void aCommandThatIsNotCommittedInTimeIsAnsweredSo() throws Exception {
    try (ControllerRuntime runtime = runtime(new ManualLog())) {
      runtime.start();
      assertThatThrownBy(
              () ->
                  runtime.submit(
                      Clusters.broker(1, ""), Deadline.after(HOST.clock().nanos(), Duration.ZERO)))
          .isInstanceOfSatisfying(
              CommandFailedException.class,
              e -> assertThat(e.error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT));
    }
  }

  @Test
  void aLogThatCannotBeWrittenStopsTheController() throws Exception {
    MetadataLog broken =
        new MetadataLog() {
          @Override
          public Quorum quorum() {
            return new SingleVoter(
                Quorum.Voter.withoutAddress(1), () -> new SingleVoter.Position(5, 0));
          }

          @Override
          public void follow(Follower follower) {
            follower.onLeading(1);
          }

          @Override
          public long append(int epoch, List<MetadataRecord> records) throws IOException {
            throw new IOException("no space left");
          }

          @Override
          public void close() {}
        };
    try (ControllerRuntime runtime = runtime(broken)) {
      runtime.start();
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> runtime.submit(Clusters.broker(1, ""), Deadline.NEVER))
            .isInstanceOfSatisfying(
                CommandFailedException.class,
                e -> assertThat(e.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR));
      }
    }
  }

  private static Thread submitting(
      ControllerRuntime runtime, Command<?> command, List<Object> outcomes) {
    return Thread.ofVirtual()
        .start(
            () -> {
              try {
                outcomes.add(runtime.submit(command, Deadline.NEVER));
              } catch (CommandFailedException e) {
                outcomes.add(e.error());
              } catch (InterruptedException e) {
                outcomes.add(e);
              }
            });
  }
}
