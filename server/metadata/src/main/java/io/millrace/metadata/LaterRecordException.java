package io.millrace.metadata;

import io.millrace.metadata.record.MetadataRecord;

/// The metadata has a record of a kind that this version does not write, and cannot apply.
public final class LaterRecordException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  LaterRecordException(MetadataRecord record) {
    super(
        "the metadata has a %s, which a later version of Millrace has written. Start the later version (docs/deploy.md, 'Upgrades')"
            .formatted(record.getClass().getSimpleName()));
  }
}
