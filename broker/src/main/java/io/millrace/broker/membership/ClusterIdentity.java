package io.millrace.broker.membership;

import io.millrace.broker.config.BrokerConfig;
import io.millrace.broker.config.QuorumConfig;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out which cluster a new data directory belongs to, so that operators need not format
/// directories or hand out ids.
///
/// The first voters of a cluster all derive its id from the list of voters, which each was given. A
/// node that joins later asks them. A node that is alone makes an id of its own.
public final class ClusterIdentity {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterIdentity.class);

  private static final String META_PROPERTIES = "meta.properties";
  private static final Duration ATTEMPT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(200);

  /// The time without an answer after which the log says what may be missing.
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private static final Duration REMINDER = Duration.ofMinutes(1);

  /// Asks a controller for its cluster, and for no records: all metadata of a large cluster may
  /// take longer than [#ATTEMPT].
  static final FollowMetadataRequest QUESTION =
      FollowMetadataRequest.builder().clusterId(null).offset(Long.MAX_VALUE).build();

  private ClusterIdentity() {}

  /// The id for a new directory, or the one that the directory must have. Empty if the directory
  /// decides.
  public static Optional<String> of(Host host, BrokerConfig config, ConnectionPool network)
      throws IOException, InterruptedException {
    Optional<String> given = config.node().clusterId();
    boolean isNew =
        !host.disk().exists(config.storage().metadataDirectory().resolve(META_PROPERTIES));
    if (given.isPresent() || !isNew) {
      return given;
    }
    QuorumConfig quorum = config.quorum();
    return switch (quorum.membership()) {
      case ALONE -> Optional.empty();
      // Without its disk, a lone voter must not pass for the old cluster.
      case VOTER -> quorum.voters().size() == 1 ? Optional.empty() : Optional.of(derived(quorum));
      case CANDIDATE, OBSERVER -> Optional.of(ask(host, config, network));
    };
  }

  private static String derived(QuorumConfig quorum) {
    StringBuilder voters = new StringBuilder();
    for (Quorum.Voter voter : quorum.voters()) {
      voters.append(voter.nodeId() + "@" + voter.host() + ":" + voter.port() + ",");
    }
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256")
              .digest(voters.toString().getBytes(StandardCharsets.UTF_8));
      ByteBuffer bits = ByteBuffer.wrap(hash);
      // The form of a random id of type 4, whose text never begins with a dash.
      long high = (bits.getLong() & 0x7fff_ffff_ffff_0fffL) | 0x4000L;
      long low = (bits.getLong() & 0x3fff_ffff_ffff_ffffL) | 0x8000_0000_0000_0000L;
      return new Uuid(high, low).toString();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /// Throws `IOException` if the node votes in the cluster. It has forgotten its votes, and may
  /// have held one of only two copies of committed records.
  private static String ask(Host host, BrokerConfig config, ConnectionPool network)
      throws IOException, InterruptedException {
    boolean isTold = false;
    Deadline patience = host.clock().deadlineIn(PATIENCE);
    while (true) {
      for (Net.Endpoint controller : config.quorum().bootstrap()) {
        FollowMetadataResponse response;
        try {
          response =
              (FollowMetadataResponse)
                  network.call(
                      controller,
                      ApiKey.FOLLOW_METADATA,
                      (short) 0,
                      QUESTION,
                      host.clock().deadlineIn(ATTEMPT));
        } catch (IOException e) {
          if (!isTold) {
            LOG.info(
                "Waiting for a controller that says which cluster this is: {}", e.getMessage());
            isTold = true;
          }
          continue;
        }
        if (response.voters().stream().anyMatch(each -> each.nodeId() == config.node().id())) {
          throw new IOException(
              "node %d votes in the metadata quorum, says %s:%d, but %s is empty: what it held is lost. Remove the node from the voters (kafka-metadata-quorum remove-controller), start it again, and add it with millrace cluster add-voter"
                  .formatted(
                      config.node().id(),
                      controller.host(),
                      controller.port(),
                      config.storage().metadataDirectory()));
        }
        return response.clusterId();
      }
      if (host.clock().isPast(patience)) {
        LOG.warn(whatIsMissing(config));
        patience = host.clock().deadlineIn(REMINDER);
      }
      host.clock().sleep(PAUSE);
    }
  }

  /// With Kafka, an operator formats the directories and so decides who begins a quorum. Here the
  /// settings decide. Nodes that only have addresses to ask wait for each other.
  static String whatIsMissing(BrokerConfig config) {
    QuorumConfig quorum = config.quorum();
    String asked =
        "No controller answers at "
            + String.join(", ", quorum.bootstrap().stream().map(Net.Endpoint::toString).toList());
    if (quorum.membership() != QuorumConfig.Membership.CANDIDATE) {
      return asked + ". This broker waits for one";
    }
    Quorum.Voter self = quorum.self().orElseThrow();
    String own = self.nodeId() + "@" + new Net.Endpoint(self.host(), self.port());
    return asked
        + ". A new cluster needs to be told who begins it: in place of"
        + " controller.quorum.bootstrap.servers, give all its first controllers the same"
        + " controller.quorum.voters="
        + own
        + ",<id>@<host>:<port>,... or give only this one controller.quorum.voters="
        + own
        + " and add the others with 'millrace cluster add-voter'";
  }
}
