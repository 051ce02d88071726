package io.millrace.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.checker.Action.Assign;
import io.millrace.checker.Action.Commit;
import io.millrace.checker.Action.EndOffsets;
import io.millrace.checker.Action.FetchOffsets;
import io.millrace.checker.Action.KeyOffset;
import io.millrace.checker.Action.Work;
import io.millrace.checker.Anomaly.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// One small history for each anomaly, and a similar one that is valid.
class CheckerTest {
  private final History history = new History();
  private long nanos;

  private void begin(int process, Action action) {
    history.invoke(nanos++, process, action);
  }

  private void end(int process, Event.Type type, Action action) {
    history.complete(nanos++, process, type, action);
  }

  private void does(int process, Event.Type type, Action action) {
    begin(process, action);
    end(process, type, action);
  }

  private void ok(int process, Action action) {
    does(process, Event.Type.OK, action);
  }

  private static Mop.Write w(int key, long value, long offset) {
    return Mop.Write.of(key, value, offset);
  }

  private static Mop.Read r(int key, long offset, long value) {
    return new Mop.Read(key, offset, value);
  }

  private static Work send(long value, long offset) {
    return Work.send(w(0, value, offset));
  }

  private static Work idempotent(long value, long offset, int sequence) {
    return Work.send(new Mop.Write(0, value, offset, 77, sequence));
  }

  /// Polls the values, which are 100 more than their offsets.
  private static Work poll(long... offsets) {
    Mop.Read[] reads = new Mop.Read[offsets.length];
    for (int i = 0; i < offsets.length; i++) {
      reads[i] = r(0, offsets[i], 100 + offsets[i]);
    }
    return Work.poll(reads);
  }

  private void sendThree() {
    ok(1, send(100, 0));
    ok(1, send(101, 1));
    ok(1, send(102, 2));
  }

  private void finds(Kind... kinds) {
    assertKinds(Checker.checkWithFinalReads(history), kinds);
  }

  private void findsWith(Guarantee guarantee, Kind... kinds) {
    assertKinds(Checker.check(history, guarantee), kinds);
  }

  private static void assertKinds(Report report, Kind... kinds) {
    assertThat(report.anomalies().stream().map(Anomaly::kind).distinct())
        .as("%s", report)
        .containsExactlyInAnyOrder(kinds);
  }

  @Test
  void nothingIsWrongWithWhatIsRight() {
    sendThree();
    does(1, Event.Type.FAIL, send(103, -1));
    does(1, Event.Type.INFO, send(104, -1));
    ok(2, poll(0, 1));
    ok(2, poll(2));
    ok(2, Work.poll(r(0, 4, 104)));
    finds();
  }

  @Test
  void twoValuesAtOneOffset() {
    ok(1, send(100, 0));
    does(4, Event.Type.INFO, send(200, -1));
    ok(2, poll(0));
    ok(3, Work.poll(r(0, 0, 200)));
    finds(Kind.INCONSISTENT_OFFSETS);
  }

  @Test
  void aValueAtTwoOffsets() {
    ok(1, send(100, 0));
    ok(2, Work.poll(r(0, 0, 100), r(0, 1, 100)));
    finds(Kind.DUPLICATE);
  }

  @Test
  void aLostWrite() {
    sendThree();
    ok(2, poll(0));
    ok(2, Work.poll(r(0, 2, 102)));
    finds(Kind.LOST_WRITE, Kind.UNSEEN, Kind.POLL_SKIP);
  }

  @Test
  void aWriteAtTheEndThatNobodySees() {
    sendThree();
    ok(2, poll(0, 1));
    finds(Kind.UNSEEN);
    assertThat(Checker.check(history).isClean()).as("somebody may still read it").isTrue();
  }

  @Test
  void aTransactionOfWhichAPartIsSeen() {
    does(1, Event.Type.INFO, Work.transaction(w(0, 1, -1), w(1, 2, -1)));
    ok(2, Work.poll(r(0, 0, 1)));
    finds(Kind.UNSEEN);
  }

