package io.millrace.broker.api;

/// The operations that a client is authorized for, as the bit sets in responses (KIP-430): bit n is
/// Kafka's `AclOperation` with code n. Without an authorizer, everything is allowed.
public final class AuthorizedOperations {
  /// The client did not ask.
  static final int NOT_ASKED = Integer.MIN_VALUE;

  private static final int READ = 1 << 3;
  private static final int WRITE = 1 << 4;
  private static final int CREATE = 1 << 5;
  private static final int DELETE = 1 << 6;
  private static final int ALTER = 1 << 7;
  private static final int DESCRIBE = 1 << 8;
  private static final int CLUSTER_ACTION = 1 << 9;
  private static final int DESCRIBE_CONFIGS = 1 << 10;
  private static final int ALTER_CONFIGS = 1 << 11;
  private static final int IDEMPOTENT_WRITE = 1 << 12;

  private AuthorizedOperations() {}

  public static int onTopic(boolean asked) {
    return asked
        ? READ | WRITE | CREATE | DELETE | ALTER | DESCRIBE | DESCRIBE_CONFIGS | ALTER_CONFIGS
        : NOT_ASKED;
  }

  public static int onGroup(boolean asked) {
    return asked ? READ | DELETE | DESCRIBE | DESCRIBE_CONFIGS | ALTER_CONFIGS : NOT_ASKED;
  }

  public static int onCluster(boolean asked) {
    return asked
        ? CREATE
            | ALTER
            | DESCRIBE
            | CLUSTER_ACTION
            | DESCRIBE_CONFIGS
            | ALTER_CONFIGS
            | IDEMPOTENT_WRITE
        : NOT_ASKED;
  }
}
