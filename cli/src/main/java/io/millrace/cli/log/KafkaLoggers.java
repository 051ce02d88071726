package io.millrace.cli.log;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The names of Kafka's loggers that runbooks use, each with the loggers here that log the same
/// matters. They are a fixed list, because `kafka-configs.sh` accepts only names that a broker has
/// described.
final class KafkaLoggers {
  /// Each paragraph has packages and classes below `io.millrace` in its first line, and then
  /// Kafka's names for them. `~` stands for `org.apache.kafka`.
  private static final String TABLE =
      """
      listeners.net.RequestLog
      kafka.request.logger kafka.network.RequestChannel$ kafka.network.RequestChannel

      listeners.access
      kafka.authorizer.logger ~.metadata.authorizer ~.metadata.authorizer.StandardAuthorizer

      listeners.net listeners.SecureNet listeners.StoreChanges listeners.request
      kafka.network kafka.network.SocketServer kafka.network.Processor kafka.network.DataPlaneAcceptor
      kafka.network.ConnectionQuotas ~.common.network ~.common.network.Selector
      ~.common.network.SslTransportLayer

      listeners.login listeners.SecureNet listeners.StoreChanges listeners.request
      ~.common.security ~.common.security.authenticator.SaslServerAuthenticator
      ~.common.security.oauthbearer ~.common.security.ssl

      broker cluster listeners config
      kafka.server ~.server kafka.server.BrokerServer kafka.server.KafkaServer

      broker.api
      kafka.server.KafkaApis kafka.server.ControllerApis kafka.server.KafkaRequestHandler

      cluster.membership
      kafka.server.BrokerLifecycleManager ~.server.BrokerLifecycleManager

      listeners.quota listeners.request
      kafka.server.ClientQuotaManager kafka.server.ClientRequestQuotaManager
      kafka.server.ControllerMutationQuotaManager ~.server.quota ~.server.quota.ClientQuotaManager
      ~.server.quota.ClientRequestQuotaManager ~.server.quota.ControllerMutationQuotaManager

      listeners.settings
      kafka.server.DynamicBrokerConfig

      broker.replicas replication
      state.change.logger kafka.cluster kafka.cluster.Partition kafka.server.ReplicaManager

      replication
      kafka.server.ReplicaFetcherThread kafka.server.ReplicaFetcherManager
      kafka.server.AbstractFetcherThread

      metadata.controller
      kafka.controller kafka.controller.KafkaController kafka.server.ControllerServer ~.controller
      ~.controller.QuorumController

      metadata cluster.metadata
      kafka.server.metadata ~.metadata ~.image ~.image.loader.MetadataLoader

      quorum
      kafka.raft ~.raft ~.raft.KafkaRaftClient

      storage
      kafka.log kafka.log.Log kafka.log.UnifiedLog kafka.log.LogManager ~.storage
      ~.storage.internals.log ~.storage.internals.log.UnifiedLog ~.storage.internals.log.LocalLog
      ~.storage.internals.log.LogManager ~.storage.internals.log.LogLoader
      ~.storage.internals.log.ProducerStateManager

      storage.compaction
      kafka.log.LogCleaner kafka.log.Cleaner kafka.log.LogCleanerManager
      ~.storage.internals.log.LogCleaner ~.storage.internals.log.LogCleaner$CleanerThread
      ~.storage.internals.log.Cleaner ~.storage.internals.log.LogCleanerManager

      coordinator
      kafka.coordinator ~.coordinator ~.coordinator.common.runtime.CoordinatorRuntime

      coordinator.group
      kafka.coordinator.group kafka.coordinator.group.GroupCoordinator
      kafka.coordinator.group.GroupMetadataManager ~.coordinator.group
      ~.coordinator.group.GroupCoordinatorService ~.coordinator.group.GroupMetadataManager
      ~.coordinator.group.OffsetMetadataManager

      coordinator.transaction broker.transactions
      kafka.coordinator.transaction kafka.coordinator.transaction.TransactionCoordinator
      kafka.coordinator.transaction.TransactionStateManager ~.coordinator.transaction
      """;

  /// Loggers of earlier versions, each followed by the one that logs its matters now.
  private static final String MOVED =
      """
      broker.access listeners.access
      broker.archive tiering.node
      broker.audit observe.audit
      broker.config config
      broker.history observe.history
      broker.listeners listeners
      broker.login listeners.login
      broker.membership cluster.membership
      broker.metadata cluster.metadata
      broker.net listeners.net
      broker.net.RequestLog listeners.net.RequestLog
      broker.peer cluster.peer
      broker.quota listeners.quota
      broker.request listeners.request
      broker.schemas registry.node
      broker.settings listeners.settings
      broker.shares queue.state
      broker.telemetry observe.telemetry
      broker.topics cluster.topics
      broker.trash undelete
      """;

  private static final String OURS = "io.millrace";

  /// The loggers here, by Kafka's name or an earlier one.
  static final SortedMap<String, List<String>> ALL = parse();

  private KafkaLoggers() {}

  private static SortedMap<String, List<String>> parse() {
    TreeMap<String, List<String>> all = new TreeMap<>();
    all.put("kafka", List.of(OURS));
    all.put("org.apache.kafka", List.of(OURS));
    for (String paragraph : TABLE.split("\n\n", -1)) {
      String[] lines = paragraph.strip().split("\n", 2);
      List<String> ours = new ArrayList<>();
      for (String name : lines[0].split(" ", -1)) {
        ours.add(OURS + "." + name);
      }
      for (String name : lines[1].split("\\s", -1)) {
        all.put(name.replace("~", "org.apache.kafka"), List.copyOf(ours));
      }
    }
    MOVED
        .lines()
        .map(line -> line.split(" ", 2))
        .forEach(names -> all.put(OURS + "." + names[0], List.of(OURS + "." + names[1])));
    return Collections.unmodifiableSortedMap(all);
  }
}
