package io.millrace.broker.request;

import java.util.function.Predicate;

/// The circumstances of a request.
///
/// @param version of the API, also for the response
/// @param clientId the name that the client gives itself; empty if it gives none
/// @param sees which topics the sender may know of, by their names; for handlers that choose topics
///   for it
/// @param usage what the request takes of the quotas of its client
public record RequestContext(
    short version, String clientId, Caller caller, Predicate<String> sees, Usage usage) {
  /// The circumstances of a request that no quota applies to.
  public RequestContext(short version, String clientId, Caller caller, Predicate<String> sees) {
    this(version, clientId, caller, sees, Usage.UNLIMITED);
  }

  /// The circumstances of a request whose sender may know of all topics.
  public RequestContext(short version, String clientId, Caller caller) {
    this(version, clientId, caller, _ -> true);
  }

  /// The same for a sender who may know of these topics.
  public RequestContext seeing(Predicate<String> topics) {
    return new RequestContext(version, clientId, caller, topics, usage);
  }

  /// The name of the listener that the request came in at. Responses name the addresses of brokers
  /// at this listener.
  public String listener() {
    return caller.listener();
  }
}
