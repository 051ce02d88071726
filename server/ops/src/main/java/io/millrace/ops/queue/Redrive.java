package io.millrace.ops.queue;

import io.millrace.client.Client;
import io.millrace.client.admin.Queues;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.Format;
import io.millrace.client.record.StoredRecord;
import io.millrace.coordinator.share.OffsetSet;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.offset.Position;
import io.millrace.ops.record.InFlight;
import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.RedriveOutcome;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sends the records of a share group's dead letters back to that group.
///
/// It reads the letters up to the end of their topic as of its start, so a record that dies again
/// waits for the next redrive. The position moves after each chunk of letters: if the process dies,
/// at most one chunk is redriven twice.
public final class Redrive {
  private static final int CHUNK_LETTERS = 5_000;
  private static final long CHUNK_BYTES = 16 << 20;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Client client;
  private final RedriveOptions options;
  private final RedriveTally tally;
  private final List<Letter> chunk = new ArrayList<>();
  private long chunkBytes;

  /// The offsets after the letters that were read since the last commit.
  private final Map<TopicPartition, Long> read = new TreeMap<>();

  /// The source topics; empty for one that does not exist.
  private final Map<String, Optional<TopicView>> topics = new HashMap<>();

  /// Whether a source topic is compacted, by name.
  private final Map<String, Boolean> compacted = new HashMap<>();

  /// The records of all letters so far. A leader change can write a letter twice.
  private final Map<Source, OffsetSet> seen = new HashMap<>();

  /// The topics in which the group has a start offset; null until a record is gone.
  private @Nullable Set<String> consumed;

  private record Source(TopicPartition partition, @Nullable Uuid topicId) {}

  /// @param tally gets the results, so that it has those before a failure too
  public Redrive(Client client, RedriveOptions options, RedriveTally tally) {
    this.client = client;
    this.options = options;
    this.tally = tally;
  }

