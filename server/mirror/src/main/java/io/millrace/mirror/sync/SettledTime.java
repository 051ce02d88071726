package io.millrace.mirror.sync;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.mirror.remote.Brokers;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.SettleTransactionsRequest;
import io.millrace.protocol.message.SettleTransactionsResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Asks a Millrace source up to which time its transactions have all their markers.
record SettledTime(Brokers source, Clock clock) {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(20);

  /// Returns such a time that includes all commits so far; -1 if the source cannot tell.
  long await() throws IOException, InterruptedException {
    if (source.version(source.view().responder(), ApiKey.SETTLE_TRANSACTIONS, 0) < 0) {
      return -1;
    }
    Deadline deadline = clock.deadlineIn(LIMIT);
    long nowMs = askAll().stream().mapToLong(SettleTransactionsResponse::nowMs).max().orElseThrow();
    while (!clock.isPast(deadline)) {
      clock.sleep(PAUSE);
      long settledMs =
          askAll().stream().mapToLong(SettleTransactionsResponse::settledMs).min().orElseThrow();
      if (settledMs >= nowMs) {
        return settledMs;
      }
    }
    throw new IOException(
        "a commit at the source has lacked markers for 10 s, or the clocks of its brokers differ by as much");
  }

  private List<SettleTransactionsResponse> askAll() throws IOException, InterruptedException {
    List<SettleTransactionsResponse> all = new ArrayList<>();
    Set<Integer> brokers = source.view().brokers().keySet();
    for (int broker : brokers) {
      var response =
          source.call(
              broker,
              ApiKey.SETTLE_TRANSACTIONS,
              0,
              SettleTransactionsRequest.builder().build(),
              SettleTransactionsResponse.class);
      source.check(response.errorCode(), "its transactions");
      all.add(response);
      if (response.epochs() != all.getFirst().epochs()
          || !brokers.containsAll(response.coordinators())) {
        throw new IOException("a transaction coordinator of the source is moving");
      }
    }
    return all;
  }
}
