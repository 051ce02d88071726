package io.millrace.observe.history;

import java.util.List;
import java.util.stream.LongStream;

/// The values of one metric: the last hour in full, and the last day as means. Values belong to
/// *slots*, which count steps of the wall clock, so the series of all nodes line up.
final class Series {
  static final int STEP_MS = 10_000;
  static final int FINE_SLOTS = 360;

  /// How many steps make one value of the day.
  static final int COARSE_STEPS = 30;

  static final int COARSE_SLOTS = 288;

  private final Ring fine = new Ring(FINE_SLOTS);
  private final Ring coarse = new Ring(COARSE_SLOTS);
  private double sum;
  private int count;

  /// The last slot with a value other than zero.
  private long activeSlot;

  /// The values of the last slots.
  private static final class Ring {
    private final float[] values;
    private long last = -1;

    Ring(int size) {
      values = new float[size];
    }

    void set(long slot, double value) {
      // The wall clock may jump either way.
      long from =
          slot < last || last < 0 ? slot - values.length : Math.max(last, slot - values.length);
      for (long skipped = from + 1; skipped < slot; skipped++) {
        values[Math.floorMod(skipped, values.length)] = Float.NaN;
      }
      values[Math.floorMod(slot, values.length)] = (float) value;
      last = slot;
    }

    double get(long slot) {
      return slot > last || slot <= last - values.length
          ? Double.NaN
          : values[Math.floorMod(slot, values.length)];
    }
  }

  void add(long slot, double value) {
    if (slot / COARSE_STEPS != coarse.last) {
      sum = 0;
      count = 0;
    }
    sum += value;
    count++;
    fine.set(slot, value);
    coarse.set(slot / COARSE_STEPS, sum / count);
    activeSlot = value == 0 ? activeSlot : slot;
  }

  long activeSlot() {
    return activeSlot;
  }

  /// The values of the `length` slots up to `end`, oldest first.
  List<Double> values(boolean isCoarse, long end, int length) {
    Ring ring = isCoarse ? coarse : fine;
    return LongStream.rangeClosed(end - length + 1, end).mapToObj(ring::get).toList();
  }
}
