package io.millrace.client.work;

/// The position after a record, for manual commits. It stays valid after the handler has returned,
/// and any thread may use it.
public interface Checkpoint {
  /// Commits the record and all earlier ones of its partition, and waits for the coordinator's
  /// response. An older checkpoint never moves the committed offset back.
  ///
  /// @return false if the commit was not stored, for example because the partition moved to another
  ///   member. The records may then be handled again
  /// @throws io.millrace.client.error.ClientException if the cluster rejects the commit or does not
  ///   respond
  boolean commit();
}
