package io.millrace.cluster.membership;

import io.millrace.host.Host;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.LeadershipListener;
import io.millrace.metadata.controller.config.FinalizeFeatures;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets the initial feature levels of a new cluster, when a node becomes its active controller.
public final class InitialFeatures implements LeadershipListener {
  private static final Logger LOG = LoggerFactory.getLogger(InitialFeatures.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Host host;
  private final ControllerRuntime controller;

  public InitialFeatures(Host host, ControllerRuntime controller) {
    this.host = host;
    this.controller = controller;
  }

  @Override
  public void onLeading(int epoch) {
    host.tasks().start("initial features", this::finalizeLevels);
  }

  private void finalizeLevels() throws InterruptedException {
    try {
      controller.submit(
          new FinalizeFeatures(SupportedFeatures.initialLevels()),
          host.clock().deadlineIn(TIMEOUT));
    } catch (CommandFailedException e) {
      // The next leader does it.
      LOG.info("The initial feature levels were not set: {}", e.getMessage());
    }
  }

  @Override
  public void onNotLeading() {}
}
