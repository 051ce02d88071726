package io.millrace.s3;

import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.host.jdk.JdkHost;
import java.util.concurrent.LinkedBlockingQueue;

/// The contract on the real machine.
abstract class JdkStoreContract extends StoreContract {
  private final LinkedBlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private final Host host = new JdkHost((_, failure) -> failures.add(failure));

  @Override
  Host host() {
    return host;
  }

  @Override
  void run(Tasks.Body body) throws Exception {
    host.tasks().start("test", body).join();
    Throwable failure = failures.poll();
    if (failure != null) {
      throw new AssertionError("a task failed: " + failure, failure);
    }
  }
}
