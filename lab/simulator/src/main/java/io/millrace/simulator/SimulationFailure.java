package io.millrace.simulator;

/// A simulation failed: a task threw, all tasks are blocked for good, or it ran too long. The
/// message includes the seed that reproduces the run.
public final class SimulationFailure extends AssertionError {
  private static final long serialVersionUID = 1L;

  SimulationFailure(String message, Throwable cause) {
    super(message, cause);
  }

  SimulationFailure(String message) {
    super(message);
  }
}
