package io.millrace.metadata.controller.access;

import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveDelegationTokenRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Writes a change to a delegation token that a broker has decided on. Also removes some expired
/// tokens.
///
/// @param token for an existing token, only the id and the expiry time are used
public record WriteDelegationToken(DelegationTokenRecord token, Change change)
    implements Command<ErrorCode> {
  private static final int MAX_EXPIRED = 100;

  /// The change to the token.
  public enum Change {
    CREATE(0),
    RENEW(1),
    REMOVE(2);

    private final byte id;

    Change(int id) {
      this.id = (byte) id;
    }

    /// The code used in requests.
    public byte id() {
      return id;
    }

    public static Optional<Change> find(byte id) {
      return Arrays.stream(values()).filter(change -> change.id == id).findFirst();
    }
  }

  @Override
  public Decision<ErrorCode> decide(Situation situation) {
    List<MetadataRecord> records = new ArrayList<>();
    Optional<DelegationTokenRecord> known = situation.image().tokens().find(token.tokenId());
    if (change != Change.CREATE && known.isEmpty()) {
      return new Decision<>(records, ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
    }
    records.add(
        switch (change) {
          case CREATE -> token;
          case RENEW ->
              known.get().toBuilder().expirationTimestamp(token.expirationTimestamp()).build();
          case REMOVE -> remove(token.tokenId());
        });
    situation.image().tokens().byId().values().stream()
        .filter(other -> other.expirationTimestamp() < situation.nowMs())
        .filter(other -> !other.tokenId().equals(token.tokenId()))
        .limit(MAX_EXPIRED)
        .forEach(other -> records.add(remove(other.tokenId())));
    return new Decision<>(records, ErrorCode.NONE);
  }

  private static MetadataRecord remove(String id) {
    return RemoveDelegationTokenRecord.builder().tokenId(id).build();
  }
}
