package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.storage.file.OffsetRange;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each [Excuse] has histories in which it covers one record. A bug is planted right beside that
/// record, at the next offset, key or group, and the audit must find it.
final class ExcusesTest {
  private static final String LOST = "is lost, and nothing has reported that";
  private static final String BACK = "has gone back";
  private static final String WAITS = "the queue owes";
  private static final Span STATE_RECORD = new Span(0, 10, 11);

  /// @param audit the audit that counts the excuse
  /// @param anomaly what that audit says of the bug
  private record Case(String audit, String anomaly, Script script) {}

  private interface Script {
    void run(SmallHistory history, boolean hasBug);
  }

  @ParameterizedTest
  @EnumSource
  void coversItsRecordButNotTheBugBesideIt(Excuse excuse) {
    for (Case each : casesOf(excuse)) {
      SmallHistory right = newHistory();
      each.script.run(right, false);
      assertThat(right.ledger.excuses().toString())
          .containsPattern(each.audit + "." + excuse + "=1[,}]");
      assertThatThrownBy(() -> each.script.run(newHistory(), true))
          .isInstanceOf(AssertionError.class)
          .hasMessageContaining(each.anomaly);
    }
  }

  @Test
  void aFollowerMayLackNoMoreThanTheLeaderMay() {
    SmallHistory history = newHistory();
    history.topic.partition(0).trimmedTo = 1;
    TopicAudit leader = history.without();
    leader.settle();

    leader.checkReplica(new ReplicaStart("node2", history.topic.id, 0, 1));
    assertThatThrownBy(() -> leader.checkReplica(new ReplicaStart("node2", history.topic.id, 0, 2)))
        .hasMessageContaining("is lost on node2");
  }

  private static SmallHistory newHistory() {
    SmallHistory history = new SmallHistory();
    history.write("a", "b", "c");
    return history;
  }

