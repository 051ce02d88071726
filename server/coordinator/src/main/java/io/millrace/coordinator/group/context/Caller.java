package io.millrace.coordinator.group.context;

import java.util.function.Predicate;

/// The client that joins a group.
///
/// @param version of the request
/// @param clientId as the client sent it; may be empty
/// @param clientHost the address of the client, as `/127.0.0.1`
/// @param freshId a unique string from which a new member's id is built
/// @param sees which topics, by name, the client is authorized to describe
public record Caller(
    short version, String clientId, String clientHost, String freshId, Predicate<String> sees) {

  /// A client that is authorized for all topics.
  public Caller(short version, String clientId, String clientHost, String freshId) {
    this(version, clientId, clientHost, freshId, _ -> true);
  }
}
