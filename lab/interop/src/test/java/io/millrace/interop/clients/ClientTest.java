package io.millrace.interop.clients;

import io.millrace.interop.BrokerProcessExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Millrace's own client with Millrace.
@Tag("interop")
final class ClientTest extends ClientContract {
  @RegisterExtension static final BrokerProcessExtension BROKER = BrokerProcessExtension.with();

  ClientTest() {
    super(BROKER);
  }
}
