package io.millrace.host.jdk;

import io.millrace.host.Host;
import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.Stores;
import io.millrace.host.store.DirectoryStore;
import io.millrace.host.store.S3Provider;
import io.millrace.host.store.TimedStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Opens directories of this machine and buckets of S3.
final class JdkStores implements Stores {
  private static final OptionalLibrary<S3Provider> S3 =
      new OptionalLibrary<>(S3Provider.class, "s3");
  private static final String TIMEOUT_PROPERTY = "millrace.store.timeout.ms";

  private final Host host;
  private final FailureHandler failureHandler;

  JdkStores(Host host, FailureHandler failureHandler) {
    this.host = host;
    this.failureHandler = failureHandler;
  }

  @Override
  public Store open(StoreAddress address) throws IOException {
    Duration timeout = timeout();
    if (address.isDirectory()) {
      // A virtual thread would pin its carrier during an fsync, or on a hung mount.
      return new TimedStore(
          new DirectoryStore(host, address),
          address,
          timeout,
          host.clock(),
          host.tasks()::startDedicated);
    }
    Optional<S3Provider> provider = S3.find();
    if (provider.isEmpty()) {
      throw new IOException(
          address
              + ": the S3 client is missing: add io.millrace:millrace-s3 to the class path, or restore lib/s3 of the installation");
    }
    // Only on a virtual thread does an interrupt end a blocked write to a socket. So this does not
    // use the host's tasks, which are all platform threads in a short-lived program.
    JdkTasks virtual = new JdkTasks(failureHandler, false);
    return new TimedStore(
        provider.get().open(address, timeout), address, timeout, host.clock(), virtual::start);
  }

  private static Duration timeout() throws IOException {
    String millis = System.getProperty(TIMEOUT_PROPERTY, "60000");
    if (!millis.matches("[1-9][0-9]{0,8}")) {
      throw new IOException(
          "-D%s=%s is invalid: give a positive number of milliseconds"
              .formatted(TIMEOUT_PROPERTY, millis));
    }
    return Duration.ofMillis(Long.parseLong(millis));
  }
}
