package io.millrace.chaos.workload;

import io.millrace.client.Client;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.workloads.Calls;
import io.millrace.workloads.ProductConsumers;
import io.millrace.workloads.ProductGroup;
import io.millrace.workloads.ProductPipeline;
import io.millrace.workloads.ProductProducer;
import io.millrace.workloads.ProductReader;
import io.millrace.workloads.ProductTransactions;
import io.millrace.workloads.Recorder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Runs the simulator's workloads of Millrace's own client against real nodes. Each client is
/// replaced now and then.
public final class OwnClients {
  /// The rate of a run is some hundred times that of a simulation.
  private static final int RARER_TROUBLE = 200;

  private final Host host;
  private final Recorder recorder;
  private final List<ProductGroup> groups;

  private interface Life {
    void run(BooleanSupplier isOver) throws InterruptedException;
  }

  public OwnClients(Session session) {
    host =
        new JdkHost(
            (task, failure) ->
                session.recording().anomaly("client", task + " failed with " + failure));
    recorder = new SessionRecorder(session);
    var output = new ProductPipeline.Output(Keys.OWN_PIPE_OUT, Keys.PARTITIONS);
    groups =
        List.of(
            new ProductConsumers("group-own", Keys.TRANSACTIONAL, recorder),
            new ProductPipeline(
                "pipeline-own",
                Keys.PIPE_IN,
                recorder,
                List.of(output),
                ProductPipeline.Flaw.NONE));
    groups.forEach(group -> group.makeTroubleRarer(RARER_TROUBLE));
  }

  List<ProductGroup> groups() {
    return groups;
  }

  Runnable producer(Session session, String topic, int rate, SplittableRandom random) {
    return lives(
        session,
        random,
        isOver -> {
          Client client = session.clients().own(true);
          new ProductProducer(client, host, recorder)
              .runAtRate(isOver, keysOf(session, topic), rate);
          // Close in the background, so that the next client starts while records are still in
          // flight.
          Thread closing = Thread.ofPlatform().name("close").start(client::close);
          if (!session.isRunning()) {
            closing.join();
          }
        });
  }

  Runnable transactions(Session session, String id, SplittableRandom random) {
    return lives(
        session,
        random,
        isOver ->
            new ProductTransactions(session.clients().own(true), host, recorder, id, id)
                .busyWith(keysOf(session, Keys.TRANSACTIONAL))
                .run(isOver));
  }

  Runnable reader(Session session, boolean readsCommitted, SplittableRandom random) {
    long[] positions = new long[recorder.keyCount()];
    return lives(
        session,
        random,
        isOver -> {
          try (Client client = session.clients().own(readsCommitted)) {
            new ProductReader(client, host, recorder, readsCommitted).follow(isOver, positions);
          }
        });
  }

  Runnable member(Session session, ProductGroup group, SplittableRandom random) {
    return lives(
        session, random, isOver -> group.run(session.clients().own(true), host, List.of(), isOver));
  }

  /// Waits until a group has committed its whole topic, and checks its results.
  Runnable check(Session session, ProductGroup group) {
    return () -> {
      try (Client client = session.clients().own(true)) {
        List<StoredRecord<byte[], byte[]>> input = new ArrayList<>();
        // The values of a long run do not fit into memory.
        Calls.patiently(Clients.bytes(client, group.topic()).read()::untilEnd)
            .forEach(
                each ->
                    input.add(
                        new StoredRecord<>(
                            each.topic(),
                            each.partition(),
                            each.offset(),
                            -1,
                            0,
                            null,
                            null,
                            List.of())));
        group.awaitCommitted(client, host, input);
        group.check(client, host, input);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    };
  }

  private static List<Integer> keysOf(Session session, String topic) {
    return IntStream.range(0, Keys.PARTITIONS)
        .mapToObj(index -> session.keys().of(topic, index))
        .toList();
  }

  private static Runnable lives(Session session, SplittableRandom random, Life life) {
    return () -> {
      try {
        while (session.isRunning()) {
          long endNs = session.nextCrashNs(random);
          life.run(() -> !session.isRunning() || System.nanoTime() >= endNs);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    };
  }
}
