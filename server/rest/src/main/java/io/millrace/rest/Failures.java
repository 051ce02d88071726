package io.millrace.rest;

import io.millrace.client.error.ClientException;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.Registry;
import io.millrace.schema.model.SchemaException;

/// Turns failures into HTTP errors, with the codes of Confluent's REST Proxy where it has one.
final class Failures {
  private Failures() {}

  static HttpError of(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure) {
      case HttpError error -> error;
      case ClientException.Refused refused -> new HttpError(code(refused.code()), message);
      case ClientException.Unreadable _ -> new HttpError(HttpReply.SERVER_ERROR, message);
      case ClientException _ -> HttpError.temporary(HttpReply.UNAVAILABLE, message);
      case Registry.Refused refused ->
          new HttpError(
              refused.status() == HttpReply.FORBIDDEN ? 40301 : HttpReply.UNPROCESSABLE, message);
      case SchemaException _ -> new HttpError(42203, message);
      default -> new HttpError(HttpReply.BAD_REQUEST, message);
    };
  }

  private static int code(ErrorCode error) {
    return switch (error) {
      case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID -> 40401;
      case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED ->
          40301;
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> HttpReply.TOO_LARGE;
      case INVALID_RECORD, INVALID_TIMESTAMP -> HttpReply.UNPROCESSABLE;
      case INVALID_RECORD_STATE, GROUP_ID_NOT_FOUND -> HttpReply.CONFLICT;
      default -> error.isRetriable() ? HttpReply.UNAVAILABLE : HttpReply.BAD_REQUEST;
    };
  }
}