  private static List<Case> casesOf(Excuse excuse) {
    return switch (excuse) {
      case TRIM -> firstIsRemoved(history -> history.topic.partition(0).trimmedTo = 1);
      case END_OF_TIERING ->
          firstIsRemoved(
              history -> {
                history.topic.applyTiering(0, true, true, 3);
                history.topic.partition(0).noteLocalStart(1);
                history.topic.applyTiering(0, false, true, 3);
                // What leaves the disks after tiering is on again has to be in the store.
                history.topic.applyTiering(0, true, true, 3);
                history.topic.partition(0).noteLocalStart(3);
              });
      case RETENTION_TIME -> firstIsRemoved(history -> history.set("retention.ms", "2000"));
      case RETENTION_SIZE -> firstIsRemoved(history -> history.set("retention.bytes", "600"));
      case COMPACTION ->
          firstIsRemoved(
              history -> {
                history.set("cleanup.policy", "compact");
                history.write("a");
              });
      case REMOVED_SUCCESSOR ->
          List.of(
              new Case(
                  "topic",
                  LOST,
                  (history, hasBug) -> {
                    loseTombstone(history);
                    history.without(hasBug ? 1 : 0, 3).settle();
                  }),
              new Case(
                  "mirror",
                  "the mirror lacks",
                  (history, hasBug) -> {
                    loseTombstone(history);
                    new MirrorAudit()
                        .check(history.without(3), history.recordsWithout(hasBug ? 1 : 0));
                  }));
      case MISSED_TOMBSTONE ->
          List.of(
              new Case(
                  "mirror",
                  "the mirror has kept it",
                  (history, hasBug) -> {
                    MirrorAudit audit = afterFetchingATombstone(history);
                    audit.noteAsked(history.topic.id, 0, hasBug ? 4 : 3);
                    audit.check(history.without(0, 3), history.recordsWithout(3));
                  }),
              new Case(
                  "mirror",
                  "the mirror has kept it",
                  (history, hasBug) -> {
                    history.set("cleanup.policy", "compact");
                    history.set("delete.retention.ms", hasBug ? "86400000" : "500");
                    history.write("-a", "d");
                    new MirrorAudit().check(history.without(0, 3), history.recordsWithout(3));
                  }));
      case EXPIRED_TOMBSTONE ->
          List.of(
              new Case(
                  "mirror",
                  "the mirror has kept it",
                  (history, hasBug) -> {
                    MirrorAudit audit = afterFetchingATombstone(history);
                    audit.check(history.without(0), history.recordsWithout(hasBug ? 3 : 0, 3));
                  }),
              new Case(
                  "topic",
                  LOST,
                  (history, hasBug) -> {
                    history.set("cleanup.policy", "compact");
                    history.set("delete.retention.ms", "2000");
                    history.write("-d", "-e");
                    history.without(hasBug ? 4 : 3).settle();
                  }));
      case REPORTED_LOSS ->
          Stream.concat(
                  firstIsMissed(history -> history.reportLost("keyed0", 0)),
                  Stream.of(
                      new Case(
                          "queue",
                          WAITS,
                          (history, hasBug) -> {
                            history.reportLost("keyed0", 0);
                            QueueAudit queue = new QueueAudit(history.ledger);
                            queue.onFinishing(history.at(2));
                            queue.onFinishing(history.at(hasBug ? 0 : 1));
                            requireNone(queue.settleJobs(history.without(0), Map.of()));
                          }),
                      new Case(
                          "durability",
                          LOST,
                          (history, hasBug) -> {
                            DurabilityAudit audit = new DurabilityAudit(history.ledger);
                            IntStream.range(0, 3).forEach(each -> audit.onAcknowledged(each, each));
                            history.reportLost(DurabilityAudit.TOPIC, 0);
                            audit.check(hasBug ? List.of(2) : List.of(1, 2));
                          })))
              .toList();
      case LOST_MARKER ->
          List.of(
              lostMarker("topic", LOST, false, history -> history.without(500).settle()),
              lostMarker("topic", "was aborted", true, history -> history.without().settle()),
              lostMarker(
                  "group",
                  "was aborted",
                  true,
                  history -> {
                    GroupAudit groups = new GroupAudit(history.ledger);
                    groups.onProcessed("g", history.at(500).id);
                    groups.check(Map.of(), Span.open(0, 0));
                  }),
              lostMarker(
                  "mirror",
                  "was aborted",
                  true,
                  history ->
                      new MirrorAudit().check(history.without(500), history.recordsWithout())),
              lostMarker(
                  "table",
                  "was aborted",
                  true,
                  history -> table(history).checkRows(List.of(history.row(500, 500)))));
      case AFTER_REWIND ->
          List.of(
              new Case(
                  "topic",
                  LOST,
                  (history, hasBug) -> {
                    history.ledger.release(history.restoreBefore(2, 2));
                    history.without(hasBug ? 1 : 2, 2).settle();
                  }));
      case NOT_UPLOADED ->
          List.of(
              new Case(
                  "topic", LOST, (history, hasBug) -> restorePartly(history, hasBug ? 0 : 1, true)),
              new Case("topic", LOST, (history, hasBug) -> restorePartly(history, 1, !hasBug)),
              new Case(
                  "topic",
                  LOST,
                  (history, hasBug) -> {
                    history.topic.partition(0).uploads.note(-1, new OffsetRange(0, hasBug ? 2 : 1));
                    restorePartly(history, 1, true);
                  }));
      case COMPACTED_BEFORE_RESTORE ->
          List.of(
              new Case(
                  "topic",
                  LOST,
                  (history, hasBug) -> restoreCompacted(history, "keyed0", hasBug ? 1 : 0)),
              new Case(
                  "topic",
                  LOST,
                  (history, hasBug) -> restoreCompacted(history, hasBug ? "keyed1" : "keyed0", 0)));
      case RETRY_AFTER_LOSS ->
          List.of(
              new Case(
                  "topic",
                  "has overtaken",
                  (history, hasBug) -> {
                    history.writeAt(23, 21);
                    history.reportLost("keyed0", hasBug ? 22 : 20);
                    history.without().settle();
                  }),
              new Case(
                  "table",
                  "twice",
                  (history, hasBug) -> {
                    history.reportLost("keyed0", 0);
                    table(history)
                        .checkRows(List.of(history.row(2, hasBug ? 1 : 0), history.row(2, 2)));
                  }));
      case GIVEN_UP ->
          List.of(
              new Case(
                  "table",
                  "but its table has null",
                  (history, hasBug) -> {
                    Loss.inStore("keyed0-0, offsets 0 to 0: damaged", history.ledger.nanos())
                        .forEach(history.ledger::report);
                    history.reportLost("keyed0", 1);
                    checkTableWithout(history, hasBug ? 1 : 0);
                  }));
      case COUNTED_BY_TABLE ->
          List.of(
              new Case(
                  "table",
                  "has skipped",
                  (history, hasBug) -> skipRows(history, 3, hasBug ? 2 : 1, 1)),
              new Case(
                  "table",
                  "was in its topic",
                  (history, hasBug) -> skipRows(history, 2, hasBug ? 2 : 1, hasBug ? 2 : 1)),
              new Case(
                  "table",
                  "have no row",
                  (history, hasBug) -> skipRows(history, 3, 1, hasBug ? 2 : 1)));
      case LOST_COMMIT ->
          List.of(
              new Case(
                  "group",
                  BACK,
                  (history, hasBug) -> {
                    GroupAudit groups = groupAtOffset2(history);
                    history.reportLost(GroupAudit.TOPIC, hasBug ? 10 : 11);
                    check(groups, history, 1);
                  }));
      case RESET_BY_RESTORE ->
          List.of(
              new Case(
                  "group",
                  BACK,
                  (history, hasBug) -> resetByRestore(history, hasBug ? "other" : "g", true)),
              new Case("group", BACK, (history, hasBug) -> resetByRestore(history, "g", !hasBug)));
      case LOST_SCHEMA ->
          List.of(
              new Case(
                  "schema",
                  "now gives 404",
                  (history, hasBug) -> firstSchemaIsLost(history).check(hasBug ? 1 : 0, "404")),
              new Case(
                  "schema",
                  "now gives 200",
                  (history, hasBug) ->
                      firstSchemaIsLost(history).checkCopied(0, hasBug ? "200 s1" : "404")),
              new Case(
                  "schema",
                  "now gives 200",
                  (history, hasBug) ->
                      firstSchemaIsLost(history).check(0, hasBug ? "200 s1" : "404")),
              new Case(
                  "schema",
                  "a restart has removed",
                  (history, hasBug) ->
                      firstSchemaIsLost(history)
                          .checkRestart(List.of("s0", "s1"), hasBug ? List.of() : List.of("s1"))));
      case BEFORE_QUEUE_START ->
          List.of(
              new Case(
                  "queue", WAITS, (history, hasBug) -> skipJobs(history, hasBug ? 3 : 2, -1, 0)));
      case NAMED_BY_QUEUE ->
          List.of(
              new Case(
                  "queue", WAITS, (history, hasBug) -> skipJobs(history, hasBug ? 4 : 3, 3, 0)));
      case COUNTED_BY_QUEUE ->
          List.of(
              new Case(
                  "queue", WAITS, (history, hasBug) -> skipJobs(history, 4, 3, hasBug ? 1 : 2)));
      case LOST_ACCEPTANCE ->
          lostState(
              "was delivered again",
              (history, queue) -> {
                var job = history.recordsWithout().getFirst();
                history.topic.bornNanos = 0;
                queue.onAccepted(job, STATE_RECORD);
                queue.onDelivered(job);
                var _ = queue.settleJobs(history.without(), Map.of());
              });
      case LOST_REJECTION ->
          lostState(
              WAITS,
              (history, queue) -> {
                queue.onRejected(history.at(0), STATE_RECORD, Span.open(0, 0));
                queue.onFinishing(history.at(0));
                requireNone(queue.settleLetters(history.without(), List.of(), Map.of()));
              });
      case LOST_DEAD_LETTER ->
          List.of(
              new Case(
                  "queue",
                  WAITS,
                  (history, hasBug) -> {
                    QueueAudit queue = queueThatRejects(history, hasBug ? 2 : 1);
                    history.reportLost(QueueAudit.LETTERS, 0);
                    requireNone(queue.settleLetters(history.without(), List.of(), Map.of()));
                  }));
    };
  }

