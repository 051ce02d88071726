package io.millrace.scenarios.oracle;

import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Judges a share group. Every job is accepted, or gets its dead letter, or is reported as deleted.
public final class QueueAudit {
  public static final String GROUP = "workers";
  public static final String STATE = "__share_group_state";
  public static final String LETTERS = "dlq.jobs";
  private static final String NAME = "queue";
  private static final Pattern WARNING =
      Pattern.compile(
          "\\d+ offsets of (\\S+)-(\\d+) from (\\d+) to (\\d+) were .* before share group .*");

  private final Ledger ledger;
  private final List<Loss> warnings = new ArrayList<>();

  /// When a member first tried to accept or reject each job, or when it was excused.
  private final Map<Entry, Long> finished = new HashMap<>();

  /// The jobs that the group's count of skipped offsets has to include.
  private final Set<Entry> skipped = new HashSet<>();

  private final Map<Entry, Rejection> rejections = new LinkedHashMap<>();

  /// The ids of the jobs that a member has tried to reject.
  private final Set<Integer> rejected = new HashSet<>();

  private final Set<Entry> delivered = new LinkedHashSet<>();

  /// Where the state topic has each acknowledged acceptance or rejection.
  private final Map<Job, Span> accepted = new HashMap<>();

  /// The jobs that were delivered after their acceptance.
  private final Map<Entry, Span> repeated = new LinkedHashMap<>();

  /// The copies of the whole state, before each of which the state topic was deleted.
  private final List<Span> copies = new ArrayList<>();

  /// The stored start offsets at each audit since the last rewind, by its time.
  private final TreeMap<Long, Starts> audited = new TreeMap<>();

  /// The last start offsets in each topic. An undelete and a rewind have to bring them back.
  private final Map<Uuid, Starts> floors = new HashMap<>();

  /// The last rewind, until the next audit has ended.
  private Optional<Rewind> lastRewind = Optional.empty();

  private record Starts(Uuid topicId, Map<Integer, Long> offsets, long nanos) {}

  /// A producer's retry after a loss is another job.
  private record Job(int id, long offset) {}

  /// The topic in which the group has a start offset for every partition, and since when.
  private Uuid startedIn = Uuid.ZERO;

  private long startedNanos;

  /// The same topic at the time of the last rewind.
  private Uuid startedBeforeRewind = Uuid.ZERO;

  /// A dead letter at `offset`.
  ///
  /// @param isCopy whether it has the job's value
  public record Letter(long offset, int jobPartition, long jobOffset, boolean isCopy) {}

  /// A rejection that the cluster has acknowledged.
  private static final class Rejection {
    final Span state;
    Span letter;
    boolean isDeliveredAgain;

    /// When an audit first saw its letter.
    long seenNanos = Entry.NEVER;

    Rejection(Span state, Span letter) {
      this.state = state;
      this.letter = letter;
    }
  }

  public QueueAudit(Ledger ledger) {
    this.ledger = ledger;
  }

  public boolean hasStartedIn(Uuid topicId) {
    return topicId.equals(startedIn);
  }

  public void onStarted(Uuid topicId) {
    startedIn = topicId;
    startedNanos = ledger.nanos();
  }

  public void onWarning(String line) {
    Matcher named = WARNING.matcher(line);
    if (named.matches()) {
      warnings.add(
          new Loss(
              new TopicPartition(named.group(1), Integer.parseInt(named.group(2))),
              Long.parseLong(named.group(3)),
              Long.parseLong(named.group(4)),
              ledger.nanos()));
    }
  }

  /// Checks a job or its dead letter against what was sent.
  private void checkContent(StoredRecord<String, String> record) {
    Entry job = ledger.entry(Entry.idOf(record));
    Checks.require(
        job.key.equals(record.key()) && Objects.equals(job.value(), record.value()),
        () -> "%s is not what was sent as %s".formatted(record, job));
  }

  /// Checks a dead letter that has the value of its job.
  public void checkLetter(StoredRecord<String, String> letter) {
    checkContent(letter);
    int id = Entry.idOf(letter);
    Checks.require(
        rejected.contains(id), () -> ledger.entry(id) + " has a dead letter, but was not rejected");
  }

  public void onRejecting(Entry job) {
    rejected.add(job.id);
  }

  public void onDelivered(StoredRecord<String, String> record) {
    checkContent(record);
    Entry job = ledger.entry(Entry.idOf(record));
    Objects.requireNonNull(job.topic).noteSeen(job, record.offset());
    delivered.add(job);
    Span state = accepted.remove(new Job(job.id, record.offset()));
    // Like a restore, an undelete brings back only the start offsets.
    if (state != null && job.topic.bornNanos <= state.nanos()) {
      repeated.put(job, state);
    } else if (isBelowFloor(job, record)) {
      // The start offset may have been anywhere in the state topic, of either cluster.
      repeated.put(job, Span.open(0, 0));
    }
  }

