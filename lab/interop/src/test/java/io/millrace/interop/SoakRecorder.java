package io.millrace.interop;

import io.millrace.checker.Checker;
import io.millrace.checker.Event;
import io.millrace.checker.Guarantee;
import io.millrace.checker.History;
import io.millrace.checker.Mop;
import io.millrace.checker.Observations;
import io.millrace.checker.Report;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;

/// Collects the lines that one client of a [SoakRun] prints, for the [Checker]. Thread-safe.
final class SoakRecorder {
  private final ReentrantLock lock = new ReentrantLock();
  private final BitSet acknowledged = new BitSet();
  private final BitSet aborted = new BitSet();

  /// A set, so that a group that reads the same records again takes no more memory.
  private final Set<Mop.Read> reads = new LinkedHashSet<>();

  /// Error counts by message, without the parts that vary from case to case.
  private final Map<String, Integer> errors = new TreeMap<>();

  private final Map<String, Integer> calls = new TreeMap<>();

  /// Processes a line that a client printed; see [SoakRun].
  void line(String line) {
    String[] words = line.split(" ", -1);
    lock.lock();
    try {
      switch (words[0]) {
        case "acked" ->
            Arrays.stream(words).skip(1).mapToInt(Integer::parseInt).forEach(acknowledged::set);
        case "aborted" ->
            Arrays.stream(words).skip(1).mapToInt(Integer::parseInt).forEach(aborted::set);
        case "read" ->
            reads.add(
                new Mop.Read(
                    Integer.parseInt(words[2]),
                    Long.parseLong(words[3]),
                    Integer.parseInt(words[4])));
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

  /// Producers name neither partitions nor the sends that may have failed. So a write belongs to
  /// the partition of its first read, or else to partition 0, and any other value that was read had
  /// an unknown outcome.
  Report check() {
    lock.lock();
    try {
      Map<Integer, Integer> partitions = new TreeMap<>();
      reads.forEach(read -> partitions.putIfAbsent((int) read.value(), read.key()));
      IntFunction<Mop.Write> write =
          value -> Mop.Write.of(partitions.getOrDefault(value, 0), value, Mop.UNKNOWN);
      List<Mop.Write> unknown =
          partitions.keySet().stream()
              .filter(value -> !acknowledged.get(value) && !aborted.get(value))
              .map(write::apply)
              .toList();
      History history =
          new Observations()
              .sent(Event.Type.OK, acknowledged.stream().mapToObj(write).toList())
              .sent(Event.Type.FAIL, aborted.stream().mapToObj(write).toList())
              .sent(Event.Type.INFO, unknown)
              .delivered(reads)
              .history();
      return Checker.check(history, Guarantee.AT_LEAST_ONCE);
    } finally {
      lock.unlock();
    }
  }

  /// The totals, the successful calls, and the errors with their counts.
  String summary() {
    lock.lock();
    try {
      var text = new StringBuilder();
      text.append(
          "%,d values acknowledged, %,d aborted, %,d read; calls %s"
              .formatted(acknowledged.cardinality(), aborted.cardinality(), reads.size(), calls));
      errors.entrySet().stream()
          .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
          .forEach(e -> text.append("\n    %6d x %s".formatted(e.getValue(), e.getKey())));
      return text.toString();
    } finally {
      lock.unlock();
    }
  }
}
