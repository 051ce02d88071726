package io.millrace.checker;

import java.util.Locale;

/// One event of a history.
///
/// @param index the position in the history, which is the order in real time
/// @param nanos the time on the run's shared clock
/// @param process the process, which does one operation at a time
public record Event(long index, long nanos, int process, Type type, Action action) {

  /// [#FAIL] means that the operation has certainly not taken effect and never will. [#INFO] means
  /// that the outcome is unknown.
  public enum Type {
    INVOKE(0),
    OK(1),
    FAIL(2),
    INFO(3);

    private final byte id;

    Type(int id) {
      this.id = (byte) id;
    }

    /// The id of the type in a file.
    byte id() {
      return id;
    }

    /// The type with that id. Throws `IllegalArgumentException` if there is none.
    static Type forId(byte id) {
      for (Type type : values()) {
        if (type.id == id) {
          return type;
        }
      }
      throw new IllegalArgumentException("there is no type of event with id " + id);
    }
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "#%d %.6fs p%d %s %s", index, nanos / 1e9, process, type, action);
  }
}