  private boolean isBelowFloor(Entry job, StoredRecord<String, String> record) {
    Starts floor = floors.get(Objects.requireNonNull(job.topic).id);
    // A later job may have got a lost offset.
    return floor != null
        && job.sentNanos < floor.nanos
        && record.offset() < floor.offsets.getOrDefault(record.partition(), 0L);
  }

  /// Notes the start offsets of the group, by partition.
  public void onStartOffsets(Uuid topicId, Map<Integer, Long> offsets) {
    Starts starts = new Starts(topicId, offsets, ledger.nanos());
    audited.put(ledger.nanos(), starts);
    floors.put(topicId, starts);
    lastRewind = Optional.empty();
  }

  /// Notes that the cluster has acknowledged an acceptance or a rejection, which is stored within
  /// `state`.
  public void onAccepted(StoredRecord<String, String> record, Span state) {
    accepted.put(new Job(Entry.idOf(record), record.offset()), state);
  }

  /// Notes that the state topic begins with `copy` now, which repeats the deleted records.
  public void onPruned(Span copy) {
    copies.add(copy);
  }

  /// Whether a record of the state topic is reported as lost, or a copy that has replaced it.
  private boolean mayBeLost(Span state) {
    return ledger.mayBeLost(STATE, state)
        || copies.stream()
            .anyMatch(copy -> copy.from() > state.from() && ledger.mayBeLost(STATE, copy));
  }

  /// Runs at an audit, because a loss may be reported after the delivery that it explains.
  public void checkDeliveries() {
    for (Entry job : delivered) {
      if (job.topic != null) {
        ledger.checkNotAborted(NAME, job.topic, job, "was delivered");
      }
    }
    repeated.forEach(
        (job, state) ->
            ledger
                .excuses()
                .require(
                    NAME,
                    job.id,
                    mayBeLost(state) ? Optional.of(Excuse.LOST_ACCEPTANCE) : Optional.empty(),
                    () -> job + " was accepted, but was delivered again"));
    delivered.clear();
    repeated.clear();
  }

  /// Notes that a member is about to accept or reject a job.
  public void onFinishing(Entry job) {
    finished.putIfAbsent(job, ledger.nanos());
    Optional.ofNullable(rejections.get(job)).ifPresent(each -> each.isDeliveredAgain = true);
  }

  /// Notes that the cluster has acknowledged a rejection.
  ///
  /// @param state where the rejection is stored
  /// @param letter where its dead letter will be
  public void onRejected(Entry job, Span state, Span letter) {
    rejections.put(job, new Rejection(state, letter));
  }

  /// A restore has only the start offsets of a share group, and rejected records come again.
  ///
  /// @param hasLetters whether the cluster has the topic of the dead letters
  public void onRewind(Rewind rewind, boolean hasLetters) {
    checkDeliveries();
    finished.values().removeIf(nanos -> nanos > rewind.latestNanos());
    Map.Entry<Long, Starts> last = audited.lowerEntry(rewind.nanos());
    boolean isNamed =
        rewind.notes().lines().stream().anyMatch(this::givesUpStartOffsets)
            || (last != null
                && rewind.notes().isReset(GROUP, ledger.topic(last.getValue().topicId)));
    floors.clear();
    if (last != null && !isNamed) {
      floors.put(last.getValue().topicId, last.getValue());
    }
    lastRewind = Optional.of(rewind);
    audited.clear();
    accepted.clear();
    copies.clear();
    rejections.values().removeIf(each -> !hasLetters || each.seenNanos >= rewind.nanos());
    skipped.clear();
    startedBeforeRewind = startedNanos < rewind.nanos() && rewind.isWhole() ? startedIn : Uuid.ZERO;
    startedIn = Uuid.ZERO;
  }

  /// A note counts only if the history has a cause for it.
  private boolean givesUpStartOffsets(String note) {
    return note.contains(STATE)
        && (note.contains("may have earlier offsets")
            || (note.contains("was pruned after") && !copies.isEmpty()));
  }

  /// Excuses the jobs that can be excused, and returns those that the group still has to deliver.
  ///
  /// @param counts the skipped offsets of each partition in the group's status
  public List<Entry> settleJobs(TopicAudit jobs, Map<Integer, Long> counts) {
    checkDeliveries();
    List<Entry> waiting =
        jobs.topic.entries.stream()
            .filter(
                each ->
                    each.topic == jobs.topic
                        && each.dueNanos != Entry.NEVER
                        && !finished.containsKey(each))
            .toList();
    for (Entry job : waiting) {
      Optional<Excuse> loss = jobs.topic.loss(job);
      if (loss.isPresent()) {
        excuse(job, loss.get());
      } else if (jobs.removal(job).isPresent()) {
        if ((!hasStartedIn(jobs.topic.id) || job.sentNanos < startedNanos)
            && !isOwedAfterRewind(jobs, job)) {
          excuse(job, Excuse.BEFORE_QUEUE_START);
        } else if (isNamed(jobs.topic, job)) {
          skipped.add(job);
          excuse(job, Excuse.NAMED_BY_QUEUE);
        }
      }
    }
    // The named jobs have taken their share of the counts first.
    for (Entry job : waiting) {
      if (!finished.containsKey(job) && jobs.removal(job).isPresent() && claimCount(job, counts)) {
        excuse(job, Excuse.COUNTED_BY_QUEUE);
      }
    }
    return waiting.stream().filter(each -> !finished.containsKey(each)).toList();
  }

