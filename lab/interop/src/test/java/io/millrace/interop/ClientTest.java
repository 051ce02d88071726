package io.millrace.interop;

import org.junit.jupiter.api.extension.RegisterExtension;

/// Millrace's own client with Millrace.
final class ClientTest extends ClientContract {
  @RegisterExtension static final BrokerProcessExtension BROKER = BrokerProcessExtension.with();

  ClientTest() {
    super(BROKER);
  }
}
