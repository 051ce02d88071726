package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import java.util.ArrayDeque;

/// A leader of an earlier version, which has one response to each fetch.
abstract class EarlierLeader implements LeaderConnection {
  private final ArrayDeque<FetchRequest> requests = new ArrayDeque<>();

  abstract FetchResponse fetch(FetchRequest request) throws InterruptedException;

  @Override
  public final void send(FetchRequest request, Deadline deadline) {
    assertThat(requests).as("requests without a response").isEmpty();
    requests.add(request);
  }

  @Override
  public final FetchResponse receive(Deadline deadline) throws InterruptedException {
    return fetch(requests.remove());
  }

  @Override
  public final void close() {}
}
