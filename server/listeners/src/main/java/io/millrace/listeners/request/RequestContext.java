package io.millrace.listeners.request;

import java.util.function.Predicate;

/// The context of a request.
///
/// @param version the API version, also for the response
/// @param clientId the client id; empty if the client sends none
/// @param sees tests by name whether the sender may describe a topic; for handlers that select
///   topics themselves
/// @param usage the request's usage of its client's quotas
public record RequestContext(
    short version, String clientId, Caller caller, Predicate<String> sees, Usage usage) {
  /// The context of a request that no quota applies to.
  public RequestContext(short version, String clientId, Caller caller, Predicate<String> sees) {
    this(version, clientId, caller, sees, Usage.UNLIMITED);
  }

  /// The context of a request whose sender may describe all topics.
  public RequestContext(short version, String clientId, Caller caller) {
    this(version, clientId, caller, _ -> true);
  }

  /// Returns this context for a sender that may describe only these topics.
  public RequestContext seeing(Predicate<String> topics) {
    return new RequestContext(version, clientId, caller, topics, usage);
  }

  /// The name of the listener that the request arrived on. Responses name the addresses of brokers
  /// at this listener.
  public String listener() {
    return caller.listener();
  }
}
