package io.millrace.coordinator;

import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A minimal machine: counters by name.
final class TallyMachine implements Machine {
  private static final short VALUE_VERSION = 3;

  final TreeMap<String, Long> tallies = new TreeMap<>();
  final List<EndMarker> markers = new ArrayList<>();
  final TreeMap<String, Answer<Long>> waiting = new TreeMap<>();
  final MachineFactory.Context<TallyMachine> context;
  private int failures;

  TallyMachine(MachineFactory.Context<TallyMachine> context) {
    this.context = context;
  }

  Decision<Long> add(String name) {
    long next = tallies.getOrDefault(name, 0L) + 1;
    return Decision.of(List.of(record(name, next, "")), next)
        .changing(
            () -> {
              Answer<Long> waits = waiting.remove(name);
              if (waits != null) {
                waits.complete(next);
              }
            });
  }

  /// Increments several counters atomically.
  Decision<Long> addAll(List<String> names, String padding) {
    return Decision.of(
        names.stream()
            .map(name -> record(name, tallies.getOrDefault(name, 0L) + 1, padding))
            .toList(),
        (long) names.size());
  }

  Decision<Long> read(String name) {
    return Decision.reply(tallies.getOrDefault(name, 0L));
  }

  /// Completes when this counter is next incremented.
  Decision<Long> awaitNext(String name) {
    Answer<Long> answer = context.answers().open();
    return Decision.later(List.of(), answer).changing(() -> waiting.put(name, answer));
  }

  Decision<Long> addIn(String name, Duration delay) {
    return Decision.reply(0L)
        .changing(() -> context.timers().set(name, delay, (machine, _) -> machine.add(name)));
  }

  /// Like [#addIn], but the timer fails the first time.
  Decision<Long> addInAfterFailure(String name, Duration delay) {
    Command<TallyMachine, Long> command =
        (machine, _) -> {
          if (machine.failures++ == 0) {
            throw new IllegalStateException("on purpose");
          }
          return machine.add(name);
        };
    return Decision.reply(0L).changing(() -> context.timers().set(name, delay, command));
  }

  /// Increments a counter whose name a task computes.
  Decision<Long> addComputed(Supplier<String> name) {
    return Decision.reply(0L)
        .changing(
            () ->
                context
                    .computations()
                    .start(
                        () -> {
                          String found = name.get();
                          Command<TallyMachine, Long> adding = (machine, _) -> machine.add(found);
                          return adding;
                        }));
  }

  Decision<Long> cancel(String name) {
    return Decision.reply(0L).changing(() -> context.timers().cancel(name));
  }

  private static StateRecord record(String name, long tally, String padding) {
    return StateRecord.of(
        OffsetCommitKey.builder().group(name).topic("").partition(0).build(),
        OffsetCommitValue.builder().offset(tally).metadata(padding).build(),
        VALUE_VERSION);
  }

  @Override
  public void apply(StateRecord record, Provenance provenance) {
    String name = ((OffsetCommitKey) record.key()).group();
    @Nullable OffsetCommitValue value = (OffsetCommitValue) record.value();
    if (value == null) {
      tallies.remove(name);
    } else {
      tallies.put(name, value.offset());
    }
  }

  @Override
  public void applyMarker(EndMarker marker, long offset) {
    markers.add(marker);
  }

  @Override
  public void begin(Now now) {}

  @Override
  public Object hardState() {
    return tallies;
  }
}
