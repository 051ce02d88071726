package io.millrace.broker;

import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A program with a host of its own. It can be started, asked to stop, suspended and killed.
public final class SimulatedProgram {
  private final Simulation simulation;
  private final SimulatedHost host;
  private final Body body;
  private boolean isRunning;
  private long stopNanos;

  /// One run of the program.
  public interface Body {
    void run(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException;
  }

  public SimulatedProgram(Simulation simulation, String hostName, Body body) {
    this.simulation = simulation;
    this.host = simulation.host(hostName);
    this.body = body;
  }

  public static boolean haveEnded(List<SimulatedProgram> programs) {
    for (SimulatedProgram program : programs) {
      if (program.isRunning) {
        return false;
      }
    }
    return true;
  }

  /// Ensures that the program is running and not stopping. A run that is stopping is killed first.
  public void start() {
    if (isRunning && stopNanos == Long.MAX_VALUE) {
      return;
    }
    kill();
    isRunning = true;
    stopNanos = Long.MAX_VALUE;
    host.tasks()
        .start(
            "program",
            () -> {
              body.run(host, () -> simulation.nanos() >= stopNanos);
              isRunning = false;
            });
  }

  public void stop() {
    stopIn(Duration.ZERO);
  }

  void stopIn(Duration delay) {
    stopNanos = Math.min(stopNanos, simulation.nanos() + delay.toNanos());
  }

  public void kill() {
    if (isRunning) {
      host.kill();
      host.restart();
      isRunning = false;
    }
  }

  /// Suspends the process for longer than the session of a group member.
  void suspend() {
    if (!isRunning || host.isPaused()) {
      return;
    }
    host.pause();
    int incarnation = host.incarnation();
    SimulatedHost timer = simulation.host("timer");
    timer
        .tasks()
        .start(
            "resume",
            () -> {
              timer.clock().sleep(ProductGroup.SESSION.plusSeconds(2));
              if (host.incarnation() == incarnation) {
                host.resume();
              }
            });
  }
}