  /// The readers of a topic may miss its first record after `cause`. With the bug they miss the
  /// second.
  private static Stream<Case> firstIsMissed(Consumer<SmallHistory> cause) {
    return Stream.of(
        new Case(
            "topic",
            LOST,
            (history, hasBug) -> {
              cause.accept(history);
              history.without(0, hasBug ? 1 : 0).settle();
            }),
        new Case(
            "mirror",
            "the mirror lacks",
            (history, hasBug) -> {
              cause.accept(history);
              new MirrorAudit().check(history.without(), history.recordsWithout(0, hasBug ? 1 : 0));
            }),
        new Case(
            "group",
            "has not processed",
            (history, hasBug) -> {
              cause.accept(history);
              history.without().settle();
              commitAndCheck(groupThatSkips(history, hasBug ? 1 : 0), history, 3);
            }));
  }

  /// The same for a rule of the topic, which excuses a table too.
  private static List<Case> firstIsRemoved(Consumer<SmallHistory> rule) {
    Case ofTable =
        new Case(
            "table",
            "but its table has null",
            (history, hasBug) -> {
              rule.accept(history);
              checkTableWithout(history, 0, hasBug ? 1 : 0);
            });
    return Stream.concat(firstIsMissed(rule), Stream.of(ofTable)).toList();
  }

