package io.millrace.bench.raw;

import io.millrace.bench.raw.Setup.Leader;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/// Producers and readers of one topic, all served by the calling thread and one selector. Add them,
/// then run the load once. Any error in a response ends the run with an exception, but see
/// [#retryNotLeader].
public final class RawLoad implements Closeable {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long SELECT_MS = 100;

  /// The outcome of a run.
  ///
  /// @param recordsRead the sum over all readers
  /// @param seconds the time until the last records were acknowledged or read
  /// @param toAcknowledgement one for each request, if the producers have a rate
  /// @param toReader one for each batch and reader, if the readers follow such producers
  public record Result(
      long requests,
      long recordsAcknowledged,
      long recordsRead,
      long retries,
      double seconds,
      Latencies toAcknowledgement,
      Latencies toReader) {}

  private final Optional<SSLContext> tls;
  private final List<Leader> leaders;
  private final Selector selector;
  private final Tally tally = new Tally();
  private final List<Connection> connections = new ArrayList<>();
  private final List<RawProducer> producers = new ArrayList<>();
  private final List<RawReader> readers = new ArrayList<>();
  private int requestsPerSecond;
  private int dueTimesPerRequest;
  private int readersPerLeader;
  private long backlog;

  /// Waits until the topic's leaders serve all its partitions.
  public RawLoad(String bootstrap, String topic) throws IOException {
    this(bootstrap, Optional.empty(), topic);
  }

  /// The same with TLS, if a context is given.
  public RawLoad(String bootstrap, Optional<SSLContext> tls, String topic) throws IOException {
    this.tls = tls;
    this.leaders = Setup.leaders(bootstrap, tls, topic);
    this.selector = Selector.open();
  }

  /// Retries `NOT_LEADER_OR_FOLLOWER` at once, at the same node. A leader may return it when a
  /// reassignment begins a new leader epoch. Latency still counts from the first due time.
  public void retryNotLeader() {
    tally.retriesNotLeader = true;
  }

  /// Connects the producers. Each connection gets a producer id of its own.
  public void addProducers(Producers shape) throws IOException {
    if (!producers.isEmpty()) {
      throw new IllegalStateException("the load has producers already");
    }
    requestsPerSecond = shape.requestsPerSecond();
    dueTimesPerRequest = shape.hasDueTimes() ? shape.partitionsPerRequest() : 0;
    for (int i = 0; i < shape.count(); i++) {
      for (Leader leader : leaders) {
        var producer = new RawProducer(connect(leader), leader, shape, i, tally);
        producer.register(selector);
        producers.add(producer);
      }
    }
  }

  /// Connects readers that each read all partitions from their start.
  public void addReadersFromStart(int count) throws IOException {
    addReaders(count, leaders, Setup.EARLIEST);
  }

  /// Connects readers that each read all partitions from their current end.
  public void addReadersFromEnd(int count) throws IOException {
    addReaders(count, leaders, Setup.LATEST);
  }

  /// Connects a reader to the end of the topic in another cluster, whose copy must be complete.
  public void addReaderOfCopy(String bootstrap) throws IOException {
    addReaders(1, Setup.leaders(bootstrap, tls, leaders.getFirst().topic()), Setup.LATEST);
  }

  private void addReaders(int count, List<Leader> nodes, long from) throws IOException {
    readersPerLeader += count;
    for (int i = 0; i < count; i++) {
      for (Leader leader : nodes) {
        var reader = new RawReader(connect(leader), leader, from, tally);
        reader.register(selector);
        readers.add(reader);
        backlog += reader.backlog();
      }
    }
  }

  private Connection connect(Leader leader) throws IOException {
    var connection = new Connection(leader.address(), tls);
    connections.add(connection);
    return connection;
  }

  /// Runs the load without a limit on the number of requests.
  public Result run(Duration duration) throws IOException {
    return run(duration, Long.MAX_VALUE);
  }

