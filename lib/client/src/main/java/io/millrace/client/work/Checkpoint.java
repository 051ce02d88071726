package io.millrace.client.work;

/// The place after a record, for a program that commits by itself. It may be kept after the handler
/// has returned, and any thread may use it.
public interface Checkpoint {
  /// Commits the record and all earlier ones of its partition, and waits for the group's answer. An
  /// older checkpoint never moves the group back.
  ///
  /// @return false if the commit was not stored, as when the partition has gone to another member.
  ///   The records may be handled again then
  /// @throws io.millrace.client.error.ClientException if the cluster refuses, or does not answer
  boolean commit();
}
