package io.millrace.client.internal.group;

import io.millrace.protocol.Uuid;

/// How far a partition is done.
///
/// @param topic the id of the topic that was read, since another one may have its name by now; zero
///   if it is not known
/// @param offset the next record to be read
/// @param leaderEpoch that of the record before it (KIP-320); -1 if it is not known
public record Done(Uuid topic, long offset, int leaderEpoch) {
  public Done(Uuid topic, long offset) {
    this(topic, offset, -1);
  }
}
