package io.millrace.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.Disk.OpenMode;
import io.millrace.host.Host;
import io.millrace.host.Mailbox;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The contract of every host, run against the real one and the simulated one. This class covers
/// time and tasks; the subclasses cover the rest.
@Timeout(300)
abstract class HostContract {
  abstract Host host();

  /// An empty directory.
  abstract Path dir();

  /// Runs `body` as a task until it has ended, and fails if any task of the host has failed.
  abstract void run(Tasks.Body body) throws Exception;

  Disk disk() {
    return host().disk();
  }

  Path path(String name) {
    return dir().resolve(name);
  }

  static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }

  void write(String name, String text) throws IOException {
    try (Disk.File file = disk().open(path(name), OpenMode.CREATE_IF_MISSING)) {
      file.write(utf8(text), 0);
    }
  }

  String read(String name) throws IOException {
    try (Disk.File file = disk().openReadOnly(path(name))) {
      return read(file, 100, 0);
    }
  }

  static String read(Disk.File file, int room, long position) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(room);
    int count = file.read(target, position);
    assertThat(target.position()).isEqualTo(Math.max(0, count));
    return count < 0 ? "end" : UTF_8.decode(target.flip()).toString();
  }

  @Test
  void deadlinesPass() throws Exception {
    run(
        () -> {
          Clock clock = host().clock();
          Deadline deadline = clock.deadlineIn(Duration.ofMillis(5));
          assertThat(clock.isPast(Deadline.NEVER)).isFalse();
          clock.sleep(Duration.ofMillis(6));
          assertThat(clock.isPast(deadline)).isTrue();
          var lock = new ReentrantLock();
          Condition condition = lock.newCondition();
          lock.lock();
          try {
            assertThat(clock.await(lock, condition, deadline)).isFalse();
            Deadline next = clock.deadlineIn(Duration.ofMillis(5));
            while (clock.await(lock, condition, next)) {
              assertThat(lock.isHeldByCurrentThread()).isTrue();
            }
            assertThat(clock.isPast(next)).isTrue();
          } finally {
            lock.unlock();
          }
        });
  }

  @Test
  void signalsEndWaitsWithoutLimit() throws Exception {
    run(
        () -> {
          var lock = new ReentrantLock();
          Condition condition = lock.newCondition();
          boolean[] done = {false};
          Tasks.Task signaller =
              host()
                  .tasks()
                  .startDedicated(
                      "signaller",
                      () -> {
                        lock.lock();
                        try {
                          done[0] = true;
                          condition.signalAll();
                        } finally {
                          lock.unlock();
                        }
                      });
          lock.lock();
          try {
            while (!done[0]) {
              assertThat(host().clock().await(lock, condition, Deadline.NEVER)).isTrue();
            }
          } finally {
            lock.unlock();
          }
          signaller.join();
          assertThat(signaller.isDone()).isTrue();
          assertThat(signaller.name()).isEqualTo("signaller");
        });
  }

  @Test
  void aStopSignalEndsAllWaits() throws Exception {
    run(
        () -> {
          Clock clock = host().clock();
          var stop = new StopSignal(clock);
          Deadline soon = clock.deadlineIn(Duration.ofMillis(5));
          assertThat(stop.await(soon)).isFalse();
          assertThat(clock.isPast(soon)).isTrue();
          List<Tasks.Task> waiting = new ArrayList<>();
          for (int i = 0; i < 3; i++) {
            waiting.add(
                host()
                    .tasks()
                    .start("rounds", () -> assertThat(stop.await(Duration.ofDays(1))).isTrue()));
          }
          assertThat(stop.isGiven()).isFalse();
          stop.give();
          for (Tasks.Task each : waiting) {
            each.join();
          }
          assertThat(stop.isGiven()).isTrue();
          assertThat(stop.await(Deadline.NEVER)).isTrue();
        });
  }

  @Test
  void aMailboxKeepsTheOrderOfEveryTask() throws Exception {
    run(
        () -> {
          var mailbox = new Mailbox<String>();
          List<Tasks.Task> senders = new ArrayList<>();
          for (String name : List.of("a", "b")) {
            senders.add(
                host()
                    .tasks()
                    .start(
                        name,
                        () -> {
                          for (int i = 0; i < 100; i++) {
                            mailbox.awaitRoom(5);
                            mailbox.put(name + i);
                          }
                        }));
          }
          List<String> taken = new ArrayList<>();
          while (taken.size() < 200) {
            if (taken.size() % 2 == 0) {
              taken.add(mailbox.take());
            } else {
              taken.addAll(mailbox.takeAll());
            }
          }
          for (Tasks.Task each : senders) {
            each.join();
          }
          for (String name : List.of("a", "b")) {
            assertThat(taken.stream().filter(each -> each.startsWith(name)))
                .containsExactlyElementsOf(
                    IntStream.range(0, 100).mapToObj(i -> name + i).toList());
          }
        });
  }

  @Test
  void aFinishedMailboxGivesOutWhatItHas() throws Exception {
    run(
        () -> {
          var mailbox = new Mailbox<Integer>();
          mailbox.put(3);
          mailbox.putFirst(List.of(1, 2));
          mailbox.finish();
          mailbox.put(4);
          mailbox.putFirst(List.of(0));
          mailbox.awaitRoom(1);
          assertThat(mailbox.take()).isEqualTo(1);
          assertThat(mailbox.awaitItem()).isTrue();
          assertThat(mailbox.takeAll()).containsExactly(2, 3);
          assertThat(mailbox.awaitItem()).isFalse();
          assertThat(mailbox.take()).isNull();
          assertThat(mailbox.takeAll()).isEmpty();
        });
  }

  @Test
  void closingAMailboxLetsItsTaskGo() throws Exception {
    run(
        () -> {
          var mailbox = new Mailbox<Integer>();
          Tasks.Task taker =
              host().tasks().start("taker", () -> assertThat(mailbox.take()).isNull());
          mailbox.close();
          taker.join();
          var full = new Mailbox<Integer>();
          full.put(1);
          Tasks.Task sender = host().tasks().start("sender", () -> full.awaitRoom(1));
          full.close();
          sender.join();
          assertThat(full.take()).isNull();
        });
  }
}
