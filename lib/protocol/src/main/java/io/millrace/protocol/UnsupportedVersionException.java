package io.millrace.protocol;

/// The requested version of the protocol cannot carry a message, or a value in one of its fields.
public final class UnsupportedVersionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnsupportedVersionException(String message) {
    super(message);
  }

  /// For a field, as `Message.field`, that has a value but does not exist in `version`.
  public static UnsupportedVersionException noField(String field, short version) {
    return new UnsupportedVersionException(
        field + " is set, and version " + version + " of the message has no such field");
  }

  /// For a field, as `Message.field`, that is null but must not be in `version`.
  public static UnsupportedVersionException notNullable(String field, short version) {
    return new UnsupportedVersionException(
        field + " is null, and version " + version + " of the message does not allow that");
  }

  /// For a version of `message` outside the known range.
  public static UnsupportedVersionException noVersion(
      String message, short version, short lowest, short highest) {
    return new UnsupportedVersionException(
        "version %d of %s is not supported, only versions %d to %d"
            .formatted(version, message, lowest, highest));
  }
}