  /// The transaction at offset 500 has the wrong outcome. With the bug, only the offsets 0, 499 and
  /// 503 are lost.
  private static Case lostMarker(
      String audit, String anomaly, boolean isAborted, Consumer<SmallHistory> check) {
    return new Case(
        audit,
        anomaly,
        (history, hasBug) -> {
          history.transact(500, isAborted);
          LongStream.of(0, 499, hasBug ? 503 : 501)
              .forEach(each -> history.reportLost("keyed0", each));
          check.accept(history);
        });
  }

  private static void loseTombstone(SmallHistory history) {
    history.set("cleanup.policy", "compact");
    history.write("-a");
    history.reportLost("keyed0", 3);
  }

  private static void restoreCompacted(SmallHistory history, String named, long missing) {
    history.set("cleanup.policy", "compact");
    history.write("a");
    history.ledger.release(
        history.restoreBefore(3, 3, "Topic '%s' may lack records".formatted(named)));
    history.without(missing, 3).settle();
  }

  /// A table lacks the rows from offset 1 to `last`, and its topic the first three records.
  private static void skipRows(SmallHistory history, long trimmedTo, long last, long counted) {
    history.write("d");
    history.topic.partition(0).trimmedTo = trimmedTo;
    tableWithout(history, 1, last).checkComplete(history.without(0, 1, 2), counted);
  }

  private static void checkTableWithout(SmallHistory history, long... offsets) {
    tableWithout(history, offsets).checkComplete(history.without(), 0);
  }

  private static TableAudit tableWithout(SmallHistory history, long... offsets) {
    TableAudit table = table(history);
    table.checkRows(
        history.recordsWithout(offsets).stream()
            .map(each -> history.row(each.offset(), each.offset()))
            .toList());
    return table;
  }

  private static TableAudit table(SmallHistory history) {
    return new TableAudit(history.ledger, history.topic.id);
  }

  private static GroupAudit groupThatSkips(SmallHistory history, long offset) {
    GroupAudit groups = new GroupAudit(history.ledger);
    history.recordsWithout(offset).forEach(each -> groups.onProcessed("g", Entry.idOf(each)));
    return groups;
  }

  /// Members commit with topic ids, so nothing carries an offset to another topic of that name.
  @Test
  void aDeletedTopicOfTheSameNameExcusesNoSkippedRecord() {
    SmallHistory history = newHistory();
    GroupAudit groups = groupThatSkips(history, 0);
    groups.onProcessed("g", history.writeNamesake(3).entries.getFirst().id);

    assertThatThrownBy(() -> commitAndCheck(groups, history, 3))
        .hasMessageContaining("has not processed");
  }

  private static void commitAndCheck(GroupAudit groups, SmallHistory history, long offset) {
    var _ = groups.onCommit(position(history), offset, Span.open(history.ledger.nanos(), 11));
    check(groups, history, offset);
  }

