package io.millrace.storage.producer;

/// Proof that the transaction coordinator has verified a transaction since the guard was created
/// (KIP-890). It lets one batch open the transaction in the log. A marker or a newer epoch that is
/// written meanwhile invalidates the guard. So a batch that comes after the end of its transaction
/// cannot open it again.
///
/// Compared by identity.
public final class VerificationGuard {
  /// No proof, for batches outside of transactions, or in one that is already open in the log.
  public static final VerificationGuard NONE = new VerificationGuard();

  VerificationGuard() {}
}
