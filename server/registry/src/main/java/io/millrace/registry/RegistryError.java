package io.millrace.registry;

import io.millrace.http.HttpError;

/// The errors of the API, with the codes of Confluent's registry. Clients act on them.
public enum RegistryError {
  FORBIDDEN(40301),
  NO_SUBJECT(40401),
  NO_VERSION(40402),
  NO_SCHEMA(40403),
  SUBJECT_SOFT_DELETED(40404),
  SUBJECT_NOT_SOFT_DELETED(40405),
  VERSION_SOFT_DELETED(40406),
  VERSION_NOT_SOFT_DELETED(40407),
  NO_CONFIG(40408),
  NO_MODE(40409),
  INCOMPATIBLE(40901),
  INVALID_SCHEMA(42201),
  INVALID_VERSION(42202),
  INVALID_LEVEL(42203),
  INVALID_MODE(42204),
  NOT_PERMITTED(42205),
  REFERENCED(42206),
  ID_DIFFERS(42207),
  INVALID_SUBJECT(42208),
  TOO_LARGE(42209),
  /// Of Millrace's own. Its status is 503, after which clients retry or ask the next node.
  UNAVAILABLE(50301);

  private final int code;

  RegistryError(int code) {
    this.code = code;
  }

  /// Whether the body of a response is this error.
  public boolean isIn(String body) {
    return body.startsWith("{\"error_code\":" + code + ",");
  }

  public HttpError because(String message) {
    return this == UNAVAILABLE ? HttpError.temporary(code, message) : new HttpError(code, message);
  }
}