  /// Its two commits are at the offsets 10 and 11 of the coordinator's log.
  private static GroupAudit groupAtOffset2(SmallHistory history) {
    GroupAudit groups = groupThatSkips(history, -1);
    for (long offset : List.of(10L, 11L)) {
      groups.onAcknowledged(
          groups.onCommit(position(history), offset - 9, Span.open(history.ledger.nanos(), offset)),
          offset + 1);
      history.pass(1);
    }
    check(groups, history, 2);
    return groups;
  }

  private static void resetByRestore(SmallHistory history, String named, boolean commitsLater) {
    GroupAudit groups = groupAtOffset2(history);
    history.write("d", "e");
    if (commitsLater) {
      var _ = groups.onCommit(position(history), 3, Span.open(history.ledger.nanos(), 12));
    }
    groups.onRewind(
        history.restoreBefore(
            4, 4, "Group '%s' reads topic 'keyed0' from its start".formatted(named)));
    check(groups, history, 1);
  }

  private static void restorePartly(SmallHistory history, long missing, boolean wasPaused) {
    history.topic.mayHavePausedUploads = wasPaused;
    history.ledger.release(
        history.restoreBefore(2, 1, "Topic 'keyed0' has only the records that were uploaded"));
    history.without(missing, 1, 2).settle();
  }

  private static GroupAudit.Position position(SmallHistory history) {
    return new GroupAudit.Position("g", history.topic.id, 0);
  }

  private static void check(GroupAudit groups, SmallHistory history, long offset) {
    groups.check(Map.of(position(history), offset), Span.open(history.ledger.nanos(), 12));
  }

  private static SchemaAudit firstSchemaIsLost(SmallHistory history) {
    SchemaAudit schemas = new SchemaAudit(history.ledger);
    for (int id = 0; id < 2; id++) {
      schemas.onRequest("s" + id, Span.open(0, id));
      schemas.onRegistered("s" + id, id, id + 1);
    }
    history.reportLost(SchemaAudit.TOPIC, 0);
    return schemas;
  }

  /// A group begins before offset 3 is sent, and a trim makes it skip the jobs from 2 to `last`.
  private static void skipJobs(SmallHistory history, long last, long named, long counted) {
    QueueAudit queue = new QueueAudit(history.ledger);
    queue.onStarted(history.topic.id);
    history.write("d", "e");
    history.topic.partition(0).trimmedTo = 5;
    LongStream.range(0, 5)
        .filter(each -> each < 2 || each > last)
        .forEach(each -> queue.onFinishing(history.at(each)));
    queue.onWarning(
        "1 offsets of keyed0-0 from %d to %d were deleted before share group g had them"
            .formatted(named, named));
    requireNone(queue.settleJobs(history.without(0, 1, 2, 3, 4), Map.of(0, counted)));
  }

  /// The state topic is pruned at the offsets 5 and 20, before and after [#STATE_RECORD]. The lost
  /// offset is that record or its copy. With the bug it is a neighbour, or the earlier copy.
  private static List<Case> lostState(String anomaly, BiConsumer<SmallHistory, QueueAudit> check) {
    record Lost(long right, long withBug) {}
    return Stream.of(
            new Lost(10, 9), new Lost(10, 11), new Lost(20, 19), new Lost(21, 22), new Lost(20, 5))
        .map(
            lost ->
                new Case(
                    "queue",
                    anomaly,
                    (history, hasBug) -> {
                      QueueAudit queue = new QueueAudit(history.ledger);
                      queue.onPruned(new Span(0, 5, 7));
                      queue.onPruned(new Span(0, 20, 22));
                      history.reportLost(QueueAudit.STATE, hasBug ? lost.withBug : lost.right);
                      check.accept(history, queue);
                    }))
        .toList();
  }

  private static QueueAudit queueThatRejects(SmallHistory history, int jobs) {
    QueueAudit queue = new QueueAudit(history.ledger);
    LongStream.range(0, jobs)
        .forEach(each -> queue.onRejected(history.at(each), STATE_RECORD, Span.open(0, 0)));
    return queue;
  }

  private static void requireNone(List<Entry> waiting) {
    assertThat(waiting).as(WAITS).isEmpty();
  }