  /// Whether a group that had begun before a rewind has to account for a job. A restore does not
  /// bring back the count of the jobs that were gone by then.
  private boolean isOwedAfterRewind(TopicAudit jobs, Entry job) {
    if (lastRewind.isPresent()
        && jobs.topic.id.equals(startedBeforeRewind)
        && job.sentNanos >= startedNanos
        && jobs.present.contains(job)) {
      return true;
    }
    Starts floor = floors.get(jobs.topic.id);
    if (lastRewind.isEmpty() || floor == null || !floor.offsets.containsKey(job.partition)) {
      return false;
    }
    Rewind rewind = lastRewind.get();
    return job.sentNanos >= floor.nanos
        && job.offset >= rewind.notes().restored().of(jobs.topic.id, job.partition).from()
        && !(rewind.isRestore() && jobs.mayLeaveHole(job) && !jobs.present.contains(job));
  }

  /// A count that is too high would excuse any job that is gone.
  ///
  /// @param jobs read after the count
  public static void checkCount(TopicAudit jobs, int partition, long count) {
    long kept =
        jobs.present.stream()
            .filter(each -> each.partition == partition && jobs.excuse(each).isEmpty())
            .count();
    long others = jobs.contents.ends().get(partition) - kept;
    Checks.require(
        count <= others,
        () ->
            "the queue counts %d skipped offsets in partition %d, but only %d can be gone"
                .formatted(count, partition, others));
  }

  private void excuse(Entry job, Excuse excuse) {
    ledger.excuses().count(NAME, job.id, excuse);
    finished.putIfAbsent(job, ledger.nanos());
    rejections.remove(job);
  }

  private boolean isNamed(TopicLedger topic, Entry job) {
    return warnings.stream()
        .filter(
            each ->
                topic.names.contains(each.partition().topic())
                    && each.partition().partition() == job.partition)
        .flatMapToLong(each -> each.within(new Span(job.sentNanos, job.offset, job.offset + 1)))
        .findAny()
        .isPresent();
  }

  /// Takes one of the counted offsets for a job. Returns false if other jobs have taken them all.
  private boolean claimCount(Entry job, Map<Integer, Long> counts) {
    long taken =
        skipped.stream()
            .filter(each -> each.topic == job.topic && each.partition == job.partition)
            .count();
    return taken < counts.getOrDefault(job.partition, 0L) && skipped.add(job);
  }

  /// Like [#settleJobs], for the rejected jobs that still lack their dead letters.
  public List<Entry> settleLetters(
      TopicAudit jobs, List<Letter> letters, Map<Integer, Long> counts) {
    rejections.keySet().removeIf(each -> each.topic != jobs.topic || each.offset < 0);
    List<Entry> waiting = new ArrayList<>();
    Set<Long> taken =
        letters.stream().map(Letter::offset).collect(Collectors.toCollection(HashSet::new));
    // Each lost offset excuses one letter. The letters with the least choice take theirs first.
    Comparator<Rejection> order =
        Comparator.<Rejection>comparingLong(each -> each.letter.to())
            .thenComparingLong(each -> -each.letter.from());
    for (var next :
        rejections.entrySet().stream().sorted(Map.Entry.comparingByValue(order)).toList()) {
      Entry job = next.getKey();
      Rejection rejection = next.getValue();
      Optional<Letter> letter =
          letters.stream()
              .filter(each -> each.jobPartition == job.partition && each.jobOffset == job.offset)
              .max(Comparator.comparing(Letter::isCopy));
      if (letter.isPresent() && letter.get().isCopy) {
        rejection.seenNanos = Math.min(rejection.seenNanos, ledger.nanos());
        rejection.letter =
            new Span(rejection.letter.nanos(), letter.get().offset, letter.get().offset + 1);
      } else if (jobs.excuse(job).isPresent() && isNamed(jobs.topic, job)) {
        // A rejection also succeeds if the record was given up as deleted just before.
        excuse(job, Excuse.NAMED_BY_QUEUE);
      } else if (jobs.excuse(job).isPresent() && letter.isPresent() && claimCount(job, counts)) {
        excuse(job, Excuse.COUNTED_BY_QUEUE);
      } else if (rejection.isDeliveredAgain && mayBeLost(rejection.state)) {
        excuse(job, Excuse.LOST_REJECTION);
      } else if (ledger.lostOffsets(LETTERS, rejection.letter).anyMatch(taken::add)) {
        ledger.excuses().count(NAME, job.id, Excuse.LOST_DEAD_LETTER);
      } else {
        waiting.add(job);
      }
    }
    return waiting;
  }
}
