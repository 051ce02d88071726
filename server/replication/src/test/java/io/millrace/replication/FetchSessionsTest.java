package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Clock;
import io.millrace.host.Tasks;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.segment.SliceCopies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The limit on fetch sessions, and which session is evicted for a new one.
@Timeout(300)
final class FetchSessionsTest {
  private static final int MAX = 3;

  private final SimulatedLogs logs = new SimulatedLogs(6);
  private final FetchSessions sessions =
      new FetchSessions(
          logs.host, MAX, new Partitions(), _ -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

  @AfterEach
  void close() {
    logs.close();
  }

  @Test
  void idsAreUniqueAndNotZero() {
    List<Integer> ids = new ArrayList<>();
    for (int i = 0; i < MAX; i++) {
      ids.add(sessions.create(true, FetchReader.CONSUMER).id());
    }
    assertThat(ids).doesNotHaveDuplicates().doesNotContain(FetchSession.NO_SESSION);
  }

  @Test
  void whoIsUsedDoesNotGiveWay() {
    List<FetchSession> full = fill();
    assertThat(sessions.create(true, FetchReader.CONSUMER).id()).isEqualTo(FetchSession.NO_SESSION);
    logs.simulation.runFor(FetchSessions.MIN_IDLE.minus(Duration.ofSeconds(1)));
    assertThat(sessions.create(true, FetchReader.CONSUMER).id()).isEqualTo(FetchSession.NO_SESSION);
    for (FetchSession session : full) {
      assertThat(resume(session.id(), 1)).isEqualTo(ErrorCode.NONE);
    }
  }

  @Test
  void whoIsIdleLongestGivesWay() {
    List<FetchSession> full = fill();
    logs.simulation.runFor(Duration.ofSeconds(1));
    resume(full.get(0).id(), 1);
    resume(full.get(2).id(), 1);
    logs.simulation.runFor(FetchSessions.MIN_IDLE);
    FetchSession created = sessions.create(false, FetchReader.CONSUMER);
    assertThat(created.id()).isNotEqualTo(FetchSession.NO_SESSION);
    assertThat(resume(full.get(1).id(), 1)).isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    assertThat(resume(full.get(0).id(), 2)).isEqualTo(ErrorCode.NONE);
    assertThat(resume(full.get(2).id(), 2)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aWrongRequestDoesNotKeepASessionAlive() {
    List<FetchSession> full = fill();
    logs.simulation.runFor(FetchSessions.MIN_IDLE.minus(Duration.ofSeconds(1)));
    resume(full.get(0).id(), 99);
    resume(full.get(1).id(), 1);
    resume(full.get(2).id(), 1);
    logs.simulation.runFor(Duration.ofSeconds(2));
    assertThat(sessions.create(true, FetchReader.CONSUMER).id())
        .isNotEqualTo(FetchSession.NO_SESSION);
    assertThat(resume(full.get(0).id(), 1)).isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
  }

  @Test
  void epochsGoUpByOne() {
    int id = sessions.create(true, FetchReader.CONSUMER).id();
    assertThat(resume(id, 0)).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    assertThat(resume(id, 1)).isEqualTo(ErrorCode.NONE);
    assertThat(resume(id, 1)).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    assertThat(resume(id, 3)).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    assertThat(resume(id, 2)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aClosedSessionMakesRoom() {
    List<FetchSession> full = fill();
    sessions.close(full.get(1).id());
    sessions.close(full.get(1).id());
    assertThat(sessions.create(true, FetchReader.CONSUMER).id())
        .isNotEqualTo(FetchSession.NO_SESSION);
    sessions.closeAll();
    assertThat(fill()).hasSize(MAX);
  }

  @Test
  void followersKeepTheirSessionsWhenThoseOfConsumersEnd() {
    FetchSession follower = sessions.create(true, FetchReader.replica(1, 1));
    FetchSession consumer = sessions.create(true, FetchReader.CONSUMER);
    FetchSession mirror = sessions.create(true, FetchReader.MIRROR);

    sessions.closeConsumers();

    assertThat(List.of(follower, consumer, mirror))
        .extracting(FetchSession::isClosed)
        .containsExactly(false, true, true);
  }

  /// Two fetching replicas trigger each other's notifications, each in the middle of its own fetch.
  @Test
  void newsDoNotWaitForAFetchThatIsReading() {
    FetchSession[] session = new FetchSession[1];
    PartitionKey other = PartitionKey.byName("other", 0);
    FetchPosition start = new FetchPosition(0, 1_000, -1, -1, -1);
    List<Boolean> told = new ArrayList<>();
    session[0] =
        new FetchSession(
            1,
            false,
            FetchReader.CONSUMER,
            logs.host,
            new SliceCopies(logs.host.clock(), 0),
            _ -> {
              told.add(ends(new PartitionFetch(session[0], other, start)::onChange));
              return Optional.empty();
            },
            _ -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    session[0].update(Map.of(PartitionKey.byName("topic", 0), start), List.of());
    session[0].poll(new FetchLimits(IsolationLevel.READ_UNCOMMITTED, 1, 1_000, false));
    assertThat(told).containsExactly(true);
  }

  /// Virtual threads are not preempted, so as many such fetches as carriers would stop all others.
  @Test
  void aFetchThatAlwaysHasNewsAndNeverEnoughGivesWay() {
    AtomicInteger turns = new AtomicInteger();
    Tasks counting =
        new Tasks() {
          @Override
          public Task start(String name, Body body) {
            return logs.host.tasks().start(name, body);
          }

          @Override
          public Task startDedicated(String name, Body body) {
            return start(name, body);
          }

          @Override
          public void giveWayAsCostly() {
            turns.incrementAndGet();
          }
        };
    FetchSession session =
        new FetchSessions(logs.host.with(counting), MAX, new Partitions(), _ -> ErrorCode.NONE)
            .create(true, FetchReader.CONSUMER);
    FetchLimits limits = new FetchLimits(IsolationLevel.READ_UNCOMMITTED, 1, 1_000, false);
    Clock clock = logs.host.clock();
    BooleanSupplier slowPollWithNews =
        () -> {
          try {
            clock.sleep(Duration.ofMillis(1));
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
          session.wake();
          return false;
        };

    logs.simulation.run(
        logs.host,
        "fetch",
        () ->
            assertThat(
                    session.await(
                        limits, clock.deadlineIn(Duration.ofMillis(100)), slowPollWithNews))
                .isEmpty());

    assertThat(turns.get()).isBetween(30, 50);
  }

  /// Whether another thread completes this task within a short time.
  private static boolean ends(Runnable task) {
    try {
      return Thread.ofPlatform().daemon().start(task).join(Duration.ofSeconds(20));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private List<FetchSession> fill() {
    List<FetchSession> full = new ArrayList<>();
    for (int i = 0; i < MAX; i++) {
      full.add(sessions.create(true, FetchReader.CONSUMER));
    }
    return full;
  }

  private ErrorCode resume(int id, int epoch) {
    return switch (sessions.resume(id, epoch, true, FetchReader.CONSUMER)) {
      case FetchSessions.Found.Session _ -> ErrorCode.NONE;
      case FetchSessions.Found.Failed(ErrorCode error) -> error;
    };
  }

  @Test
  void sessionsWithManyPartitionsShareALimitedHeap() {
    FetchSessions small =
        new FetchSessions(logs.host, 100, 100_000, new Partitions(), _ -> ErrorCode.NONE);
    Map<PartitionKey, FetchPosition> positions = new LinkedHashMap<>();
    for (int i = 0; i < 100; i++) {
      positions.put(PartitionKey.byName("t", i), new FetchPosition(0, 1, -1, -1, -1));
    }
    FetchSession growing = small.create(false, FetchReader.CONSUMER);
    assertThat(small.create(false, FetchReader.CONSUMER, positions.keySet()).id()).isNotZero();
    assertThat(small.create(false, FetchReader.CONSUMER, positions.keySet()).id()).isZero();
    growing.update(positions, List.of());
    assertThat(small.admit(growing)).isFalse();
    assertThat(growing.size()).isZero();
    assertThat(small.create(false, FetchReader.replica(1, 1), positions.keySet()).id()).isNotZero();
    logs.simulation.runFor(FetchSessions.MIN_IDLE);
    assertThat(small.create(false, FetchReader.CONSUMER, positions.keySet()).id()).isNotZero();
  }

  /// A read may wait for a disk, and sessions are closed under the lock of all sessions.
  @Test
  void aReadBlocksNoUpdateAndNoClose() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("broker");
      FetchPosition start = new FetchPosition(0, 1_000, -1, -1, -1);
      FetchLimits limits = new FetchLimits(IsolationLevel.READ_UNCOMMITTED, 1, 1_000, false);
      Semaphore isReading = new Semaphore(0);
      Semaphore disk = new Semaphore(0);
      FetchSession session =
          new FetchSession(
              1,
              false,
              FetchReader.CONSUMER,
              host,
              new SliceCopies(host.clock(), 0),
              _ -> {
                isReading.release();
                disk.acquireUninterruptibly();
                return Optional.empty();
              },
              _ -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      simulation.run(
          host,
          "client",
          () -> {
            session.update(Map.of(PartitionKey.byName("topic", 0), start), List.of());
            Tasks.Task fetch =
                host.tasks().start("fetch", () -> assertThat(session.poll(limits)).isPresent());
            isReading.acquire();

            session.update(Map.of(PartitionKey.byName("other", 0), start), List.of());
            session.close();
            assertThat(session.size()).isOne();

            disk.release();
            fetch.join();
            assertThat(session.size()).isZero();
          });
    }
  }

  @Test
  void fetchesWithoutASessionWaitWithinALimitedHeap() {
    FetchSessions small =
        new FetchSessions(logs.host, 0, 1_000_000, new Partitions(), _ -> ErrorCode.NONE);
    IntFunction<Optional<Runnable>> hold =
        count -> {
          FetchSession session = small.temporary(false, FetchReader.CONSUMER);
          for (int i = 0; i < count; i++) {
            session.update(
                Map.of(PartitionKey.byName("t", i), new FetchPosition(0, 1, -1, -1)), List.of());
          }
          return small.tryHold(session);
        };
    Runnable release = hold.apply(1000).orElseThrow();

    assertThat(hold.apply(1000)).isEmpty();
    assertThat(hold.apply(1)).isPresent();
    release.run();
    release.run();
    assertThat(hold.apply(1000)).isPresent();
    assertThat(hold.apply(1000)).isEmpty();
  }

  @Test
  void wideFetchesWaitForHeapAndNarrowOnesDoNot() {
    FetchSessions small =
        new FetchSessions(logs.host, 0, 1_000_000, new Partitions(), _ -> ErrorCode.NONE);
    logs.run(
        () -> {
          Runnable release = small.awaitRoom(5_000);
          var second = logs.host.tasks().start("second", () -> small.awaitRoom(100).run());
          small.awaitRoom(10).run();
          logs.host.clock().sleep(Duration.ofSeconds(1));
          assertThat(second.isDone()).isFalse();
          assertThat(small.mayQueue(20_000)).isTrue();
          var third = logs.host.tasks().start("third", () -> small.awaitRoom(20_000).run());
          logs.host.clock().sleep(Duration.ofSeconds(1));
          assertThat(small.mayQueue(100)).isFalse();
          assertThat(small.mayQueue(10)).isTrue();
          release.run();
          second.join();
          third.join();
          assertThat(small.mayQueue(100)).isTrue();
        });
  }
}