  @Test
  void aReportDoesNotExcuseALaterRecordAtThatOffset() {
    SmallHistory history = newHistory();
    history.reportLost("keyed0", 3);
    history.pass(1);
    history.write("d", "e");
    assertThatThrownBy(history.without(3)::settle).hasMessageContaining(LOST);
  }

  @Test
  void aTrimDoesNotRemoveASuccessorWhoseOffsetIsUnknown() {
    SmallHistory history = newHistory();
    history.set("cleanup.policy", "compact");
    history.sendWithoutResponse("b");
    history.topic.partition(0).trimmedTo = 1;

    assertThatThrownBy(history.without(0, 1)::settle).hasMessageContaining(LOST);
  }

  @Test
  void aTombstoneWithoutAResponseReplacesNoRecordAfterTheNextAudit() {
    SmallHistory history = newHistory();
    history.set("cleanup.policy", "compact");
    history.set("delete.retention.ms", "500");
    history.sendWithoutResponse("-d");
    history.without().takePromises();
    history.write("d", "e");

    assertThatThrownBy(history.without(3)::settle).hasMessageContaining(LOST);
  }

  @Test
  void aSuccessorIsNotLostAtALowerOffset() {
    SmallHistory history = newHistory();
    history.set("cleanup.policy", "compact");
    history.sendWithoutResponse("d");
    history.transact(500, false);
    history.reportLost("keyed0", 3);
    history.write("d", "e");

    assertThatThrownBy(history.without(503)::settle).hasMessageContaining(LOST);
  }

  @Test
  void aRowKeepsItsOffsetAfterItsRecordIsRemoved() {
    SmallHistory history = newHistory();
    history.topic.partition(0).trimmedTo = 2;
    TableAudit table = table(history);
    table.checkRows(List.of(history.row(1, 0), history.row(2, 2)));

    assertThatThrownBy(() -> table.checkComplete(history.without(0, 1), 0))
        .hasMessageContaining("another offset");
  }

  @Test
  void aRestoredTableCountsOnlyOffsetsThatItsTopicHasHad() {
    SmallHistory history = newHistory();
    restorePartly(history, 1, true);
    TableAudit table = tableWithout(history, 1, 2);
    table.checkComplete(history.without(1, 2), 1);
    assertThatThrownBy(() -> table.checkComplete(history.without(1, 2), 3))
        .hasMessageContaining("have no row");
  }

  @Test
  void whatHadLeftTheDisksBeforeARewindMayBeBackOnThem() {
    SmallHistory history = newHistory();
    history.write("d");
    history.topic.applyTiering(0, true, true, 3);
    history.topic.partition(0).noteLocalStart(1);
    history.ledger.release(history.restoreBefore(3, 3));
    history.topic.applyTiering(0, false, true, 3);

    assertThatThrownBy(history.without(0, 3)::settle).hasMessageContaining(LOST);
  }

  @Test
  void retentionExcusesNoHole() {
    SmallHistory history = newHistory();
    history.set("retention.ms", "500");

    history.without(0, 1).settle();
    assertThatThrownBy(history.without(1)::settle).hasMessageContaining("behind records");
  }

  @Test
  void aReplicaThatWasBehindMayCopyOnlyTheGapThatCompactionHasLeft() {
    SmallHistory history = expiredBefore2("compact,delete");
    history.without(1).settle();
    history.write("d");
    assertThatThrownBy(history.without(1, 2)::settle).hasMessageContaining("behind records");

    assertThatThrownBy(expiredBefore2("delete").without(1)::settle)
        .hasMessageContaining("behind records");
  }

  private static SmallHistory expiredBefore2(String policy) {
    SmallHistory history = newHistory();
    history.set("cleanup.policy", policy);
    history.set("retention.ms", "500");
    history.without(0, 1).settle();
    return history;
  }

  @Test
  void retentionExcusesNoBackdatedRecordBehindAYoungOne() {
    SmallHistory history = newHistory();
    history.set("retention.ms", "2500");
    history.writeBackdated("d");
    history.without().settle();

    assertThatThrownBy(() -> new MirrorAudit().check(history.without(), history.recordsWithout(3)))
        .hasMessageContaining("the mirror lacks");
    assertThatThrownBy(() -> checkTableWithout(history, 3)).hasMessageContaining("has null");
    assertThatThrownBy(() -> check(groupThatSkips(history, 3), history, 4))
        .hasMessageContaining("has not processed");
  }

