package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Topic;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.jdk.JdkHost;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class RefusedFetchTest {
  private static final int REFUSALS = 5;

  private final JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
  private final AtomicInteger refusals = new AtomicInteger(REFUSALS);
  private final AtomicInteger pauses = new AtomicInteger();

  /// Rejects whole requests, not individual partitions.
  private final class Refusing<Q extends ApiMessage> implements HandlerDecorator<Q> {
    private final ApiHandler<Q> inner;

    Refusing(ApiHandler<Q> inner) {
      this.inner = inner;
    }

    @Override
    public ApiHandler<Q> handler() {
      return inner;
    }

    @Override
    public Reply handle(Q request, RequestContext context)
        throws IOException, InterruptedException {
      return api() == ApiKey.FETCH && refusals.getAndDecrement() > 0
          ? new Reply.Now(
              FetchResponse.builder().errorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code()).build())
          : inner.handle(request, context);
    }
  }

  /// Counts the fetcher's backoffs.
  private final class CountingClock implements Clock {
    @Override
    public long wallMs() {
      return host.clock().wallMs();
    }

    @Override
    public long nanos() {
      return host.clock().nanos();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      if (Thread.currentThread().getName().startsWith("fetch from")) {
        pauses.incrementAndGet();
      }
      host.clock().sleep(duration);
    }

    @Override
    public boolean await(Lock lock, Condition condition, Deadline deadline)
        throws InterruptedException {
      return host.clock().await(lock, condition, deadline);
    }
  }

  /// Without a backoff, a struggling broker would get requests as fast as it can reject them.
  @Test
  void aNodeThatRefusesAllIsAskedWithPauses(@TempDir Path folder) throws Exception {
    TestNodes nodes = new TestNodes(host, 1, Map.of("log.durability", "replicated"), Refusing::new);
    nodes.startAll(folder);
    try (Client client =
        Client.on(host.with(new CountingClock()), ClientSettings.of(nodes.bootstrap()))) {
      Topic<String, String> news = client.topic("news");
      news.send("key", "value");
      assertThat(news.read().untilEnd()).hasSize(1);
    } finally {
      nodes.stopAll();
    }
    assertThat(pauses).hasValue(REFUSALS - 1);
  }
}