  /// Runs the redrive.
  ///
  /// @throws IllegalArgumentException if no dead-letter topic is known
  public void run() throws InterruptedException {
    List<TopicPartition> partitions = Partitions.of(client.describe(deadLetterTopic()));
    Map<TopicPartition, Long> ends = client.offsets().end(partitions);
    Map<TopicPartition, Long> starts = starts(partitions, ends);
    // Fails before anything is redriven if the position cannot be stored.
    commit(starts);
    try (RecordStream letters = client.stream(starts, ends)) {
      for (var record = next(letters); record != null; record = next(letters)) {
        take(record);
        read.put(new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
        if (chunk.size() >= CHUNK_LETTERS || chunkBytes >= CHUNK_BYTES) {
          flush();
        }
      }
    }
    read.putAll(ends);
    flush();
  }

  private String deadLetterTopic() {
    Queues queues = client.admin().queues();
    String what = "redriving the dead letters of group '" + options.group() + "'";
    if (!queues.hasExtensions()) {
      throw ClientException.Refused.because(
          what,
          ErrorCode.UNSUPPORTED_VERSION,
          "this cluster cannot redrive; only Millrace with share groups can");
    } else if (!queues.exists(options.group())) {
      throw ClientException.Refused.because(
          what, ErrorCode.GROUP_ID_NOT_FOUND, "there is no such share group");
    }
    return Optional.ofNullable(options.deadLetterTopic())
        .or(() -> DeadLetterTopic.of(client, options.group()))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "group '%s' has no dead-letter topic (%s)"
                        .formatted(options.group(), DeadLetterTopic.SETTING)));
  }

  private Map<TopicPartition, Long> starts(
      List<TopicPartition> partitions, Map<TopicPartition, Long> ends) {
    Position from = options.from();
    if (from != null) {
      return from.in(client, client.offsets(), partitions);
    }
    Map<TopicPartition, Long> committed = client.admin().groups().offsets(options.positionGroup());
    Map<TopicPartition, Long> starts = new TreeMap<>(client.offsets().start(partitions));
    starts.replaceAll(
        (partition, first) -> {
          long position = committed.getOrDefault(partition, first);
          if (position < first) {
            tally.add(RedriveTally.Result.EXPIRED, first - position, partition + "@" + position);
          }
          // A position past the end belongs to an earlier topic with this name.
          return position < first || position > ends.getOrDefault(partition, first)
              ? first
              : position;
        });
    return starts;
  }

  private @Nullable StoredRecord<byte[], byte[]> next(RecordStream letters) {
    StoredRecord<byte[], byte[]> record = letters.next(client.in(PATIENCE));
    if (record == null && !letters.isAtEnd()) {
      throw new ClientException.TimedOut(
          "reading " + letters.partitions() + " did not succeed in time", false, null);
    }
    return record;
  }

  private void take(StoredRecord<byte[], byte[]> record) {
    Predicate<StoredRecord<byte[], byte[]>> filter = options.filter();
    Letter letter = Letter.parse(record).orElse(null);
    if (!options.group().equals(record.header(QueueHeaders.DEAD_GROUP))) {
      tally.add(RedriveTally.Result.FOREIGN, record);
    } else if (filter != null && !filter.test(record)) {
      tally.add(RedriveTally.Result.FILTERED, record);
    } else if (letter == null) {
      tally.add(RedriveTally.Result.INVALID, record);
    } else {
      OffsetSet offsets =
          seen.computeIfAbsent(new Source(letter.source(), letter.topicId()), _ -> new OffsetSet());
      if (offsets.contains(letter.offset())) {
        tally.add(RedriveTally.Result.DUPLICATE, record);
      } else {
        offsets.add(letter.offset(), letter.offset());
        chunk.add(letter);
        chunkBytes += letter.bytes();
      }
    }
  }

  /// Checks the whole chunk before it changes anything. A partition that refuses would otherwise
  /// leave the others redriven, with the position before their letters.
  private void flush() throws InterruptedException {
    Map<TopicPartition, List<Letter>> bySource = new TreeMap<>();
    List<Letter> gone = new ArrayList<>();
    for (Letter letter : chunk) {
      if (topic(letter).filter(letter::isFrom).isPresent()) {
        bySource.computeIfAbsent(letter.source(), _ -> new ArrayList<>()).add(letter);
      } else {
        gone.add(letter);
      }
    }
    bySource.replaceAll((_, letters) -> check(letters, gone));
    copy(gone);
    List<Letter> justGone = new ArrayList<>();
    for (List<Letter> letters : bySource.values()) {
      for (Letter letter : options.isDryRun() ? letters : ask(letters, false, justGone)) {
        tally.add(RedriveTally.Result.REDRIVEN, letter.stored());
      }
    }
    copy(justGone);
    commit(read);
    read.clear();
    chunk.clear();
    chunkBytes = 0;
  }

  /// Returns the letters of one partition that are to be redriven.
  private List<Letter> check(List<Letter> letters, List<Letter> gone) {
    List<Letter> possible;
    try {
      possible = ask(letters, true, gone);
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
        throw e;
      }
      letters.forEach(letter -> tally.add(RedriveTally.Result.INVALID, letter.stored()));
      return List.of();
    }
    if (options.isGoneOnly()) {
      possible.forEach(letter -> tally.add(RedriveTally.Result.FILTERED, letter.stored()));
      return List.of();
    }
    return possible;
  }

  /// Returns the letters of one partition whose records the leader redrives, or would.
  private List<Letter> ask(List<Letter> letters, boolean isDryRun, List<Letter> gone) {
    if (letters.isEmpty()) {
      return letters;
    }
    Letter first = letters.getFirst();
    Map<Long, RedriveOutcome> outcomes =
        client
            .admin()
            .queues()
            .redrive(
                options.group(),
                topic(first).orElseThrow(),
                first.source().partition(),
                letters.stream().map(Letter::offset).toList(),
                isDryRun);
    List<Letter> redriven = new ArrayList<>();
    for (Letter letter : letters) {
      switch (Objects.requireNonNull(outcomes.get(letter.offset()))) {
        case REDRIVEN -> redriven.add(letter);
        case GONE -> gone.add(letter);
        case UNFINISHED, BUSY -> tally.add(RedriveTally.Result.UNFINISHED, letter.stored());
      }
    }
    return redriven;
  }

  private void copy(List<Letter> gone) throws InterruptedException {
    InFlight inFlight = new InFlight();
    List<Letter> copied = new ArrayList<>();
    for (Letter letter : gone) {
      TopicView topic = topic(letter).orElse(null);
      if (topic == null || !letter.isCopy()) {
        tally.add(RedriveTally.Result.LOST, letter.stored());
      } else if (!isConsumed(topic)) {
        tally.add(RedriveTally.Result.INVALID, letter.stored());
      } else if (isCompacted(topic)) {
        tally.add(RedriveTally.Result.COMPACTED, letter.stored());
      } else if (!options.copiesGone()) {
        tally.add(RedriveTally.Result.GONE, letter.stored());
      } else {
        copied.add(letter);
        if (!options.isDryRun()) {
          inFlight.add(
              client
                  .topic(topic.name(), Format.bytes(), Format.bytes())
                  .post(letter.toRecord(topic, options.group())),
              _ -> {},
              _ -> {});
        }
      }
    }
    inFlight.await();
    copied.forEach(letter -> tally.add(RedriveTally.Result.COPIED, letter.stored()));
  }

  /// Any writer of the dead-letter topic can forge a letter, which must not get a record into an
  /// unrelated topic with the operator's permissions.
  private boolean isConsumed(TopicView topic) {
    Set<String> names = consumed;
    if (names == null) {
      names =
          client.admin().queues().offsets(options.group()).keySet().stream()
              .map(TopicPartition::topic)
              .collect(Collectors.toSet());
      consumed = names;
    }
    return names.contains(topic.name());
  }

  /// A copy would become the newest value of its key for all readers, and delete the present one.
  private boolean isCompacted(TopicView topic) {
    try {
      return compacted.computeIfAbsent(
          topic.name(),
          name ->
              DeadLetterTopic.isCompacted(client.admin().settings().of(SettingsOf.TOPIC, name)));
    } catch (ClientException.Refused e) {
      // Only a copy needs the permission to see the settings.
      if (options.copiesGone()) {
        throw e;
      }
      compacted.put(topic.name(), false);
      return false;
    }
  }

  private Optional<TopicView> topic(Letter letter) {
    return topics.computeIfAbsent(letter.source().topic(), this::describe);
  }

  private Optional<TopicView> describe(String topic) {
    try {
      return Optional.of(client.describe(topic));
    } catch (ClientException.Refused e) {
      if (e.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
          || e.code() == ErrorCode.INVALID_TOPIC_EXCEPTION) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private void commit(Map<TopicPartition, Long> offsets) {
    if (options.movesPosition()) {
      client.admin().groups().seek(options.positionGroup(), offsets);
    }
  }
}
