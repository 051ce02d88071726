package io.millrace.host.jdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.Disk.OpenMode;
import io.millrace.host.Host;
import io.millrace.host.Lane;
import io.millrace.host.Net;
import io.millrace.host.StoreAddress;
import io.millrace.host.Tasks;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Behaviour specific to the real host. The simulator module tests the contract that both hosts
/// share.
@Timeout(300)
class JdkHostTest {
  private final LinkedBlockingQueue<String> failures = new LinkedBlockingQueue<>();
  private final Host host = new JdkHost((task, failure) -> failures.add(task + ": " + failure));
  private final Tasks tasks = host.tasks();
  private final Disk disk = host.disk();
  private final Net net = host.net();

  @TempDir Path dir;

  @AfterEach
  void noUnexpectedFailures() {
    assertThat(failures).isEmpty();
  }

  @Test
  void aBucketNeedsModuleS3() {
    assertThatThrownBy(
            () -> host.stores().open(StoreAddress.parse("s3://b?endpoint=http://127.0.0.1:1")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("add io.millrace:millrace-s3");
  }

  @Test
  void tasksHaveNamesAndKindsOfThreads() throws Exception {
    var threads = new LinkedBlockingQueue<Thread>();
    tasks.start("cheap", () -> threads.add(Thread.currentThread())).join();
    Tasks.Task dedicated =
        tasks.startDedicated("dedicated", () -> threads.add(Thread.currentThread()));
    dedicated.join();
    assertThat(dedicated.isDone()).isTrue();
    Thread cheap = threads.take();
    assertThat(cheap.isVirtual()).isTrue();
    assertThat(cheap.getName()).isEqualTo("cheap");
    Thread own = threads.take();
    assertThat(own.isVirtual()).isFalse();
    assertThat(own.isDaemon()).isTrue();
    assertThat(own.getName()).isEqualTo("dedicated");
  }

  @Test
  void whatLeavesABodyIsAFailure() throws Exception {
    tasks
        .start(
            "broken",
            () -> {
              throw new IOException("no luck");
            })
        .join();
    tasks
        .start(
            "confused",
            () -> {
              throw new InterruptedException("nobody cancelled");
            })
        .join();
    assertThat(failures.take()).isEqualTo("broken: java.io.IOException: no luck");
    assertThat(failures.take()).startsWith("confused: java.lang.InterruptedException");
  }

  /// A name may resolve to several machines, one of which is down.
  @Test
  void allAddressesOfAHostAreTried() throws Exception {
    Net.Endpoint name = new Net.Endpoint("several", 0);
    InetAddress here = InetAddress.getLoopbackAddress();
    Deadline soon = host.clock().deadlineIn(Duration.ofSeconds(30));
    try (Net.Listener listener = net.listen(new Net.Endpoint(here.getHostAddress(), 0));
        SocketChannel deaf = SocketChannel.open()) {
      deaf.bind(new InetSocketAddress(here, 0)); // bound, but not listening
      InetSocketAddress refusing = (InetSocketAddress) deaf.getLocalAddress();
      InetSocketAddress good = new InetSocketAddress(here, listener.endpoint().port());
      JdkNet.connect(name, List.of(refusing, good), soon).close();
      assertThatThrownBy(() -> JdkNet.connect(name, List.of(refusing, refusing), soon))
          .isInstanceOf(ConnectException.class);
    }
  }

  /// Near deadlines use the JDK's timers; [Alarms] handles the others.
  @Test
  void waitsEndWhenTheirDeadlinesHavePassed() throws Exception {
    Clock clock = host.clock();
    List<Tasks.Task> waiting = new ArrayList<>();
    for (int ms = 0; ms < 400; ms += 2) {
      Deadline deadline = clock.deadlineIn(Duration.ofMillis(ms));
      waiting.add(
          tasks.start(
              "waits " + ms + " ms",
              () -> {
                ReentrantLock lock = new ReentrantLock();
                Condition condition = lock.newCondition();
                lock.lock();
                try {
                  while (clock.await(lock, condition, deadline)) {
                    assertThat(clock.isPast(deadline)).isFalse();
                  }
                  assertThat(clock.isPast(deadline)).isTrue();
                } finally {
                  lock.unlock();
                }
              }));
    }
    for (Tasks.Task each : waiting) {
      each.join();
    }
  }

  @Test
  void aSignalEndsAWaitBeforeItsDeadline() throws Exception {
    Clock clock = host.clock();
    ReentrantLock lock = new ReentrantLock();
    Condition condition = lock.newCondition();
    var outcomes = new LinkedBlockingQueue<Boolean>();
    Tasks.Task waiting =
        tasks.start(
            "waits an hour",
            () -> {
              lock.lock();
              try {
                outcomes.add(true); // the lock is free when the wait has begun
                outcomes.add(clock.await(lock, condition, clock.deadlineIn(Duration.ofHours(1))));
              } finally {
                lock.unlock();
              }
            });
    outcomes.take();
    lock.lock();
    try {
      condition.signal();
    } finally {
      lock.unlock();
    }
    waiting.join();
    assertThat(outcomes.take()).isTrue();
  }

  @Test
  void aCancelledTaskHasNotFailed() throws Exception {
    Tasks.Task sleeper = tasks.start("sleeper", () -> host.clock().sleep(Duration.ofDays(1)));
    sleeper.cancel();
    sleeper.join();
  }

  /// The JDK closes a file channel for all its users when one of them is interrupted.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cancellingATaskLeavesItsFilesOpen(boolean dedicated) throws Exception {
    try (Disk.File file = disk.open(dir.resolve("shared"), OpenMode.CREATE_NEW)) {
      for (int round = 0; round < 200; round++) {
        CountDownLatch started = new CountDownLatch(1);
        Tasks.Body body =
            () -> {
              ByteBuffer bytes = ByteBuffer.allocate(8192);
              while (!Thread.currentThread().isInterrupted()) {
                file.write(bytes.clear(), 0);
                file.read(bytes.clear(), 0);
                file.size();
                started.countDown();
              }
              file.write(bytes.clear(), 0);
              assertThat(Thread.currentThread().isInterrupted()).isTrue();
            };
        Tasks.Task task =
            dedicated ? tasks.startDedicated("user", body) : tasks.start("user", body);
        started.await();
        task.cancel();
        task.join();
        assertThat(file.size()).isEqualTo(8192);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void sendWaitsForASlowPeerAndCancelEndsIt(boolean dedicated) throws Exception {
    int size = 20_000_000;
    try (Disk.File file = disk.open(dir.resolve("large"), OpenMode.CREATE_NEW);
        Net.Listener listener = net.listen(new Net.Endpoint("127.0.0.1", 0));
        Net.Connection client = net.connect(listener.endpoint(), Deadline.NEVER);
        Net.Connection server = listener.accept()) {
      file.write(pattern(size), 0);
      Tasks.Body body =
          () -> {
            server.send(file, 0, size);
            server.send(file, 0, size);
          };
      Tasks.Task sender =
          dedicated ? tasks.startDedicated("sender", body) : tasks.start("sender", body);
      ByteBuffer received = ByteBuffer.allocate(size);
      while (received.hasRemaining()) {
        assertThat(client.read(received)).isPositive();
      }
      assertThat(received.flip()).isEqualTo(pattern(size));
      sender.cancel();
      sender.join();
      assertThat(file.size()).isEqualTo(size);
    }
  }

  @Test
  void aStalledPeerDoesNotHoldTheLaneOfItsFile() throws Exception {
    int size = 100_000_000; // more than the buffers of two sockets ever hold
    Lane lane = new JdkLane(job -> new Thread(job).start(), 1, true, System::nanoTime);
    try (Disk.File file = disk.open(dir.resolve("large"), OpenMode.CREATE_NEW);
        Net.Listener listener = net.listen(new Net.Endpoint("127.0.0.1", 0));
        Net.Connection client = net.connect(listener.endpoint(), Deadline.NEVER);
        Net.Connection server = listener.accept()) {
      file.write(pattern(1), size - 1);
      var inLane =
          (Disk.File)
              Proxy.newProxyInstance(
                  Disk.class.getClassLoader(),
                  new Class<?>[] {Disk.File.class},
                  (_, method, arguments) -> lane.run(() -> method.invoke(file, arguments)));
      Tasks.Task sender = tasks.start("sender", () -> server.send(inLane, 0, size));
      int received = client.read(ByteBuffer.allocate(1));

      tasks.start("another reader", () -> assertThat(inLane.size()).isEqualTo(size)).join();

      ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
      while (received < size) {
        received += client.read(buffer.clear());
      }
      sender.join();
      assertThat(received).isEqualTo(size);
    }
  }

  @Test
  void manySlowPeersHoldNoCarriers() throws Exception {
    int connections = 64;
    int size = 100_000_000; // more than the buffers of two sockets ever hold
    try (Disk.File file = disk.open(dir.resolve("large"), OpenMode.CREATE_NEW);
        Net.Listener listener = net.listen(new Net.Endpoint("127.0.0.1", 0))) {
      file.write(pattern(1), size - 1);
      List<Tasks.Task> started = new ArrayList<>();
      for (int i = 0; i < connections; i++) {
        Net.Connection client = net.connect(listener.endpoint(), Deadline.NEVER);
        Net.Connection server = listener.accept();
        started.add(
            tasks.start(
                "sender-" + i,
                () -> {
                  try (server) {
                    assertThatThrownBy(() -> server.send(file, 0, size))
                        .isInstanceOf(IOException.class);
                  }
                }));
        started.add(
            tasks.start(
                "closer-" + i,
                () -> {
                  client.read(ByteBuffer.allocate(1));
                  client.close();
                }));
      }
      tasks.start("still served", () -> {}).join();
      for (Tasks.Task task : started) {
        task.join();
      }
    }
  }

  @Test
  void readingPastThePageCacheGivesTheSame() throws Exception {
    byte[] bytes = new byte[700_001];
    new java.util.SplittableRandom(4).nextBytes(bytes);
    Path path = dir.resolve("blocks");
    try (Disk.File file = disk.open(path, OpenMode.CREATE_NEW)) {
      file.write(ByteBuffer.wrap(bytes), 0);
    }
    try (Disk.File file = disk.openUncached(path)) {
      for (int[] range : new int[][] {{0, 700_001}, {1, 5}, {4095, 2}, {123_457, 500_000}}) {
        ByteBuffer read = ByteBuffer.allocate(range[1]);
        assertThat(file.read(read, range[0])).isEqualTo(range[1]);
        assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(bytes, range[0], range[1]));
      }
      assertThat(file.read(ByteBuffer.allocate(10), bytes.length - 3)).isEqualTo(3);
      assertThat(file.read(ByteBuffer.allocate(10), bytes.length)).isEqualTo(-1);
      assertThat(file.size()).isEqualTo(bytes.length);
    }
    assertThatThrownBy(() -> disk.openUncached(dir.resolve("none")))
        .isInstanceOf(java.nio.file.NoSuchFileException.class);
  }

  @Test
  void aReadErrorInADirectoryIsAnIoException() {
    IOException error = new IOException("Input/output error");
    Iterable<Path> broken =
        () -> {
          throw new DirectoryIteratorException(error);
        };
    assertThatThrownBy(() -> JdkDisk.names(dir, broken)).isSameAs(error);
  }

  /// A name in another charset, or any non-ASCII name when no charset is set, as in many
  /// containers.
  @Test
  void namesThatCannotBeExpressedAreLeftOut() throws Exception {
    String touch = "touch \"$0/topic-0\" \"$0/$(printf 'caf\\351-1')\"";
    assertThat(new ProcessBuilder("sh", "-c", touch, dir.toString()).start().waitFor()).isZero();
    assertThat(disk.list(dir)).containsExactly("topic-0");
  }

  @Test
  void nothingIsBelowAFile() throws Exception {
    Path file = dir.resolve("file");
    disk.open(file, OpenMode.CREATE_NEW).close();
    assertThat(disk.exists(file.resolve("below"))).isFalse();
    assertThat(disk.isDirectory(file.resolve("below"))).isFalse();
    assertThatThrownBy(() -> disk.exists(dir.resolve("x".repeat(300))))
        .as("no answer")
        .isInstanceOf(IOException.class);
  }

  @Test
  void sendFromAFileThatIsTooShort() throws Exception {
    try (Disk.File file = disk.open(dir.resolve("short"), OpenMode.CREATE_NEW);
        Net.Listener listener = net.listen(new Net.Endpoint("localhost", 0));
        Net.Connection client = net.connect(listener.endpoint(), Deadline.NEVER)) {
      file.write(pattern(10), 0);
      assertThatThrownBy(() -> client.send(file, 5, 10))
          .isInstanceOf(EOFException.class)
          .hasMessageContaining("short ends before byte 10");
    }
  }

  @Test
  void addressesThatCannotBeUsed() throws Exception {
    try (Net.Listener listener = net.listen(new Net.Endpoint("127.0.0.1", 0))) {
      assertThatThrownBy(() -> net.listen(listener.endpoint()))
          .isInstanceOf(BindException.class)
          .hasMessageContaining(listener.endpoint().toString());
    }
    assertThatThrownBy(() -> net.listen(new Net.Endpoint("no.such.host.invalid", 0)))
        .isInstanceOf(UnknownHostException.class);
    assertThatThrownBy(() -> net.connect(new Net.Endpoint("127.0.0.1", 1), new Deadline(0, false)))
        .isInstanceOf(SocketTimeoutException.class);
    assertThatThrownBy(() -> net.connect(new Net.Endpoint("127.0.0.1", 70_000), Deadline.NEVER))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> Net.Endpoint.parse("127.0.0.1:70000"))
        .hasMessage("'127.0.0.1:70000' is not an address such as 127.0.0.1:9092");
  }

  @Test
  void listenOnIpv6AndOnAllAddresses() throws Exception {
    for (String name : List.of("::1", "")) {
      try (Net.Listener listener = net.listen(new Net.Endpoint(name, 0));
          Net.Connection client =
              net.connect(
                  new Net.Endpoint("::1", listener.endpoint().port()),
                  host.clock().deadlineIn(Duration.ofSeconds(30)));
          Net.Connection server = listener.accept()) {
        client.write(ByteBuffer.wrap(new byte[] {1}), ByteBuffer.wrap(new byte[] {2, 3}));
        ByteBuffer received = ByteBuffer.allocate(3);
        while (received.hasRemaining()) {
          assertThat(server.read(received)).isPositive();
        }
        assertThat(received.array()).containsExactly(1, 2, 3);
      }
    }
  }

  @Test
  void closingAListenerEndsAccept() throws Exception {
    Net.Listener listener = net.listen(new Net.Endpoint("127.0.0.1", 0));
    var ended = new CompletableFuture<Throwable>();
    tasks.start(
        "acceptor",
        () -> {
          try {
            listener.accept();
          } catch (IOException e) {
            ended.complete(e);
          }
        });
    listener.close();
    assertThat(ended.get()).isInstanceOf(ClosedChannelException.class);
  }

  @Test
  void awaitEndsAtItsDeadline() throws Exception {
    Clock clock = host.clock();
    var lock = new ReentrantLock();
    Condition condition = lock.newCondition();
    Deadline deadline = clock.deadlineIn(Duration.ofMillis(20));
    lock.lock();
    try {
      while (clock.await(lock, condition, deadline)) {
        assertThat(clock.isPast(deadline)).isFalse();
      }
    } finally {
      lock.unlock();
    }
    assertThat(clock.isPast(deadline)).isTrue();
  }

  private static ByteBuffer pattern(int size) {
    ByteBuffer bytes = ByteBuffer.allocate(size);
    for (int i = 0; i < size; i++) {
      bytes.put((byte) (i * 31 + i / 1000));
    }
    return bytes.flip();
  }
}
