package io.millrace.s3;

import io.millrace.host.Host;
import io.millrace.host.StoreAddress;
import io.millrace.host.Tasks;
import io.millrace.simulator.Simulation;
import io.millrace.simulator.StoreFaults.Fault;
import org.junit.jupiter.api.AfterEach;

/// Runs every test with a few seeds. Odd pages are within the contract.
class SimulatedContractTest extends StoreContract {
  private Simulation simulation = new Simulation(0);

  @AfterEach
  void close() {
    simulation.close();
  }

  @Override
  Host host() {
    return simulation.host("node");
  }

  @Override
  String address(String name) {
    return "s3://bucket/" + name;
  }

  @Override
  void run(Tasks.Body body) {
    for (int seed = 0; seed < 4; seed++) {
      simulation.close();
      simulation = new Simulation(seed);
      if (seed > 0) {
        simulation.store(StoreAddress.parse(address("store"))).faults().set(Fault.ODD_PAGES);
      }
      simulation.run(simulation.host("node"), "test", body);
    }
  }
}
