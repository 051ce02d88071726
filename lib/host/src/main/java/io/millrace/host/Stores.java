package io.millrace.host;

import java.io.IOException;
import java.net.ConnectException;

/// Opens object stores.
@FunctionalInterface
public interface Stores {
  /// For a host that has no access to any.
  Stores NONE =
      address -> {
        throw new ConnectException("this host cannot reach " + address);
      };

  /// Opens a store without contacting it. This may load a large library.
  Store open(StoreAddress address) throws IOException;
}
