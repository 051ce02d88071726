package io.millrace.client.admin;

import java.util.Locale;

/// A rule about who may do what (an ACL).
///
/// @param principal who it is about, as `User:alice`; `User:*` is everybody
/// @param operation such as [Operation#READ]
/// @param resource what it is about
/// @param name of the resource, or the beginning of names; `*` is all
/// @param isPrefix whether the name is the beginning of names
/// @param host the address that it holds for; `*` is all
/// @param isAllowed whether it allows or denies
public record AccessRule(
    String principal,
    Operation operation,
    Resource resource,
    String name,
    boolean isPrefix,
    String host,
    boolean isAllowed) {

  /// An operation that a rule allows or denies, with its code in the protocol.
  public enum Operation {
    ALL(2),
    READ(3),
    WRITE(4),
    CREATE(5),
    DELETE(6),
    ALTER(7),
    DESCRIBE(8),
    CLUSTER_ACTION(9),
    DESCRIBE_CONFIGS(10),
    ALTER_CONFIGS(11),
    IDEMPOTENT_WRITE(12),
    CREATE_TOKENS(13),
    DESCRIBE_TOKENS(14),
    TWO_PHASE_COMMIT(15);

    private final byte id;

    Operation(int id) {
      this.id = (byte) id;
    }

    public byte id() {
      return id;
    }
  }

  /// The kinds of resources, with the numbers of the protocol.
  public enum Resource {
    TOPIC(2),
    GROUP(3),
    CLUSTER(4),
    TRANSACTIONAL_ID(5),
    DELEGATION_TOKEN(6),
    USER(7);

    private final byte id;

    Resource(int id) {
      this.id = (byte) id;
    }

    public byte id() {
      return id;
    }
  }

  @Override
  public String toString() {
    return "%s %s %s %s:%s%s%s"
        .formatted(
            principal,
            isAllowed ? "may" : "may not",
            operation.name().toLowerCase(Locale.ROOT).replace('_', '-'),
            resource.name().toLowerCase(Locale.ROOT).replace('_', '-'),
            name,
            isPrefix ? "*" : "",
            host.equals("*") ? "" : " from " + host);
  }
}
