package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.ExtremeMessages;
import io.millrace.interop.KafkaClients;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.ApiMessageType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Requests of every API and version, valid in form and extreme in size, number and nesting, to a
/// broker with little memory, while other clients use it as usual.
///
/// `-Dmillrace.extreme.seconds=3600` makes it longer, `-Dmillrace.extreme.seed=n` different.
@Timeout(value = 2, unit = TimeUnit.HOURS)
@Tag("interop")
final class ExtremeRequestsTest {
  private static final long SEED = Long.getLong("millrace.extreme.seed", 1);
  private static final long SECONDS = Long.getLong("millrace.extreme.seconds", 25);
  private static final int CLIENTS = 6;

  /// Long polls and joins may take as long as they request; the test does not wait for them.
  private static final int PATIENCE_MS = 2_000;

  private static final Duration START_LIMIT = Duration.ofSeconds(60);

  /// The maximum wait for other clients, on a busy machine.
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(15);

  private static final Pattern READY = Pattern.compile("millrace is ready: bootstrap [^:]+:(\\d+)");
  private static final String STEADY = "steady";

  @TempDir Path directory;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private Process broker;
  private Path log;
  private int port;

  @BeforeEach
  void start() throws Exception {
    log = directory.resolve("log");
    broker =
        new ProcessBuilder(
                Repository.find().launcher().toString(),
                "server",
                "--heap",
                "256m",
                "--data",
                directory.resolve("data").toString(),
                "--set",
                "listeners=PLAINTEXT://127.0.0.1:0")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    Matcher ready = READY.matcher("");
    while (!ready.find()) {
      assertThat(broker.isAlive() && System.nanoTime() < deadline).as(tail()).isTrue();
      Thread.sleep(50);
      ready.reset(Files.readString(log));
    }
    port = Integer.parseInt(ready.group(1));
  }

  @AfterEach
  void stop() throws Exception {
    broker.destroy();
    broker.waitFor();
  }

  @Test
  void othersAreServedAsEver() throws Exception {
    KafkaClients clients = new KafkaClients("127.0.0.1:" + port);
    clients.createTopic(STEADY, 1);
    var sent = new ConcurrentLinkedQueue<String>();
    var longestNanos = new AtomicLong();
    var steady = Thread.ofPlatform().start(() -> produce(clients, sent, longestNanos));
    List<Client> extreme = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      extreme.add(new Client(i));
    }
    for (Client client : extreme) {
      client.thread.join();
    }
    stopped.set(true);
    steady.join();

    String what = "seed " + SEED + ", last requests " + extreme + ", log:\n" + tail();
    assertThat(broker.isAlive()).as(what).isTrue();
    assertThat(Files.readString(log)).as(what).doesNotContain("This is a bug");
    assertThat(Duration.ofNanos(longestNanos.get())).as(what).isLessThan(LONGEST_WAIT);
    assertThat(clients.readAll(STEADY).stream().map(record -> record.value()))
        .as(what)
        .containsExactlyElementsOf(sent);
  }

  private void produce(
      KafkaClients clients, ConcurrentLinkedQueue<String> sent, AtomicLong longestNanos) {
    try (var producer = clients.producer()) {
      for (int i = 0; !stopped.get(); i++) {
        String value = Integer.toString(i);
        long start = System.nanoTime();
        sent.add(value);
        producer.send(new ProducerRecord<>(STEADY, value)).get();
        longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        Thread.sleep(5);
      }
    } catch (ExecutionException | InterruptedException e) {
      longestNanos.set(Long.MAX_VALUE);
    }
  }

  private String tail() throws IOException {
    List<String> lines = Files.readAllLines(log);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
  }

  /// Sends one request after another, each on a connection of its own.
  private final class Client {
    private final int number;
    private final Thread thread;
    private volatile String last = "none";

    Client(int number) {
      this.number = number;
      this.thread = Thread.ofPlatform().start(this::run);
    }

    private void run() {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
      for (long i = 0; System.nanoTime() < end && broker.isAlive(); i++) {
        SplittableRandom random = new SplittableRandom(SEED * 1_000_003 + number * 100_003L + i);
        ApiMessageType[] apis =
            Arrays.stream(ApiMessageType.values())
                .filter(api -> api.listeners().contains(ApiMessageType.ListenerType.BROKER))
                .toArray(ApiMessageType[]::new);
        ApiMessageType api = apis[random.nextInt(apis.length)];
        short version =
            (short)
                random.nextInt(
                    api.lowestSupportedVersion(), api.highestSupportedVersion(false) + 1);
        int bytes = 1 << random.nextInt(6, 25);
        last = api + " v" + version + " of " + bytes + " bytes, number " + i;
        try {
          exchange(ExtremeMessages.request(random, api, version, 1, bytes));
        } catch (IOException e) {
          // The broker may close the connection. The other clients show whether it is alive.
        }
      }
    }

    private void exchange(byte[] request) throws IOException {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 10_000);
        socket.setSoTimeout(PATIENCE_MS);
        OutputStream out = socket.getOutputStream();
        out.write(request);
        out.flush();
        try {
          DataInputStream in = new DataInputStream(socket.getInputStream());
          in.skipNBytes(in.readInt());
        } catch (SocketTimeoutException e) {
          // A long poll, or a request without a response.
        }
      }
    }

    @Override
    public String toString() {
      return last;
    }
  }
}
