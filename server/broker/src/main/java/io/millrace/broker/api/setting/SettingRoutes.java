package io.millrace.broker.api.setting;

import io.millrace.broker.access.Operation;
import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.Guard;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.api.Route;
import io.millrace.broker.settings.LogLevels;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import java.util.List;

/// The APIs that describe and change settings.
public final class SettingRoutes {
  private final LocalController local;
  private final Route<DescribeConfigsRequest> describe;
  private final Route<AlterConfigsRequest> alter;
  private final Route<IncrementalAlterConfigsRequest> alterIncrementally;

  public SettingRoutes(LocalController local, ConfigDescriber describer) {
    this.local = local;
    describe =
        new Route<>(
            new DescribeConfigsHandler(local.metadata(), describer), SettingGuards::describe);
    alter =
        new Route<>(new AlterConfigsHandler(local.runtime(), local.clock()), SettingGuards::alter);
    alterIncrementally =
        new Route<>(
            new IncrementalAlterConfigsHandler(local.runtime(), local.clock()),
            SettingGuards::alterSome);
  }

  public List<Route<?>> atController() {
    return List.of(describe, alter, withLogLevels(alterIncrementally));
  }

  public List<Route<?>> forwarded(ControllerLink link) {
    return List.of(
        link.forwardAndEnforce(alter), withLogLevels(link.forwardAndEnforce(alterIncrementally)));
  }

  /// The routes that a broker serves from its own metadata.
  public List<Route<?>> atBroker() {
    return List.of(
        describe,
        new Route<>(
            new ListConfigResourcesHandler(local.metadata()),
            Guard.cluster(Operation.DESCRIBE_CONFIGS)));
  }

  /// Log levels belong to this process, so their changes never reach the controller.
  private Route<?> withLogLevels(Route<IncrementalAlterConfigsRequest> route) {
    return new Route<>(
        new LogLevelsHandler(local.nodeId(), LogLevels.ofProcess(), route.handler()),
        route.guard());
  }
}
