package io.millrace.protocol;

/// An extension of ShareFetch and ShareAcknowledge for consumers that have no lasting connection,
/// such as those of HTTP. A request with this epoch needs no share session. Its records stay locked
/// for the member id until they are acknowledged, over any connection, or their locks run out.
public final class Sessionless {
  /// Kafka knows the epochs from -1 upwards, and refuses this one.
  public static final int EPOCH = -1000;

  private Sessionless() {}
}
