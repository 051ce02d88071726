package io.millrace.metadata.controller.decision;

import io.millrace.metadata.record.MetadataRecord;
import java.util.List;

/// The controller's decision on a [Command]: the records to write atomically, and the result to
/// return once they are committed.
public record Decision<A>(List<MetadataRecord> records, A answer) {
  public Decision {
    records = List.copyOf(records);
  }

  /// A decision that changes nothing.
  public static <A> Decision<A> unchanged(A answer) {
    return new Decision<>(List.of(), answer);
  }
}
