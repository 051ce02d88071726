package io.millrace.host.store;

import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import java.io.IOException;
import java.time.Duration;

/// The service that module `s3` provides, so that this module does not depend on the AWS SDK.
public interface S3Provider {
  /// Opens a bucket without contacting it. The caller wraps it in a [TimedStore] that runs each
  /// call on a virtual thread, and interrupts it after `timeout`.
  Store open(StoreAddress address, Duration timeout) throws IOException;
}
