package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.cluster.Cluster;
import io.millrace.host.Deadline;
import java.io.IOException;
import java.time.Duration;

/// `cub kafka-ready` and `ub kafka-ready` of Confluent's images: waits for a number of brokers.
final class ReadyTool {
  private static final Duration POLL = Duration.ofMillis(250);

  private ReadyTool() {}

  static int run(Invocation call) throws IOException {
    var _ = call.subcommand("kafka-ready");
    Flags flags =
        new Flags(
            call.afterSubcommand(),
            "bootstrap-server|bootstrap-servers|bootstrap_broker_list|b= command-config|config|c=",
            2);
    if (flags.operands().size() != 2) {
      throw new IllegalArgumentException(
          "usage: kafka-ready -b HOST:PORT [-c FILE] BROKERS SECONDS");
    }
    long expected = Flags.number("BROKERS", flags.operands().get(0), 0, Integer.MAX_VALUE);
    Duration limit =
        Duration.ofSeconds(Flags.number("SECONDS", flags.operands().get(1), 0, Integer.MAX_VALUE));
    Deadline deadline = Deadline.after(System.nanoTime(), limit);
    try (Cluster cluster = Target.of(call, flags).cluster(limit)) {
      for (int found = cluster.nodes().size(); found < expected; found = cluster.nodes().size()) {
        if (deadline.hasPassed(System.nanoTime())) {
          call.say(
              "expected %d brokers, but found only %d in %d s"
                  .formatted(expected, found, limit.toSeconds()));
          return ClientCommand.FAILED;
        }
        Thread.sleep(POLL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for brokers", e);
    }
    return ClientCommand.OK;
  }
}
