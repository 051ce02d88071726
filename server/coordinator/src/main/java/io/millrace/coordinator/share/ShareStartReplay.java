package io.millrace.coordinator.share;

import io.millrace.coordinator.share.record.ShareSnapshotValue;
import io.millrace.coordinator.share.record.ShareUpdateValue;
import io.millrace.protocol.ApiMessage;

/// Finds the start offset of one share partition from its records, without a coordinator.

public final class ShareStartReplay {
  private final ShareStateMachine.Entry entry = new ShareStateMachine.Entry();

  /// Applies the next value. Returns the start offset; -1 if there is none yet.
  public long apply(ApiMessage value) {
    if (value instanceof ShareSnapshotValue snapshot) {
      ShareStateMachine.apply(entry, snapshot);
    } else if (value instanceof ShareUpdateValue update) {
      ShareStateMachine.apply(entry, update);
    }
    return entry.state.startOffset();
  }
}
