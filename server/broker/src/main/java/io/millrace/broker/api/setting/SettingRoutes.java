package io.millrace.broker.api.setting;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.api.LocalController;
import io.millrace.config.BrokerConfig;
import io.millrace.listeners.StoreChanges;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.listeners.settings.LogLevels;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import java.util.List;

/// The APIs that describe and change settings.
public final class SettingRoutes {
  private final LocalController local;
  private final LatestMetadata latest;
  private final NodeSecurityChecks controllerChecks;
  private final NodeSecurityChecks brokerChecks;
  private final Route<DescribeConfigsRequest> describe;
  private final Route<AlterConfigsRequest> alter;
  private final Route<IncrementalAlterConfigsRequest> alterIncrementally;

  /// @param stores the key stores of this node, whose changes it checks itself
  public SettingRoutes(
      LocalController local,
      LatestMetadata latest,
      ConfigDescriber describer,
      BrokerConfig config,
      StoreChanges stores) {
    this.local = local;
    this.latest = latest;
    controllerChecks = new NodeSecurityChecks(config, local.metadata(), stores, true);
    brokerChecks = new NodeSecurityChecks(config, local.metadata(), stores, false);
    describe =
        latest.before(
            new Route<>(
                new DescribeConfigsHandler(
                    local.metadata(), describer, Runtime.getRuntime().maxMemory() / 8),
                SettingGuards::describe));
    alter =
        new Route<>(new AlterConfigsHandler(local.runtime(), local.clock()), SettingGuards::alter);
    alterIncrementally =
        new Route<>(
            new IncrementalAlterConfigsHandler(local.runtime(), local.clock()),
            SettingGuards::alterSome);
  }

  public List<Route<?>> atController() {
    return List.of(
        describe,
        CheckedSettings.whole(alter, controllerChecks),
        CheckedSettings.incremental(withLogLevels(alterIncrementally), controllerChecks));
  }

  public List<Route<?>> forwarded(ControllerLink link) {
    return List.of(
        CheckedSettings.whole(link.forwardAndEnforce(alter), brokerChecks),
        CheckedSettings.incremental(
            withLogLevels(link.forwardAndEnforce(alterIncrementally)), brokerChecks));
  }

  /// The routes that a broker serves from its own metadata.
  public List<Route<?>> atBroker() {
    return List.of(
        describe,
        latest.before(
            new Route<>(
                new ListConfigResourcesHandler(local.metadata()),
                Guard.cluster(Operation.DESCRIBE_CONFIGS))));
  }

  /// Log levels belong to this process, so their changes never reach the controller.
  private Route<IncrementalAlterConfigsRequest> withLogLevels(
      Route<IncrementalAlterConfigsRequest> route) {
    return new Route<>(
        new LogLevelsHandler(local.nodeId(), LogLevels.ofProcess(), route.handler()),
        route.guard());
  }
}
