package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.Uuid;
import io.millrace.scenarios.oracle.GroupAudit.Position;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Where the offset of a group may come from.
final class GroupAuditTest {
  private final SmallHistory history = new SmallHistory();
  private final GroupAudit groups = new GroupAudit(history.ledger);
  private final Position position = new Position("g", history.topic.id, 0);

  @BeforeEach
  void processThreeOfFiveRecords() {
    history.write("a", "b", "c");
    history.topic.entries.forEach(each -> groups.onProcessed("g", each.id));
    history.write("d", "e");
  }

  private void commit(Position target, long offset) {
    var _ = groups.onCommit(target, offset, Span.open(history.ledger.nanos(), 0));
  }

  private void check(long offset) {
    groups.check(Map.of(position, offset), Span.open(history.ledger.nanos(), 10));
  }

  private void assertInvented(long offset) {
    assertThatThrownBy(() -> check(offset)).hasMessageContaining("was never committed");
  }

  @Test
  void aGroupHasExactlyAnOffsetThatItHasSent() {
    history.topic.entries.forEach(each -> groups.onProcessed("g", each.id));
    history.topic.mayBeUndeleted = true;
    commit(position, 5);

    assertInvented(4);
    assertInvented(1_000_000);
    check(5);
  }

  @Test
  void aCommitCountsOnlyForItsGroupPartitionAndTopicName() {
    commit(new Position("other", history.topic.id, 0), 3);
    commit(new Position("g", history.topic.id, 1), 3);
    commit(new Position("g", history.ledger.open(new Uuid(3, 3), "keyed1").id, 0), 3);
    assertInvented(3);

    commit(new Position("g", history.writeNamesake(3).id, 0), 3);
    check(3);
  }

  @Test
  void aRestoreMovesAGroupBackToTheEndOfItsLog() {
    commit(position, 3);
    groups.onRewind(history.restoreBefore(4, 2));

    assertInvented(0);
    assertInvented(1);
    check(2);
    // The offset outlasts the first audit.
    check(2);
  }

  @Test
  void aRestoreMovesNoGroupForward() {
    commit(position, 1);
    groups.onRewind(history.restoreBefore(4, 2));

    assertInvented(2);
  }

  @Test
  void aRestoreResetsAGroupOnlyToTheStart() {
    groups.onRewind(history.restoreBefore(4, 4, "Group 'g' reads topic 'keyed0' from its start"));

    assertInvented(1);
    check(0);
  }
}
