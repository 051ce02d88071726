package io.millrace.interop;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/// What one client of a [SoakRun] wrote and read: which values were acknowledged, which were
/// aborted, and where each was found in the log.
final class SoakTally {
  private static final int EXAMPLES = 5;

  private final ReentrantLock lock = new ReentrantLock();
  private final BitSet acknowledged = new BitSet();
  private final BitSet aborted = new BitSet();
  private final BitSet read = new BitSet();

  /// Partition and offset of each value, plus 1.
  private long[] places = new long[1024];

  /// Error counts by message, without the parts that vary from case to case.
  private final Map<String, Integer> errors = new TreeMap<>();

  private final Map<String, Integer> calls = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();

  /// Processes a line that a client printed; see [SoakRun].
  void line(String line) {
    String[] words = line.split(" ", -1);
    lock.lock();
    try {
      switch (words[0]) {
        case "acked" -> Arrays.stream(words).skip(1).forEach(word -> acknowledged.set(value(word)));
        case "aborted" -> Arrays.stream(words).skip(1).forEach(word -> aborted.set(value(word)));
        case "read" -> found(Integer.parseInt(words[2]), Long.parseLong(words[3]), value(words[4]));
        case "did" -> calls.merge(words[1], 1, Integer::sum);
        case "error" -> errors.merge(line.substring(6).replaceAll("\\d+", "#"), 1, Integer::sum);
        default -> errors.merge("not understood: " + line, 1, Integer::sum);
      }
    } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
      errors.merge("not understood: " + line, 1, Integer::sum);
    } finally {
      lock.unlock();
    }
  }

  private static int value(String word) {
    return Integer.parseInt(word);
  }

  private void found(int partition, long offset, int value) {
    if (value >= places.length) {
      places = Arrays.copyOf(places, Math.max(value + 1, 2 * places.length));
    }
    long place = (((long) partition << 48) | offset) + 1;
    if (places[value] != 0 && places[value] != place) {
      violations.add(
          "value %d is in the log twice: at %s and %s"
              .formatted(value, place(places[value]), place(place)));
    }
    places[value] = place;
    read.set(value);
  }

  private static String place(long place) {
    return ((place - 1) >> 48) + "/" + ((place - 1) & 0xffffffffffffL);
  }

  /// How many acknowledged values the group has not received yet.
  int missing() {
    lock.lock();
    try {
      return lacking().cardinality();
    } finally {
      lock.unlock();
    }
  }

  private BitSet lacking() {
    BitSet lacking = (BitSet) acknowledged.clone();
    lacking.andNot(read);
    return lacking;
  }

  /// Describes the values that were lost, duplicated, or read although aborted.
  List<String> violations() {
    lock.lock();
    try {
      var all = new ArrayList<String>(violations.stream().limit(EXAMPLES).toList());
      if (violations.size() > EXAMPLES) {
        all.add("and " + (violations.size() - EXAMPLES) + " more values twice");
      }
      BitSet lacking = lacking();
      if (!lacking.isEmpty()) {
        all.add(lacking.cardinality() + " acknowledged values were never read: " + some(lacking));
      }
      BitSet dirty = (BitSet) aborted.clone();
      dirty.and(read);
      if (!dirty.isEmpty()) {
        all.add(dirty.cardinality() + " aborted values were read: " + some(dirty));
      }
      return all;
    } finally {
      lock.unlock();
    }
  }

  private static String some(BitSet values) {
    return values.stream().limit(EXAMPLES).boxed().toList().toString();
  }

  /// The totals, the successful calls, and the errors with their counts.
  String report() {
    lock.lock();
    try {
      var report = new StringBuilder();
      report.append(
          "%,d values acknowledged, %,d aborted, %,d read; calls %s"
              .formatted(
                  acknowledged.cardinality(), aborted.cardinality(), read.cardinality(), calls));
      new HashMap<>(errors)
          .entrySet().stream()
              .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
              .forEach(e -> report.append("\n    %6d x %s".formatted(e.getValue(), e.getKey())));
      return report.toString();
    } finally {
      lock.unlock();
    }
  }
}
