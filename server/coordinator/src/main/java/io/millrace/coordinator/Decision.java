package io.millrace.coordinator;

import io.millrace.host.Tasks;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The outcome of a command: the records that change the state atomically, and the answer. The
/// answer is sent once these records and all earlier ones are committed.
///
/// Immutable: each method that adds something returns a new decision.
public final class Decision<A> {
  private static final Decision<Void> NONE = new Decision<>(List.of(), null, null);
  private static final long NO_PRODUCER = -1;

  private final Parts parts;
  private final @Nullable A value;
  private final @Nullable Answer<A> later;
  private final long producerId;
  private final short producerEpoch;
  private final Machine.@Nullable EndMarker marker;
  private final Tasks.@Nullable Body followUp;
  private final @Nullable Runnable change;

  /// @param cuts ascending positions in the records at which another batch may begin
  private record Parts(List<StateRecord> records, List<Integer> cuts) {}

  private Decision(List<StateRecord> records, @Nullable A value, @Nullable Answer<A> later) {
    this(
        new Parts(records, List.of()),
        value,
        later,
        NO_PRODUCER,
        (short) NO_PRODUCER,
        null,
        null,
        null);
  }

  private Decision(
      Parts parts,
      @Nullable A value,
      @Nullable Answer<A> later,
      long producerId,
      short producerEpoch,
      Machine.@Nullable EndMarker marker,
      Tasks.@Nullable Body followUp,
      @Nullable Runnable change) {
    this.parts = parts;
    this.value = value;
    this.later = later;
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
    this.marker = marker;
    this.followUp = followUp;
    this.change = change;
  }

  /// A decision without records and without an answer.
  public static Decision<Void> none() {
    return NONE;
  }

  /// Records without an answer.
  public static Decision<Void> write(List<StateRecord> records) {
    return records.isEmpty() ? NONE : new Decision<>(List.copyOf(records), null, null);
  }

  /// An answer without records.
  public static <A> Decision<A> reply(A answer) {
    return new Decision<>(List.of(), answer, null);
  }

  /// Records with an answer.
  public static <A> Decision<A> of(List<StateRecord> records, A answer) {
    return new Decision<>(List.copyOf(records), answer, null);
  }

  /// Records with an answer that is completed by a later command, or by [#changing].
  public static <A> Decision<A> later(List<StateRecord> records, Answer<A> answer) {
    return new Decision<>(List.copyOf(records), null, answer);
  }

  /// Makes the records part of a producer's transaction.
  public Decision<A> inTransaction(long transactionProducerId, short transactionProducerEpoch) {
    return new Decision<>(
        parts,
        value,
        later,
        transactionProducerId,
        transactionProducerEpoch,
        marker,
        followUp,
        change);
  }

  /// Allows a new batch to start at each of these positions, so that a decision can write more than
  /// one batch holds. A crash may leave only the first batches in the log, so the state must be
  /// valid at each cut.
  public Decision<A> cutAt(List<Integer> positions) {
    Parts cut = new Parts(parts.records(), List.copyOf(positions));
    return new Decision<>(cut, value, later, producerId, producerEpoch, marker, followUp, change);
  }

  /// Like [#cutAt], with a cut between any two records.
  public Decision<A> cutAnywhere() {
    return cutAt(IntStream.range(1, records().size()).boxed().toList());
  }

  /// Prepends these records. The last of them shares a batch with the decision's first record.
  public Decision<A> after(List<StateRecord> first) {
    List<StateRecord> all = new ArrayList<>(first);
    all.addAll(records());
    List<Integer> cuts = parts.cuts().stream().map(cut -> cut + first.size()).toList();
    Parts joined = new Parts(List.copyOf(all), cuts);
    return new Decision<>(
        joined, value, later, producerId, producerEpoch, marker, followUp, change);
  }

  /// Ends a transaction in this partition, after the records.
  public Decision<A> ending(Machine.EndMarker end) {
    return new Decision<>(parts, value, later, producerId, producerEpoch, end, followUp, change);
  }

  /// Runs `body` in its own task after the records are committed, unless this node stops leading
  /// the partition first.
  public Decision<A> then(Tasks.Body body) {
    return new Decision<>(parts, value, later, producerId, producerEpoch, marker, body, change);
  }

  /// Runs `softState` under the shard's lock after the records are applied, unless they are
  /// rejected.
  public Decision<A> changing(Runnable softState) {
    Runnable before = change;
    Runnable all =
        before == null
            ? softState
            : () -> {
              before.run();
              softState.run();
            };
    return new Decision<>(parts, value, later, producerId, producerEpoch, marker, followUp, all);
  }

  public List<StateRecord> records() {
    return parts.records();
  }

  /// Whether anything is written to the log.
  boolean isWriting() {
    return marker != null || !records().isEmpty();
  }

  /// The records split into parts, each of which must stay in one batch.
  public List<List<StateRecord>> atomicParts() {
    List<List<StateRecord>> found = new ArrayList<>();
    int from = 0;
    for (int cut : parts.cuts()) {
      if (cut > from) {
        found.add(records().subList(from, cut));
        from = cut;
      }
    }
    if (from < records().size()) {
      found.add(records().subList(from, records().size()));
    }
    return found;
  }

  /// The answer; null if there is none, or if it is an [Answer].
  public @Nullable A value() {
    return value;
  }

  /// The answer that is completed later, if there is one.
  public @Nullable Answer<A> later() {
    return later;
  }

  public long producerId() {
    return producerId;
  }

  public short producerEpoch() {
    return producerEpoch;
  }

  public Machine.@Nullable EndMarker marker() {
    return marker;
  }

  public Tasks.@Nullable Body followUp() {
    return followUp;
  }

  /// Runs the changes of soft state ([#changing]).
  public void change() {
    if (change != null) {
      change.run();
    }
  }
}
