package io.millrace.client.admin;

import java.util.Locale;

/// An ACL, which allows or denies a principal an operation on a resource.
///
/// @param principal such as `User:alice`; `User:*` matches every user
/// @param operation such as [Operation#READ]
/// @param resource the resource type
/// @param name the resource name or name prefix; `*` matches every name
/// @param isPrefix whether `name` is a prefix
/// @param host the client address that the ACL applies to; `*` matches every address
/// @param isAllowed true to allow, false to deny
public record AccessRule(
    String principal,
    Operation operation,
    Resource resource,
    String name,
    boolean isPrefix,
    String host,
    boolean isAllowed) {

  /// An operation that an ACL allows or denies, with its protocol code.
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

  /// A resource type, with its protocol code.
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
