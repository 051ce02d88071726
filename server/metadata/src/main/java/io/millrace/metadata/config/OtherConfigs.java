package io.millrace.metadata.config;

/// The settings of the resources that are neither brokers nor topics.
public final class OtherConfigs {

  private OtherConfigs() {}

  /// The settings of a consumer, share or streams group.
  public static ConfigTable group() {
    return Tables.GROUP;
  }

  /// The settings of a client metrics subscription (KIP-714).
  public static ConfigTable clientMetrics() {
    return Tables.CLIENT_METRICS;
  }
}
