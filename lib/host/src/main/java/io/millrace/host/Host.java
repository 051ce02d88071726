package io.millrace.host;

/// The machine that a node runs on. Broker code accesses time, randomness, threads, files and
/// sockets only through this interface, so that a simulated host can run a whole cluster from one
/// seed.
///
/// Further rules keep a run deterministic. Every timed wait goes through [Clock]. Locks come from
/// `java.util.concurrent`, and nothing inside `synchronized` can park. Nothing iterates over
/// `Set.of`, `Map.of`, or hash collections whose keys hash by identity, as enums do. Nothing uses
/// the common pool.
public interface Host {
  Clock clock();

  Entropy entropy();

  Tasks tasks();

  Disk disk();

  Net net();

  default Http http() {
    return Http.NONE;
  }

  default Stores stores() {
    return Stores.NONE;
  }

  /// This host with another clock.
  default Host with(Clock other) {
    return new Doors(other, entropy(), tasks(), disk(), net(), http(), stores());
  }

  /// This host with other random numbers.
  default Host with(Entropy other) {
    return new Doors(clock(), other, tasks(), disk(), net(), http(), stores());
  }

  /// This host with other tasks.
  default Host with(Tasks other) {
    return new Doors(clock(), entropy(), other, disk(), net(), http(), stores());
  }

  /// This host with another disk.
  default Host with(Disk other) {
    return new Doors(clock(), entropy(), tasks(), other, net(), http(), stores());
  }

  /// This host with another network.
  default Host with(Net other) {
    return new Doors(clock(), entropy(), tasks(), disk(), other, http(), stores());
  }

  /// This host with another HTTP client.
  default Host withHttp(Http other) {
    return new Doors(clock(), entropy(), tasks(), disk(), net(), other, stores());
  }

  /// This host with other object stores.
  default Host withStores(Stores other) {
    return new Doors(clock(), entropy(), tasks(), disk(), net(), http(), other);
  }
}
