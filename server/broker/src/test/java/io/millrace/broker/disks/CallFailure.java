package io.millrace.broker.disks;

import io.millrace.simulator.SimulatedDisk;
import io.millrace.simulator.SimulatedHost;

/// The ways in which one call of a node fails.
enum CallFailure {
  DISK_ONCE("Input/output error"),
  DISK_FROM_THEN_ON("Input/output error"),
  DISK_FULL("(?i)space|full"),
  SOCKET_ONCE("No buffer space"),
  SOCKET_FROM_THEN_ON("No buffer space");

  /// The last line of a node that ends has to contain this pattern.
  final String cause;

  CallFailure(String cause) {
    this.cause = cause;
  }

  int callsOf(SimulatedHost host) {
    return this == SOCKET_ONCE || this == SOCKET_FROM_THEN_ON
        ? host.net().calls()
        : host.disk().faults().calls();
  }

  void inject(SimulatedHost host, int call) {
    SimulatedDisk disk = host.disk();
    switch (this) {
      case DISK_ONCE, DISK_FROM_THEN_ON -> disk.faults().failCall(call, this != DISK_ONCE);
      case DISK_FULL -> disk.faults().beforeCall(call, () -> disk.setCapacity(disk.usedBytes()));
      case SOCKET_ONCE, SOCKET_FROM_THEN_ON -> host.net().failCall(call, this != SOCKET_ONCE);
    }
  }

  static void heal(SimulatedHost host) {
    host.disk().faults().heal();
    host.disk().setCapacity(1L << 40);
    host.net().failCall(0, false);
  }
}