  @Test
  void aReadOfWhatFailed() {
    does(1, Event.Type.FAIL, send(100, -1));
    ok(2, poll(0));
    finds(Kind.ABORTED_READ);
  }

  @Test
  void thoseWhoReadEverythingMayReadWhatWasAborted() {
    ok(1, send(100, 0));
    does(1, Event.Type.FAIL, Work.transaction(w(0, 101, -1)));
    ok(1, send(102, 2));
    ok(2, new Work(List.of(r(0, 0, 100), r(0, 1, 101), r(0, 2, 102)), false, false, List.of()));
    ok(3, poll(0, 2));
    finds();
  }

  @Test
  void aReadOfWhatNobodyWrote() {
    ok(2, poll(0));
    finds(Kind.PHANTOM_READ);
  }

  @Test
  void aTransactionThatReadsItself() {
    ok(1, Work.transaction(w(0, 100, 0), r(0, 0, 100)));
    finds(Kind.PRECOMMITTED_READ);
  }

  @Test
  void aPollThatLeavesOneOutOrGoesBack() {
    sendThree();
    ok(2, poll(0, 1, 2));
    ok(3, poll(0, 2));
    finds(Kind.INT_POLL_SKIP);
    ok(4, poll(1, 0));
    finds(Kind.INT_POLL_SKIP, Kind.INT_NONMONOTONIC_POLL);
  }

  @Test
  void aConsumerThatLeavesOneOutOrGoesBack() {
    sendThree();
    ok(2, poll(0, 1, 2));
    ok(3, poll(0));
    ok(3, poll(2));
    finds(Kind.POLL_SKIP);
    ok(4, poll(0, 1));
    ok(4, poll(1, 2));
    finds(Kind.POLL_SKIP, Kind.NONMONOTONIC_POLL);
  }

  @Test
  void aConsumerMaySeekOrLoseItsPlaceOrTryAgain() {
    sendThree();
    ok(2, poll(0, 1, 2));
    ok(2, new Assign(List.of(0), false, true));
    ok(2, poll(0));
    ok(3, new Assign(List.of(0), true, false));
    ok(3, poll(2));
    ok(3, poll(0));
    ok(4, poll(0));
    does(4, Event.Type.FAIL, poll(1));
    ok(4, poll(1));
    ok(4, new Work(List.of(r(0, 1, 101)), false, true, List.of(0)));
    ok(5, poll(2));
    ok(5, new Assign(List.of(1), false, false));
    ok(5, new Assign(List.of(0, 1), false, false));
    ok(5, poll(0));
    finds();
  }

  @Test
  void sendsThatGoBack() {
    ok(1, send(105, 5));
    ok(2, send(100, 0));
    finds(Kind.REAL_TIME_APPEND, Kind.UNSEEN);
    ok(3, poll(0));
    ok(3, poll(5));
    begin(4, send(1, -1));
    begin(5, send(2, -1));
    end(5, Event.Type.OK, send(2, 7));
    end(4, Event.Type.OK, send(1, 6));
    ok(6, Work.poll(r(0, 6, 1), r(0, 7, 2)));
    finds(Kind.REAL_TIME_APPEND);
  }

  @Test
  void sendsOfOneProcessThatGoBack() {
    does(1, Event.Type.INFO, send(101, 1));
    does(1, Event.Type.INFO, send(100, 0));
    ok(2, poll(0, 1));
    finds(Kind.NONMONOTONIC_SEND);
    ok(1, Work.send(w(1, 1, 1), w(1, 2, 0)));
    ok(2, Work.poll(r(1, 0, 2), r(1, 1, 1)));
    finds(Kind.NONMONOTONIC_SEND, Kind.INT_NONMONOTONIC_SEND);
  }

