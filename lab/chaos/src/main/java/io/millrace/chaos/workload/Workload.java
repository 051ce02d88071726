package io.millrace.chaos.workload;

import io.millrace.workloads.ProductGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// All clients of a run, each on its own thread.
public final class Workload {
  private static final long END_MS = 60_000;

  private final Session session;

  private final boolean isOwnOnly;
  private final List<Thread> threads = new ArrayList<>();

  /// @param isOwnOnly whether to leave out Kafka's producers and consumers
  public Workload(Session session, boolean isOwnOnly) {
    this.session = session;

    this.isOwnOnly = isOwnOnly;
  }

  public void start(OwnClients own, int rate, SplittableRandom random) {
    int each = Math.max(1, rate / Keys.PLAIN.size());
    for (String topic : Keys.PLAIN) {
      start(
          "write-" + topic,
          isOwnOnly || topic.equals(Keys.OF_OWN_CLIENT)
              ? own.producer(session, topic, each, random.split())
              : new PlainProducer(session, topic, each, random.split()));
    }
    start("transactions-2", own.transactions(session, "transactions-2", random.split()));
    start("own-read-committed", own.reader(session, true, random.split()));
    start("own-read-uncommitted", own.reader(session, false, random.split()));
    for (int i = 1; i <= 2; i++) {
      startOwnMembers(own, "-" + i, random);
    }
    start("end-offsets", new EndOffsets(session));
    if (isOwnOnly) {
      start("transactions-1", own.transactions(session, "transactions-1", random.split()));
    } else {
      startKafkaClients(random);
    }
  }

  /// Starts a member of each group that has to catch up after the last fault.
  public void startLastMembers(OwnClients own, SplittableRandom random) {
    startOwnMembers(own, "-last", random);
    if (!isOwnOnly) {
      start("pipeline-last", new Pipeline(session, "pipeline-1", random.split()));
    }
  }

  private void startOwnMembers(OwnClients own, String suffix, SplittableRandom random) {
    own.groups()
        .forEach(group -> start(group.name() + suffix, own.member(session, group, random.split())));
  }

  /// Checks the results of the groups of Millrace's own client, once they have caught up.
  public void checkOwnGroups(OwnClients own) throws InterruptedException {
    for (ProductGroup group : own.groups()) {
      start("check of " + group.name(), own.check(session, group));
      if (!threads.getLast().join(FinalRead.LIMIT)) {
        session.recording().anomaly("unseen", group.name() + " does not catch up");
        threads.getLast().interrupt();
      }
    }
  }

  /// The topics that the pipelines of Kafka's clients write.
  public List<String> pipelineOutputs() {
    return isOwnOnly ? List.of() : List.of(Keys.PIPE_OUT);
  }

  private void startKafkaClients(SplittableRandom random) {
    start("transactions-1", new TransactionalProducer(session, "transactions-1", random.split()));
    for (int i = 1; i <= 2; i++) {
      start("pipeline-" + i, new Pipeline(session, "pipeline-" + i, random.split()));
    }
    start("read-committed", new AssignedReader(session, true, random.split()));
    start("read-uncommitted", new AssignedReader(session, false, random.split()));
    for (String protocol : List.of("classic", "consumer")) {
      for (int i = 1; i <= 2; i++) {
        start(
            protocol + "-" + i,
            new GroupReader(session, "group-" + protocol, protocol, random.split()));
      }
    }
  }

  void start(String name, Runnable task) {
    threads.add(
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .start(
                () -> {
                  try {
                    task.run();
                  } catch (RuntimeException | AssertionError e) {
                    session.recording().anomaly("client", name + " failed with " + e);
                    e.printStackTrace();
                  }
                }));
  }

  /// Stops the clients, and waits until their current operations end.
  public void stop() throws InterruptedException {
    session.stopped().set(true);
    long deadlineNs = System.nanoTime() + END_MS * 1_000_000;
    for (Thread thread : threads) {
      thread.join(Math.max(1, (deadlineNs - System.nanoTime()) / 1_000_000));
      if (thread.isAlive()) {
        session.recording().anomaly("client", thread.getName() + " does not stop");
      }
    }
  }
}
