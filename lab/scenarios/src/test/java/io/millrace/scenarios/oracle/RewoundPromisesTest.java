package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.Uuid;
import io.millrace.scenarios.oracle.GroupAudit.Position;
import io.millrace.storage.file.OffsetRange;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// What groups, queues and tables had before the time of a rewind has to be there after it.
@ParameterizedClass(name = "restore {0}")
@ValueSource(booleans = {false, true})
final class RewoundPromisesTest {
  @Parameter boolean isRestore;

  private final SmallHistory history = new SmallHistory();

  @BeforeEach
  void write() {
    history.pass(1_000);
    history.write("a", "b", "c", "d");
  }

  private Rewind rewindToNow() {
    history.pass(1_000);
    long nanos = history.ledger.nanos();
    history.pass(1_000);
    return new Rewind(nanos, nanos, isRestore, RestoreNotes.NONE);
  }

  private Span next() {
    return Span.open(history.ledger.nanos(), 0);
  }

  @Test
  void aCommitThatNoAuditHasSeen() {
    Position position = new Position("g", history.topic.id, 0);
    GroupAudit groups = new GroupAudit(history.ledger);
    history.topic.entries.forEach(each -> groups.onProcessed("g", each.id));
    groups.onAcknowledged(groups.onCommit(position, 4, next()), 1);
    groups.onRewind(rewindToNow());

    assertThatThrownBy(() -> groups.check(Map.of(), next()))
        .hasMessageContaining("has gone back from offset 4");
  }

  private QueueAudit acceptAll() {
    QueueAudit queue = new QueueAudit(history.ledger);
    queue.onStarted(history.topic.id);
    history.topic.entries.forEach(queue::onFinishing);
    queue.onStartOffsets(history.topic.id, Map.of(0, 4L));
    return queue;
  }

  @Test
  void theStartOffsetOfAQueue() {
    QueueAudit queue = acceptAll();
    queue.onRewind(rewindToNow(), true);
    history.recordsWithout().forEach(queue::onDelivered);

    assertThatThrownBy(queue::checkDeliveries).hasMessageContaining("was delivered again");
  }

  @Test
  void theDutyOfAQueueToNameWhatItSkips() {
    QueueAudit queue = acceptAll();
    history.write("e");
    queue.onRewind(rewindToNow(), true);
    history.topic.partition(0).trimmedTo = 5;

    assertThat(queue.settleJobs(history.without(0, 1, 2, 3, 4), Map.of()))
        .containsExactly(history.at(4));
  }

  @Test
  void aJobThatIsStillThereAlthoughNoAuditHasSeenTheQueue() {
    QueueAudit queue = new QueueAudit(history.ledger);
    history.topic.entries.forEach(queue::onFinishing);
    queue.onStarted(history.topic.id);
    history.write("e");
    queue.onRewind(rewindToNow(), true);
    history.topic.partition(0).trimmedTo = 5;

    assertThat(queue.settleJobs(history.without(), Map.of())).containsExactly(history.at(4));
  }

  @Test
  void aDeadLetter() {
    QueueAudit queue = new QueueAudit(history.ledger);
    queue.onRejected(history.at(0), next(), next());
    List<QueueAudit.Letter> letters = List.of(new QueueAudit.Letter(0, 0, 0, true));
    assertThat(queue.settleLetters(history.without(), letters, Map.of())).isEmpty();
    queue.onRewind(rewindToNow(), true);

    assertThat(queue.settleLetters(history.without(), List.of(), Map.of()))
        .containsExactly(history.at(0));
  }

  @Test
  void theRowsOfATableBesideThoseThatARestoreHasNamed() {
    history.transact(4, false);
    history.write("e");

    assertThatCode(() -> checkAfterNote("4 to 6", 8, 3, 7)).doesNotThrowAnyException();
    assertThatThrownBy(() -> checkAfterNote("4 to 6", 8, 3)).hasMessageContaining("lost the row");
    assertThatThrownBy(() -> checkAfterNote("4 to 6", 8, 7)).hasMessageContaining("lost the row");
    assertThatThrownBy(() -> checkAfterNote("3 to 6", 8, 7))
        .as("no transaction begins there")
        .hasMessageContaining("lost the row");
    assertThatThrownBy(() -> checkAfterNote("4 to 6", 0, 3, 7))
        .as("the restored topic is a namesake")
        .hasMessageContaining("lost the row");
  }

  /// The table had the rows 3, 4, 6 and 7.
  private void checkAfterNote(String offsets, long restoredEnd, long... rowsLeft) {
    TableHistory tables = new TableHistory(history.ledger);
    tables.check(rows(3, 4, 6, 7));
    String note = "Topic 'keyed0' has a table that lacks the rows of partition 0, offsets ";
    var notes =
        new RestoreNotes(List.of(note + offsets), (_, _) -> new OffsetRange(0, restoredEnd));
    long now = rewindToNow().nanos();
    tables.onRewind(new Rewind(now, now, true, notes));
    tables.check(rows(rowsLeft));
  }

  private Map<Uuid, List<TableAudit.Row>> rows(long... offsets) {
    return Map.of(
        history.topic.id,
        LongStream.of(offsets).mapToObj(each -> history.row(each, each)).toList());
  }

  @Test
  void theTableOfATopicThatHasLeftTheTrashUntilItIsDropped() {
    TableHistory tables = new TableHistory(history.ledger);
    tables.check(Map.of(history.topic.id, List.of(history.row(0, 0))));
    history.topic.deletedNanos = history.ledger.nanos();
    history.topic.mayBePurged = true;
    tables.onRewind(rewindToNow());
    assertThatThrownBy(() -> tables.check(Map.of())).hasMessageContaining("has lost the row");

    tables.onDrop(history.topic.id);
    assertThatCode(() -> tables.check(Map.of())).doesNotThrowAnyException();
  }
}
