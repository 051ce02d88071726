package io.millrace.cluster.metadata;

import io.millrace.config.BrokerConfig;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.ExpectedNode;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.NotYetException;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FollowMetadataResponse;
import io.millrace.protocol.message.QuorumMessageRequest;
import io.millrace.protocol.message.QuorumMessageResponse;
import io.millrace.quorum.Joining;
import io.millrace.quorum.QuorumSettings;
import io.millrace.quorum.QuorumTransport;
import io.millrace.quorum.RatisMetadataLog;
import io.millrace.storage.directory.LogDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the metadata log of a real node. A single node has a local file, a voter has the quorum's
/// log, and other nodes follow the voters.
public final class QuorumLogs implements MetadataLogFactory {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumLogs.class);

  /// With a shorter timeout, a pause of the JVM would cost the leader its role.
  private static final Duration SHORTEST_ELECTION_TIMEOUT = Duration.ofMillis(100);

  private static final Duration LONGEST_ELECTION_TIMEOUT = Duration.ofHours(1);

  /// Whether this directory holds a metadata log, of a voter or of a single node.
  public static boolean areIn(Host host, Path directory) throws IOException {
    return LocalMetadataLog.exists(host, directory)
        || host.disk().exists(directory.resolve(QuorumSettings.DIRECTORY));
  }

  @Override
  public Opened open(Host host, BrokerConfig config, LogDirectory directory, ConnectionPool network)
      throws IOException {
    return switch (config.quorum().membership()) {
      case ALONE -> new Opened(alone(host, config, directory), QuorumMessages.NONE);
      case OBSERVER -> new Opened(following(host, config, directory, network), QuorumMessages.NONE);
      case VOTER -> voting(host, config, directory, network, config.quorum().voters());
      case CANDIDATE -> {
        if (!areIn(host, directory.path()) && !isAutoJoining(config)) {
          LOG.info(
              "Node {} follows the metadata once it is one of the voters: millrace cluster"
                  + " add-voter makes it one",
              config.node().id());
        }
        yield voting(host, config, directory, network, List.of());
      }
    };
  }

  /// Refuses to start a quorum node without the settings of its cluster. It would start with no
  /// topics.
  private static LocalMetadataLog alone(Host host, BrokerConfig config, LogDirectory directory)
      throws IOException {
    Path kept = directory.path().resolve(QuorumSettings.DIRECTORY);
    if (host.disk().exists(kept)) {
      throw new IOException(
          "%s holds the metadata of a cluster with several nodes, but this node is started alone. Set controller.quorum.voters or controller.quorum.bootstrap.servers as before"
              .formatted(kept));
    }
    return local(host, config, directory);
  }

  private static LocalMetadataLog local(Host host, BrokerConfig config, LogDirectory directory) {
    return new LocalMetadataLog(
        config.node().id(), host, directory.path(), config.storage().metadataSnapshotBytes());
  }

  private static MetadataLog following(
      Host host, BrokerConfig config, LogDirectory directory, ConnectionPool network) {
    return new FollowedMetadataLog(
        host,
        directory.clusterId(),
        config.quorum().bootstrap(),
        (controller, request, deadline) ->
            (FollowMetadataResponse)
                network.download(controller, ApiKey.FOLLOW_METADATA, (short) 0, request, deadline));
  }

  private static Opened voting(
      Host host,
      BrokerConfig config,
      LogDirectory directory,
      ConnectionPool network,
      List<Quorum.Voter> voters)
      throws IOException {
    Duration timeout = electionTimeout(config);
    QuorumSettings settings = settings(config, directory, voters, timeout);
    QuorumSettings asCandidate = settings(config, directory, List.of(), timeout);
    if (isAutoJoining(config)
        && !LocalMetadataLog.exists(host, directory.path())
        && Joining.isUnused(host, settings)) {
      if (new AutoJoin(host, config, network).tryLeave(directory.clusterId())) {
        Joining.begin(host, asCandidate);
      } else if (voters.isEmpty()) {
        throw new NotYetException(
            "no controller of %s is active, so this node cannot join the quorum. Start a majority of the voters first"
                .formatted(config.quorum().bootstrap()));
      }
    }
    if (Joining.isInProgress(host.disk(), settings.directory())) {
      Joining.checkNotRefused(host.disk(), settings.directory());
      settings = asCandidate;
    }
    if (!RatisMetadataLog.isFormatted(host, settings)) {
      format(host, config, directory, settings);
    }
    LocalMetadataLog.setAside(host, directory.path());
    RatisMetadataLog log =
        RatisMetadataLog.open(host, settings, transport(network, directory.clusterId()));
    log.setLogDirectoryId(directory.directoryId());
    log.setHostGiven(isHostGiven(config));
    return new Opened(
        log,
        new QuorumMessages() {
          @Override
          public ByteBuffer answer(ByteBuffer message) throws IOException, InterruptedException {
            return log.answer(message);
          }

          @Override
          public void onDisconnected() {
            log.onDisconnected();
          }

          @Override
          public void setReadiness(BooleanSupplier condition) {
            log.setReadiness(condition);
          }
        });
  }

  private static boolean isHostGiven(BrokerConfig config) {
    Net.Endpoint listener = config.network().controller().orElseThrow().advertised();
    return Stream.of(BrokerKeys.LISTENERS, BrokerKeys.ADVERTISED_LISTENERS)
        .flatMap(key -> config.settings().find(key).stream())
        .flatMap(List::stream)
        .anyMatch(each -> each.endsWith("://" + listener));
  }

  private static boolean isAutoJoining(BrokerConfig config) {
    return config.settings().get(BrokerKeys.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE);
  }

  private static QuorumSettings settings(
      BrokerConfig config,
      LogDirectory directory,
      List<Quorum.Voter> voters,
      Duration electionTimeout) {
    Quorum.Voter self = config.quorum().self().orElseThrow();
    Net.Endpoint listener = config.network().controller().orElseThrow().advertised();
    return new QuorumSettings(
        self,
        directory.clusterId(),
        directory.path().resolve(QuorumSettings.DIRECTORY),
        voters,
        electionTimeout.dividedBy(2),
        electionTimeout,
        QuorumSettings.DEFAULT_ENTRIES_BETWEEN_SNAPSHOTS,
        new Quorum.Voter(
            self.nodeId(), self.directoryId(), self.listener(), listener.host(), listener.port()));
  }

  /// The configured election timeout, clamped to a range that voters can meet.
  private static Duration electionTimeout(BrokerConfig config) {
    Duration asked = config.quorum().electionTimeout();
    Duration possible =
        Duration.ofMillis(
            Math.clamp(
                asked.toMillis(),
                SHORTEST_ELECTION_TIMEOUT.toMillis(),
                LONGEST_ELECTION_TIMEOUT.toMillis()));
    if (!possible.equals(asked)) {
      LOG.warn(
          "controller.quorum.election.timeout.ms is {}, which is out of range: using {}",
          asked.toMillis(),
          possible.toMillis());
    }
    return possible;
  }

  /// Formats the directory of a voter. A former single node brings its metadata into the quorum
  /// that it starts, but only as the sole initial voter: several new voters could agree on an empty
  /// log without it.
  private static void format(
      Host host, BrokerConfig config, LogDirectory directory, QuorumSettings settings)
      throws IOException {
    if (!LocalMetadataLog.exists(host, directory.path())) {
      RatisMetadataLog.format(host, settings);
      return;
    }
    if (settings.voters().size() != 1) {
      throw new IOException(
          "%s holds the metadata of a node that was alone. Start it once as the only voter (%d@host:port in controller.quorum.voters), then add the others with millrace cluster add-voter"
              .formatted(directory.path(), settings.self().nodeId()));
    }
    MetadataLog.Snapshot image = LastImage.of(local(host, config, directory));
    LOG.info("This node begins a quorum with its metadata up to offset {}", image.offset());
    RatisMetadataLog.format(host, settings, image);
  }

  private static QuorumTransport transport(ConnectionPool network, String clusterId) {
    return (to, message, deadline) -> {
      QuorumMessageRequest request =
          QuorumMessageRequest.builder().clusterId(clusterId).content(message).build();
      Net.Endpoint address = new Net.Endpoint(to.host(), to.port());
      // The response tells whether it is of another cluster, which callers treat differently.
      network.expect(address, new ExpectedNode(null, to.nodeId()));
      QuorumMessageResponse response =
          (QuorumMessageResponse)
              network.call(address, ApiKey.QUORUM_MESSAGE, (short) 0, request, deadline);
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      if (error == ErrorCode.INCONSISTENT_CLUSTER_ID) {
        network.giveUp(address); // The name may resolve to another address next time.
        throw new QuorumTransport.OtherClusterException(
            "node %d belongs to another cluster".formatted(to.nodeId()));
      }
      if (error != ErrorCode.NONE) {
        throw new IOException("voter " + to.nodeId() + " returned " + error);
      }
      return response.content();
    };
  }
}
