package io.millrace.tables.state;

import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;

/// Takes a table out of the catalog, and has its files deleted. It can be repeated.
///
/// @param topic must be that of the table, because ACLs were checked for it
public record DropTable(String topic, Uuid id) implements Command<Outcome> {
  @Override
  public Decision<Outcome> decide(Situation situation) {
    TableRecord table = situation.image().tables().byId().get(id);
    if (table == null || !table.topic().equals(topic)) {
      return Decision.unchanged(
          Outcome.failed(
              ErrorCode.RESOURCE_NOT_FOUND,
              "Topic '%s' has no table with id %s".formatted(topic, id)));
    }
    return new Decision<>(
        table.isDropped() ? List.of() : List.of(Tables.recordToDrop(table)), Outcome.DONE);
  }
}