  /// Produces until the time is over or `maxRequests` are sent, then waits until everything is
  /// acknowledged and read. Without producers, reads until the time is over or all is read.
  public Result run(Duration duration, long maxRequests) throws IOException {
    tally.requestsLeft = producers.isEmpty() ? 0 : maxRequests;
    if (requestsPerSecond > 0) {
      long due = Math.ceilDiv(duration.toMillis() * requestsPerSecond, 1000);
      tally.requestsLeft = Math.min(maxRequests, due);
      tally.toAcknowledgement = new Latencies(tally.requestsLeft);
      if (backlog == 0) { // Older batches have no due times of this run.
        tally.toReader = new Latencies(tally.requestsLeft * dueTimesPerRequest * readersPerLeader);
      }
    }
    long startNs = System.nanoTime();
    tally.progressNs = startNs;
    Thread timer = Thread.ofPlatform().daemon().start(() -> wakeWhenDue(startNs));
    try {
      serve(startNs, duration.toNanos());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      timer.interrupt();
    }
    return new Result(
        tally.requestsAcknowledged,
        tally.recordsAcknowledged,
        tally.recordsRead,
        tally.retries,
        (double) (tally.progressNs - startNs) / NANOS_PER_SECOND,
        tally.toAcknowledgement,
        tally.toReader);
  }

  private void serve(long startNs, long durationNs) throws IOException {
    for (RawReader reader : readers) {
      reader.fetch();
    }
    for (RawProducer producer : producers) {
      producer.onReady();
    }
    Consumer<SelectionKey> onSelected = RawLoad::onSelected;
    while (true) {
      long nowNs = System.nanoTime();
      sendDue(startNs, nowNs);
      if (nowNs - startNs >= durationNs) {
        if (producers.isEmpty()) {
          return;
        }
        tally.requestsLeft = 0;
      }
      if (tally.requestsLeft == 0 && unacknowledged() == 0 && unread() <= 0) {
        return;
      }
      if (nowNs - tally.progressNs > Connection.TIMEOUT.toNanos()) {
        throw new IOException(
            "no progress for %d s: %d requests are unacknowledged and %d records unread"
                .formatted(Connection.TIMEOUT.toSeconds(), unacknowledged(), unread()));
      }
      selector.select(onSelected, SELECT_MS);
    }
  }

  private static void onSelected(SelectionKey key) {
    try {
      ((Connection) key.attachment()).onSelected();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private long unacknowledged() {
    return tally.requestsSent - tally.requestsAcknowledged;
  }

  private long unread() {
    return backlog + readersPerLeader * tally.recordsAcknowledged - tally.recordsRead;
  }

  /// Sends the requests that are due at a fixed rate, over the connections in turn.
  private void sendDue(long startNs, long nowNs) throws IOException {
    while (requestsPerSecond > 0) {
      long dueNs = dueNs(startNs, tally.requestsSent);
      RawProducer producer = producers.get((int) (tally.requestsSent % producers.size()));
      if (dueNs - nowNs > 0 || !producer.canSend()) {
        return;
      }
      producer.send(dueNs);
    }
  }

  private long dueNs(long startNs, long request) {
    return startNs + request * NANOS_PER_SECOND / requestsPerSecond;
  }

  /// Wakes the selector whenever a request is due. Its own timeout has whole milliseconds, which
  /// would delay requests by about as much as the latency that is measured.
  private void wakeWhenDue(long startNs) {
    long request = 0;
    while (requestsPerSecond > 0 && !Thread.currentThread().isInterrupted()) {
      long waitNs = dueNs(startNs, request) - System.nanoTime();
      if (waitNs > 0) {
        LockSupport.parkNanos(waitNs);
      } else {
        selector.wakeup();
        request++;
      }
    }
  }

  @Override
  public void close() throws IOException {
    selector.close();
    for (Connection connection : connections) {
      connection.close();
    }
  }
}