  @Test
  void theAgeOfRecordsExcusesNoLostCommit() {
    SmallHistory history = newHistory();
    history.set("retention.ms", "500");
    history.without().settle();
    GroupAudit groups = groupAtOffset2(history);

    assertThatThrownBy(() -> check(groups, history, 1)).hasMessageContaining(BACK);
  }

  @Test
  void aCopyHasNoRecordThatItsTopicHasNotCommitted() {
    SmallHistory history = newHistory();
    history.transact(3, true);
    history.at(3).isAborted = false; // Its producer was killed before it heard of that.
    TopicAudit source = history.without(3);
    TableAudit table = table(history);
    table.checkRows(List.of(history.row(3, 3)));

    assertThatThrownBy(() -> table.checkCommitted(source)).hasMessageContaining("not committed");
    assertThatThrownBy(() -> new MirrorAudit().check(source, history.recordsWithout()))
        .hasMessageContaining("not committed");
  }

  @Test
  void aCopyShowsWhereARecordWithoutAResponseIs() {
    SmallHistory history = newHistory();
    history.transact(500, true);
    var copy = history.recordsWithout();
    TopicAudit source = history.without(500);
    history.at(500).offset = -1;
    history.reportLost("keyed0", 3);
    history.topic.partition(0).trimmedTo = 4;

    assertThatThrownBy(() -> new MirrorAudit().check(source, copy))
        .hasMessageContaining("was aborted");
    history.at(500).isAborted = false;
    assertThatThrownBy(() -> new MirrorAudit().check(source, copy))
        .hasMessageContaining("not committed");
  }

  @Test
  void aTrimDoesNotExcuseTheRecordsAfterARewind() {
    SmallHistory history = newHistory();
    history.topic.partition(0).trimmedTo = 400;
    history.ledger.release(history.restoreBefore(2, 2));
    history.pass(1);
    history.write("d");

    history.without(0, 1, 2).settle();
    assertThatThrownBy(history.without(0, 1, 2, 3)::settle).hasMessageContaining(LOST);
  }

  @Test
  void aLossInASecondClusterExcusesNothingInTheFirst() {
    SmallHistory history = newHistory();
    List<Loss> losses = Loss.inStore("keyed0-0, offsets 0 to 0: damaged", history.ledger.nanos());

    history.without(0).checkRestored(Entry.NEVER, RestoreNotes.NONE, losses);
    assertThatThrownBy(history.without(0)::settle).hasMessageContaining(LOST);
  }

  @Test
  void aLostCommitDoesNotExcuseTheLossOfALaterOne() {
    SmallHistory history = newHistory();
    GroupAudit groups = groupThatSkips(history, -1);
    for (long offset : List.of(10L, 11L)) {
      groups.onAcknowledged(
          groups.onCommit(position(history), 2, Span.open(history.ledger.nanos(), offset)),
          offset + 1);
      history.pass(1);
    }
    history.reportLost(GroupAudit.TOPIC, 10);

    assertThatThrownBy(() -> check(groups, history, 1)).hasMessageContaining(BACK);
  }

  @Test
  void aLaterLossDoesNotExcuseASchemaWithoutAResponse() {
    SmallHistory history = newHistory();
    SchemaAudit schemas = new SchemaAudit(history.ledger);
    schemas.onRequest("s0", Span.open(0, 0));
    schemas.onIdle(1);
    history.reportLost(SchemaAudit.TOPIC, 1);

    assertThatThrownBy(() -> schemas.checkRestart(List.of("s0"), List.of()))
        .hasMessageContaining("a restart has removed");
  }

  @Test
  void aQueueCountsNoMoreOffsetsThanCanBeGone() {
    TopicAudit jobs = newHistory().without(0);
    QueueAudit.checkCount(jobs, 0, 1);

    assertThatThrownBy(() -> QueueAudit.checkCount(jobs, 0, 2))
        .hasMessageContaining("only 1 can be gone");
  }

