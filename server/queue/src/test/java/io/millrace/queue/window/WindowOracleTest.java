package io.millrace.queue.window;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Random histories of a window, against a model that looks at every record every time.
final class WindowOracleTest {
  private static final long LOCK_MS = 1_000;
  private static final long BACKOFF_MS = 100;

  /// With a higher limit, deliveries of suspect records would shrink in steps.
  private static final int DELIVERY_LIMIT = 2;

  private static final List<String> MEMBERS = List.of("a", "b", "c");

  private enum Fate {
    OPEN,
    DEAD,
    FINISHED
  }

  /// What the share coordinator knows of a record.
  private record Stored(Fate fate, int count, long retryMs) {}

  private static final class Model {
    final long key;
    final long dueMs;
    Stored stored = new Stored(Fate.OPEN, 0, 0);
    @Nullable Stored storing;
    @Nullable String holder;
    long lockEndMs;
    boolean wasReleased;

    Model(long key, long dueMs) {
      this.key = key;
      this.dueMs = dueMs;
    }

    boolean isOut() {
      return stored.fate == Fate.OPEN && (holder != null || storing != null);
    }
  }

  private final List<Model> records = new ArrayList<>();
  private final TestWindow queue =
      new TestWindow(
          "share.order", "key",
          "share.record.lock.duration.ms", String.valueOf(LOCK_MS),
          "share.retry.backoff.ms", String.valueOf(BACKOFF_MS),
          "share.delivery.count.limit", String.valueOf(DELIVERY_LIMIT),
          "errors.deadletterqueue.topic.name", "dlq");