  @Test
  void anOffsetThatIsAcknowledgedTwice() {
    begin(1, send(100, -1));
    begin(2, send(200, -1));
    end(1, Event.Type.OK, send(100, 0));
    end(2, Event.Type.OK, send(200, 0));
    ok(3, poll(0));
    finds(Kind.ACKNOWLEDGED_TWICE, Kind.INCONSISTENT_OFFSETS, Kind.LOST_WRITE, Kind.UNSEEN);
  }

  @Test
  void sequencesOutOfOrder() {
    begin(1, idempotent(101, -1, 0));
    begin(2, idempotent(100, -1, 1));
    end(1, Event.Type.OK, idempotent(101, 1, 0));
    end(2, Event.Type.OK, idempotent(100, 0, 1));
    ok(3, poll(0, 1));
    finds(Kind.SEQUENCE_ORDER);
  }

  @Test
  void sequencesWithAGap() {
    does(1, Event.Type.INFO, idempotent(1, -1, 0));
    does(2, Event.Type.FAIL, idempotent(2, -1, 1));
    ok(3, idempotent(100, 0, 2));
    does(4, Event.Type.INFO, idempotent(3, -1, 3));
    ok(5, poll(0));
    finds(Kind.SEQUENCE_GAP);
  }

  @Test
  void staleAndUnknownCommits() {
    ok(1, commit(5));
    ok(1, fetch(5));
    finds();
    does(2, Event.Type.INFO, commit(6));
    ok(1, fetch(5));
    ok(1, fetch(6));
    ok(1, fetch(5));
    finds();
    ok(1, commit(7));
    ok(1, fetch(6));
    finds();
    ok(1, fetch(5));
    finds(Kind.STALE_COMMIT);
    ok(1, fetch(9));
    finds(Kind.STALE_COMMIT, Kind.UNKNOWN_COMMIT);
  }

  @Test
  void forgottenCommits() {
    ok(1, fetch(-1));
    does(2, Event.Type.FAIL, commit(3));
    ok(1, fetch(-1));
    finds();
    ok(3, Work.transaction(new Mop.SentOffset("g", 0, 4)));
    ok(1, fetch(4));
    finds();
    ok(1, fetch(-1));
    finds(Kind.STALE_COMMIT);
  }

  private static Commit commit(long offset) {
    return new Commit("g", List.of(new KeyOffset(0, offset)));
  }

  private static FetchOffsets fetch(long offset) {
    return new FetchOffsets("g", List.of(new KeyOffset(0, offset)));
  }

  private static EndOffsets ends(long offset, boolean isCommitted) {
    return new EndOffsets(List.of(new KeyOffset(0, offset)), isCommitted);
  }

  @Test
  void endsThatGoBack() {
    ok(1, send(100, 0));
    ok(2, ends(1, false));
    ok(2, ends(0, true));
    begin(3, ends(-1, false));
    ok(1, send(101, 1));
    end(3, Event.Type.OK, ends(1, false));
    ok(4, poll(0, 1));
    ok(2, ends(2, true));
    finds();
    ok(2, ends(1, false));
    finds(Kind.END_WENT_BACK);
  }

  @Test
  void transactionsThatReadFromEachOther() {
    ok(1, Work.transaction(w(0, 100, 0), r(1, 0, 200)));
    ok(2, Work.transaction(w(1, 200, 0), r(0, 0, 100)));
    finds(Kind.G1C);
  }

  @Test
  void aCycleThatGoesThroughTheOrderOfAProcess() {
    ok(1, Work.poll(r(0, 0, 100)));
    ok(1, Work.transaction(w(1, 200, 0)));
    ok(2, Work.transaction(r(1, 0, 200), w(0, 100, 0)));
    finds(Kind.G1C_PROCESS);
  }

  @Test
  void aCycleThatGoesThroughRealTime() {
    ok(1, poll(0));
    ok(2, send(100, 0));
    finds(Kind.G1C_REALTIME);
  }

