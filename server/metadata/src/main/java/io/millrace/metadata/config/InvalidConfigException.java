package io.millrace.metadata.config;

/// A setting does not exist, or has an invalid value. The message is one line for the user: it
/// names the setting, the value and the allowed values.
public final class InvalidConfigException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvalidConfigException(String message) {
    super(message);
  }
}
