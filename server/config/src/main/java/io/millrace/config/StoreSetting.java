package io.millrace.config;

import io.millrace.host.StoreAddress;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import java.util.Optional;

/// The address of a node's object store.
public final class StoreSetting {
  /// Inside the first log directory, for trying tiered storage out.
  private static final String DEFAULT_DIRECTORY = "remote_storage";

  private StoreSetting() {}

  static void check(ServerProperties properties) {
    try {
      properties
          .config()
          .find(BrokerKeys.REMOTE_STORAGE_URL)
          .ifPresent(
              url -> {
                var _ = StoreAddress.parse(url);
              });
    } catch (IllegalArgumentException e) {
      // The value is not repeated: it may have a secret key in it.
      throw new InvalidConfigException(
          BrokerKeys.REMOTE_STORAGE_URL + " is invalid: " + e.getMessage());
    }
  }

  /// Empty if the node has no store. The nodes of a cluster need one that they share.
  public static Optional<StoreAddress> of(BrokerConfig config) {
    Optional<StoreAddress> given =
        config.settings().find(BrokerKeys.REMOTE_STORAGE_URL).map(StoreAddress::parse);
    boolean hasDefault =
        config.settings().get(BrokerKeys.REMOTE_LOG_STORAGE_SYSTEM_ENABLE)
            && config.quorum().membership() == QuorumConfig.Membership.ALONE;
    String directory =
        config.storage().directories().getFirst().resolve(DEFAULT_DIRECTORY).toString();
    return given.isPresent() || !hasDefault
        ? given
        : Optional.of(new StoreAddress("", directory, Optional.empty(), Optional.empty()));
  }
}