  @Test
  void aJobThatWasAcceptedAfterTheTimeOfARestoreComesAgain() {
    SmallHistory history = newHistory();
    QueueAudit queue = new QueueAudit(history.ledger);
    LongStream.range(0, 3).forEach(each -> queue.onFinishing(history.at(each)));
    queue.onRewind(history.restoreBefore(2, 2), true);

    assertThat(queue.settleJobs(history.without(), Map.of())).hasSize(3);
  }

  @Test
  void earlierRecordsWithoutAResponseDoNotFillTheRetention() {
    SmallHistory history = new SmallHistory();
    LongStream.range(0, 40).forEach(each -> history.sendWithoutResponse("u" + each));
    history.write("a");
    history.ledger.settle(List.of(history.without()));
    history.write("b", "c");
    history.set("retention.bytes", "10000");

    assertThatThrownBy(() -> history.ledger.settle(List.of(history.without(0, 1, 2))))
        .isInstanceOf(AssertionError.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTransactionKeepsItsExcuseUntilItTurnsOutCommitted(boolean hasExpired) {
    SmallHistory history = new SmallHistory();
    history.transact(0, false);
    history.at(0).dueNanos = Entry.NEVER;
    history.set("retention.ms", hasExpired ? "500" : "5000");
    history.pass(1_000);
    history.ledger.settle(List.of(history.without(0)));
    history.topic.forgetSettings();
    history.at(0).dueNanos = history.ledger.nanos();

    Throwable failure = catchThrowable(() -> history.ledger.settle(List.of(history.without(0))));

    assertThat(failure == null).as("%s", failure).isEqualTo(hasExpired);
  }

  @Test
  void aMirrorHasNoRecordTwice() {
    SmallHistory history = newHistory();
    var copy = Stream.concat(history.recordsWithout().stream(), history.recordsWithout(0).stream());

    assertThatThrownBy(() -> new MirrorAudit().check(history.without(), copy.toList()))
        .hasMessageContaining("twice");
  }

  @Test
  void aLostCommitSetsAGroupBackOnlyToTheOneBefore() {
    SmallHistory history = newHistory();
    GroupAudit groups = groupThatSkips(history, -1);
    for (long offset = 1; offset <= 3; offset++) {
      Span span = Span.open(history.ledger.nanos(), 8 + offset);
      groups.onAcknowledged(groups.onCommit(position(history), offset, span), 9 + offset);
      history.pass(1);
    }
    history.reportLost(GroupAudit.TOPIC, 11);

    assertThatThrownBy(() -> check(groups, history, 1)).hasMessageContaining(BACK);
    check(groups, history, 2);
  }

  @Test
  void aGroupIsNotAheadInAMirror() {
    SmallHistory history = newHistory();
    GroupAudit groups = groupAtOffset2(history);

    groups.checkCopied(position(history), 2);
    assertThatThrownBy(() -> groups.checkCopied(position(history), 3))
        .hasMessageContaining("never reached");
  }

  @Test
  void aLostSchemaDoesNotExcuseTheNextInAMirror() {
    assertThatThrownBy(() -> firstSchemaIsLost(newHistory()).checkCopied(1, "404"))
        .hasMessageContaining("the mirror lacks the schema 1");
  }

  @Test
  void noLossExcusesASchemaIdThatIsGivenTwice() {
    SchemaAudit schemas = firstSchemaIsLost(newHistory());
    schemas.onRequest("s2", Span.open(0, 2));
    assertThatThrownBy(() -> schemas.onRegistered("s2", 0, 3)).hasMessageContaining("given twice");
  }

  @Test
  void theCountsOfRunsAddUp() {
    assertThat(
            Excuses.total(
                List.of(
                    "excused {topic.TRIM=2}", "{audit=3}, excused {group.TRIM=1, topic.TRIM=5}")))
        .containsIgnoringWhitespaces("TRIM {group=1, topic=7}", "LOST_SCHEMA 0");
  }

  /// The tombstone is at offset 3, and has expired.
  private static MirrorAudit afterFetchingATombstone(SmallHistory history) {
    history.set("cleanup.policy", "compact");
    history.set("delete.retention.ms", "500");
    history.write("-a", "d");
    MirrorAudit audit = new MirrorAudit();
    audit.noteFetched(history.topic.id, 0, 3, history.at(3).id);
    return audit;
  }
}