  @Test
  void writesOfTransactionsMayMix() {
    begin(1, Work.transaction());
    begin(2, Work.transaction());
    end(1, Event.Type.OK, Work.transaction(w(0, 100, 0), w(0, 102, 2)));
    end(2, Event.Type.OK, Work.transaction(w(0, 101, 1), w(0, 103, 3)));
    ok(3, poll(0, 1, 2, 3));
    finds();
  }

  @Test
  void twoMembersOwnAKey() {
    begin(1, new Action.Own("g", "a", 0));
    ok(2, new Action.Own("g", "b", 0));
    end(1, Event.Type.OK, new Action.Own("g", "a", 0));
    finds(Kind.TWO_OWNERS);
  }

  @Test
  void ownersOfOtherKeysGroupsOrTimesDoNotConflict() {
    begin(1, new Action.Own("g", "a", 0));
    ok(2, new Action.Own("g", "b", 1));
    ok(3, new Action.Own("h", "c", 0));
    end(1, Event.Type.OK, new Action.Own("g", "a", 0));
    ok(2, new Action.Own("g", "b", 0));
    finds();
  }

  @Test
  void aRemovedMemberMayNoticeAfterItsSuccessorHasBegun() {
    begin(1, new Action.Own("g", "a", 0));
    ok(2, new Action.Own("g", "b", 0));
    end(1, Event.Type.INFO, new Action.Own("g", "a", 0));
    finds();
  }

  @Test
  void aRecordIsReceivedTwice() {
    ok(1, send(100, 0));
    ok(2, poll(0));
    ok(3, poll(0));
    findsWith(Guarantee.AT_LEAST_ONCE);
    findsWith(Guarantee.AT_MOST_ONCE, Kind.READ_TWICE);
    findsWith(Guarantee.EXACTLY_ONCE, Kind.READ_TWICE);
  }

  @Test
  void aRecordIsNotReceived() {
    ok(1, send(100, 0));
    ok(1, send(101, 1));
    ok(2, poll(1));
    findsWith(Guarantee.AT_MOST_ONCE);
    findsWith(Guarantee.AT_LEAST_ONCE, Kind.LOST_WRITE, Kind.UNSEEN);
    findsWith(Guarantee.EXACTLY_ONCE, Kind.LOST_WRITE, Kind.UNSEEN);
  }

  @Test
  void historiesCanBeWrittenDown() throws Exception {
    ok(3, new Action.Own("g", "a", 0));
    history.note(1, "broker 3 was killed");
    does(1, Event.Type.INFO, idempotent(3, -1, 3));
    ok(1, Work.transaction(w(0, 100, 0), r(1, 0, 200), new Mop.SentOffset("g", 0, 4)));
    ok(2, new Assign(List.of(0, 1), true, false));
    ok(2, commit(3));
    ok(2, fetch(3));
    ok(2, ends(3, true));
    begin(2, poll(1));
    byte[] bytes = encode();
    assertThat(decode(bytes, bytes.length).events()).isEqualTo(history.events());
    History cut = decode(bytes, bytes.length - 3);
    assertThat(cut.events()).isEqualTo(history.events().subList(0, history.events().size() - 1));
  }

  private byte[] encode() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Event event : history.events()) {
      HistoryCodec.write(event, new DataOutputStream(bytes));
    }
    return bytes.toByteArray();
  }

  private static History decode(byte[] bytes, int length) throws IOException {
    return HistoryCodec.read(new DataInputStream(new ByteArrayInputStream(bytes, 0, length)));
  }

  @Test
  void aProcessDoesOneThingAtATime() {
    begin(1, poll());
    assertThatIllegalStateException().isThrownBy(() -> begin(1, poll()));
    end(1, Event.Type.OK, poll());
    assertThatIllegalStateException().isThrownBy(() -> end(1, Event.Type.OK, poll()));
  }

  @Test
  void reportsNameWhatContradictsWhat() {
    sendThree();
    ok(2, poll(0, 2));
    assertThat(Checker.check(history).toString())
        .contains("lost-write=1", "lost-write at key 0, offsets [1]: value 101", "p1 OK");
  }
}
