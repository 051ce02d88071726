package io.millrace.chaos;

/// An injected fault.
///
/// @param text what was done, and to which nodes
/// @param cure heals the fault
record Fault(String text, Cure cure) {
  /// Heals a fault.
  @FunctionalInterface
  interface Cure {
    void apply() throws Exception;
  }

  /// A fault that is already over.
  static Fault past(String text) {
    return new Fault(text, () -> {});
  }
}
