package io.millrace.broker;

import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.membership.BrokerLifecycle;
import io.millrace.cluster.membership.ControllerRegistrar;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// The membership of a node in its cluster. Follows the metadata, and registers the node as a
/// controller, as a broker, or as both.
final class MembershipPart implements Part {
  /// How long to wait until other brokers have taken over this one's partitions.
  private static final Duration LEAVE_LIMIT = Duration.ofSeconds(20);

  private static final Duration ADMINISTRATOR_LIMIT = Duration.ofSeconds(10);

  private final Node node;
  private final ControllerPart controller;
  private final Optional<ControllerRegistrar> registrar;
  private volatile boolean hasCaughtUp;
  private final Optional<BrokerLifecycle> broker;

  MembershipPart(Node node, ControllerPart controller, Optional<BrokerLifecycle> broker) {
    this.node = node;
    this.controller = controller;
    this.broker = broker;
    this.registrar =
        node.config()
            .quorum()
            .self()
            .filter(_ -> node.config().node().isController())
            .map(
                self ->
                    new ControllerRegistrar(
                        node.host(),
                        controller.metadata(),
                        controller.channel(),
                        self,
                        node.config().network().nodes().controllers().protocol()));
  }

  /// Returns once this node has caught up with the metadata and the controller has unfenced this
  /// broker.
  @Override
  public void start() throws IOException, InterruptedException {
    controller.follow();
    registrar.ifPresent(ControllerRegistrar::start);
    if (broker.isPresent()) {
      broker.get().start();
      broker.get().awaitServing();
      hasCaughtUp = true;
      awaitAdministrator();
      node.settings().warnOfOverridden(controller.metadata().committed());
    }
  }

  /// Passes on the changes that a controller has missed, up to the registration of this process.
  void catchUp(ImageDelta delta, Consumer<ImageDelta> onMissed) {
    if (isCatchingUp()) {
      onMissed.accept(delta);
      if (registrar.orElseThrow().isKnown(delta.after())) {
        hasCaughtUp = true;
      }
    }
  }

  /// Whether this node is a controller that may lack changes from before its start.
  boolean isCatchingUp() {
    return registrar.isPresent() && !hasCaughtUp;
  }

  /// Whether the active controller has accepted this process in all its roles.
  boolean isRegistered() {
    return registrar.map(ControllerRegistrar::isRegistered).orElse(true)
        && broker.map(BrokerLifecycle::isInTouch).orElse(true);
  }

  /// Waits for the initial user, who may authenticate as soon as this node serves. Another node may
  /// be the one to create it, and may fail to.
  private void awaitAdministrator() throws InterruptedException {
    if (node.config().settings().isGiven(BrokerKeys.INITIAL_ADMINISTRATOR)) {
      controller
          .metadata()
          .awaitInForce(
              image -> !image.passwords().byUser().isEmpty(),
              node.host().clock().deadlineIn(ADMINISTRATOR_LIMIT));
    }
  }

  /// All other parts have applied the change, so it is now in effect.
  @Override
  public void onImage(ImageDelta delta) {
    controller.metadata().onImage(delta);
    broker.ifPresent(self -> self.onImage(delta));
  }

  /// Hands this broker's partitions, and the lead of the quorum, over to other nodes, if there are
  /// any.
  @Override
  public void close() throws IOException, InterruptedException {
    if (broker.isPresent()) {
      leave(broker.get());
    }
    if (registrar.isPresent()) {
      registrar.get().close();
    }
    controller.runtime().resign();
  }

  private void leave(BrokerLifecycle self) throws InterruptedException {
    if (!node.isAlone() && node.config().settings().get(BrokerKeys.CONTROLLED_SHUTDOWN_ENABLE)) {
      self.leave(node.host().clock().deadlineIn(LEAVE_LIMIT));
    }
    self.stop();
  }
}
