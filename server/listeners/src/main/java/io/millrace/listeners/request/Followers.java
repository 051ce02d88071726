package io.millrace.listeners.request;

import io.millrace.protocol.message.FetchRequest;

/// Distinguishes follower fetches from consumer fetches.
public final class Followers {
  private Followers() {}

  /// Returns the replica id of a fetch; negative for a consumer. The field that holds it depends on
  /// the version, and the other field is negative.
  public static int idOf(FetchRequest request) {
    return Math.max(request.replicaId(), request.replicaState().replicaId());
  }
}