  @Test
  void deliversExactlyWhatTheModelAllows() {
    for (long seed = 0; seed < 150L * Integer.getInteger("millrace.rounds", 1); seed++) {
      WindowOracleTest history = new WindowOracleTest();
      SplittableRandom random = new SplittableRandom(seed);
      try {
        for (int step = 0; step < 300; step++) {
          history.step(random);
        }
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private void step(SplittableRandom random) {
    String member = MEMBERS.get(random.nextInt(MEMBERS.size()));
    switch (random.nextInt(20)) {
      case 0, 1, 2 -> append(random);
      case 3, 4, 5, 6 -> fetch(member, 1 + random.nextInt(6));
      case 7, 8, 9, 10, 11 -> acknowledge(random);
      case 12, 13, 14 -> store();
      case 15 -> pass(random.nextInt(300));
      case 16 -> {
        queue.window.release(member, queue.now());
        records.stream()
            .filter(record -> member.equals(record.holder))
            .forEach(record -> fail(record, false));
      }
      case 17 -> writeDeadLetters();
      case 18 -> redrive(random);
      default -> {
        if (random.nextInt(4) == 0) {
          changeLeader();
        }
      }
    }
  }

  private void append(SplittableRandom random) {
    long key = random.nextInt(4);
    long dueMs = random.nextInt(4) == 0 ? queue.nowMs + random.nextInt(2_000) : -1;
    int count = key == Run.NO_KEY && dueMs < 0 ? 1 + random.nextInt(8) : 1;
    queue.append(count, key, dueMs);
    IntStream.range(0, count).forEach(_ -> records.add(new Model(key, dueMs)));
  }

  private boolean isDeliverable(int offset) {
    Model record = records.get(offset);
    for (int other = 0; other < records.size() && record.key != Run.NO_KEY; other++) {
      Model rival = records.get(other);
      boolean isEarlier =
          other < offset && rival.stored.fate == Fate.OPEN && rival.dueMs <= queue.nowMs;
      if (rival.key == record.key && (rival.isOut() || isEarlier)) {
        return false;
      }
    }
    return record.stored.fate == Fate.OPEN
        && !record.isOut()
        && Math.max(record.dueMs, record.stored.retryMs) <= queue.nowMs;
  }

  private void fetch(String member, int maxRecords) {
    Map<Long, Integer> expected = new TreeMap<>();
    for (int offset = 0; offset < records.size() && expected.size() < maxRecords; offset++) {
      if (isDeliverable(offset)) {
        int count = records.get(offset).stored.count + 1;
        boolean comesAlone = count == DELIVERY_LIMIT && !records.get(offset).wasReleased;
        if (!comesAlone || expected.isEmpty()) {
          expected.put((long) offset, count);
        }
        if (comesAlone) {
          break;
        }
      }
    }
    assertThat(queue.fetch(member, maxRecords)).isEqualTo(expected);
    expected.keySet().forEach(offset -> lock(records.get(offset.intValue()), member));

    long firstOpen =
        IntStream.range(0, records.size())
            .filter(offset -> records.get(offset).stored.fate != Fate.FINISHED)
            .findFirst()
            .orElse(records.size());
    WindowStatus status = queue.status();
    assertThat(status.startOffset()).isEqualTo(firstOpen);
    assertThat(
            status.scheduled() + status.counts().values().stream().mapToLong(Long::longValue).sum())
        .isEqualTo(records.stream().filter(record -> record.stored.fate != Fate.FINISHED).count());
  }

  private void lock(Model record, String member) {
    record.holder = member;
    record.lockEndMs = queue.nowMs + LOCK_MS;
  }

  private void acknowledge(SplittableRandom random) {
    int[] held =
        IntStream.range(0, records.size())
            .filter(offset -> records.get(offset).holder != null)
            .toArray();
    if (held.length == 0) {
      return;
    }
    int first = held[random.nextInt(held.length)];
    List<Model> range =
        records.subList(first, Math.min(records.size(), first + 1 + random.nextInt(3)));
    String member =
        random.nextInt(8) == 0 ? "a" : Objects.requireNonNull(records.get(first).holder);
    Acknowledgement.Type type = List.of(Acknowledgement.Type.values()).get(1 + random.nextInt(4));
    boolean isValid = range.stream().allMatch(record -> member.equals(record.holder));
    assertThat(queue.acknowledge(member, first, first + range.size() - 1, type)).isEqualTo(isValid);
    for (Model record : isValid ? range : List.<Model>of()) {
      switch (type) {
        case GAP, ACCEPT -> end(record, Fate.FINISHED, 0);
        case REJECT -> end(record, Fate.DEAD, 0);
        case RELEASE -> {
          fail(record, true);
          record.wasReleased = true;
        }
        case RENEW -> lock(record, member);
      }
    }
  }

  private void fail(Model record, boolean backsOff) {
    end(
        record,
        record.stored.count + 1 >= DELIVERY_LIMIT ? Fate.DEAD : Fate.OPEN,
        backsOff ? queue.nowMs + BACKOFF_MS : 0);
  }

  private static void end(Model record, Fate fate, long retryMs) {
    record.holder = null;
    record.wasReleased = false;
    record.storing = new Stored(fate, record.stored.count + 1, retryMs);
  }

  private void store() {
    queue.store();
    for (Model record : records) {
      record.stored = Objects.requireNonNullElse(record.storing, record.stored);
      record.storing = null;
    }
  }

  private void pass(int ms) {
    queue.nowMs += ms;
    queue.window.advance(queue.now());
    records.stream()
        .filter(record -> record.holder != null && record.lockEndMs <= queue.nowMs)
        .forEach(record -> fail(record, true));
  }

  private void writeDeadLetters() {
    List<Long> dead =
        queue.window.deadRecords(0, 3).stream()
            .flatMap(range -> LongStream.rangeClosed(range.first(), range.last()).boxed())
            .toList();
    assertThat(dead)
        .isEqualTo(
            LongStream.range(0, records.size())
                .filter(
                    offset ->
                        records.get((int) offset).stored.fate == Fate.DEAD
                            && records.get((int) offset).storing == null)
                .limit(3)
                .boxed()
                .toList());
    for (long offset : dead) {
      queue.window.finishDead(offset);
      end(records.get((int) offset), Fate.FINISHED, 0);
    }
  }

  private void redrive(SplittableRandom random) {
    int offset = random.nextInt(records.size() + 1);
    if (offset < records.size() && records.get(offset).stored.fate == Fate.FINISHED) {
      assertThat(queue.window.isFinished(offset)).isTrue();
      queue.reopen(offset);
      records.get(offset).stored = new Stored(Fate.OPEN, 0, 0);
    }
  }

  private void changeLeader() {
    queue.window = queue.load();
    for (Model record : records) {
      record.holder = null;
      record.wasReleased = false;
      record.storing = null;
    }
  }
}
