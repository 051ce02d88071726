package io.millrace.cli.cluster;

import io.millrace.connection.NoResponseException;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.schema.text.Printable;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.SocketException;
import java.time.Duration;

/// Repeats the requests of a long operation while nodes restart or a controller is elected.
final class Retries {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int MAX_LOST_NODES = 2;

  private final PrintWriter err;

  interface Request<T> {
    T send() throws IOException, InterruptedException;
  }

  interface Order {
    void send() throws IOException, InterruptedException;
  }

  Retries(PrintWriter err) {
    this.err = err;
  }

  <T> T get(Request<T> request) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return request.send();
      } catch (IOException e) {
        boolean isFinal =
            e instanceof ClusterOperations.RefusedException refused && !refused.isTemporary();
        if (isFinal || System.nanoTime() - begin > LIMIT.toNanos()) {
          throw e;
        }
        if (isFirst) {
          report(e);
        }
        pause();
      }
    }
  }

  void run(Order order) throws IOException, InterruptedException {
    var _ =
        get(
            () -> {
              order.send();
              return true;
            });
  }

  /// Repeats a request only if its node dies or hangs, so that a wrong address fails quickly.
  <T> T despiteLostNodes(Request<T> request) throws IOException, InterruptedException {
    for (int lost = 0; ; lost++) {
      try {
        return request.send();
      } catch (EOFException | SocketException | NoResponseException e) {
        // After a refused connection, the client has tried all bootstrap addresses.
        if (e instanceof ConnectException || lost == MAX_LOST_NODES) {
          throw e;
        }
        report(e);
        pause();
      }
    }
  }

  private void report(IOException failure) {
    err.println("millrace: " + Printable.message(failure.getMessage()) + "; trying again");
    err.flush();
  }

  /// Waits until it is time to look again.
  static void pause() throws InterruptedException {
    Thread.sleep(PAUSE);
  }
}
