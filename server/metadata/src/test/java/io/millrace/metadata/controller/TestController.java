package io.millrace.metadata.controller;

import io.millrace.host.Entropy;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;

/// Decides commands without a log, on a node that was started with these settings.
public record TestController(Config started) {

  /// Decides without a timestamp.
  public <A> Decision<A> decide(ClusterImage image, Command<A> command, Entropy entropy) {
    return command.decide(new Situation(image, started, entropy, -1));
  }
}
