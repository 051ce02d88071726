package io.millrace.cluster.membership;

import io.millrace.config.BrokerConfig;
import io.millrace.config.QuorumConfig;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import io.millrace.security.sasl.LoginException;
import io.millrace.security.tls.TlsException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines which cluster a new data directory belongs to, so that operators need not format
/// directories or hand out ids.
///
/// The id is random, so that controllers that start without their disks are never mistaken for
/// their former cluster. The initial voter with the lowest node id chooses it, unless another voter
/// already has one. All other nodes ask for it. A single node chooses its own.
public final class ClusterIdentity {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterIdentity.class);

  private static final String META_PROPERTIES = "meta.properties";
  private static final Duration ATTEMPT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration QUICK_PAUSE = Duration.ofMillis(50);

  /// How long to wait for a response before logging what may be missing.
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private static final Duration REMINDER = Duration.ofMinutes(1);

  /// How long a refusal counts once the voters are unreachable. The operator may be restarting them
  /// to correct their settings. But voters with emptied directories do not listen either, until the
  /// first has chosen an id.
  private static final Duration REFUSAL_EXPIRY = Duration.ofSeconds(30);

  /// Asks a controller for its cluster id but no records: fetching all metadata of a large cluster
  /// may take longer than [#ATTEMPT].
  static final FollowMetadataRequest QUESTION =
      FollowMetadataRequest.builder().clusterId(null).offset(Long.MAX_VALUE).build();

  private static final String CHECK_SUPER_USERS =
      ". Check that the controllers have this node's user in super.users";

  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile("Received fatal alert: (\\w*certificate|unknown_ca)");

  /// A controller runs, and has responded with an error.
  private static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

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
      case VOTER -> askVoters(host, config, address -> askOne(host, network, address));
      case CANDIDATE, OBSERVER -> Optional.of(ask(host, config, network));
    };
  }

  interface Controllers {
    FollowMetadataResponse ask(Net.Endpoint address) throws IOException, InterruptedException;
  }

  /// A voter that has lost its directory gets the id too. The quorum then rejects it.
  static Optional<String> askVoters(Host host, BrokerConfig config, Controllers controllers)
      throws InterruptedException {
    List<Quorum.Voter> voters = config.quorum().voters();
    Quorum.Voter first = voters.getFirst();
    Deadline patience = host.clock().deadlineIn(PATIENCE);
    String refusal = null;
    Deadline refusalEnd = Deadline.NEVER;
    while (true) {
      String problem = "";
      String tlsProblem = null;
      for (Quorum.Voter voter : voters.reversed()) {
        try {
          if (voter.nodeId() != config.node().id()) {
            Net.Endpoint address = new Net.Endpoint(voter.host(), voter.port());
            return Optional.of(controllers.ask(address).clusterId());
          }
        } catch (IOException e) {
          problem = String.valueOf(e.getMessage());
          Optional<String> reason = refusalIn(e);
          if (reason.isPresent()) {
            refusal = reason.get();
            refusalEnd = host.clock().deadlineIn(REFUSAL_EXPIRY);
          } else if (e instanceof TlsException || e instanceof SSLException) {
            tlsProblem = problem;
          }
        }
      }
      if (host.clock().isPast(refusalEnd)) {
        refusal = null;
      }
      // A voter that responds has a cluster id, so this node must not choose another.
      if (refusal == null && first.nodeId() == config.node().id()) {
        if (tlsProblem != null) {
          LOG.warn(
              "This node chooses a new cluster id, because it cannot ask the other voters: {}. If"
                  + " they have a cluster, correct the TLS settings and empty this node's"
                  + " directories again",
              tlsProblem);
        }
        return Optional.empty();
      }
      if (refusal != null && host.clock().isPast(patience)) {
        LOG.warn(
            "Waiting for a voter that says which cluster this is: {}. To start a new cluster, set cluster.id",
            refusal);
        patience = host.clock().deadlineIn(REMINDER);
      } else if (host.clock().isPast(patience)) {
        LOG.info(
            "The first start of a quorum needs all of its voters. Waiting for node {} at {}:{},"
                + " which chooses the cluster id: {}",
            first.nodeId(),
            first.host(),
            first.port(),
            problem);
        patience = host.clock().deadlineIn(REMINDER);
      }
      host.clock().sleep(QUICK_PAUSE);
    }
  }

  /// The reason, if the failure shows that a running voter has refused this node.
  private static Optional<String> refusalIn(IOException failure) {
    if (failure instanceof RefusedException) {
      return Optional.of(failure.getMessage() + CHECK_SUPER_USERS);
    }
    return failure instanceof LoginException || rejectsCertificate(failure)
        ? Optional.of(String.valueOf(failure.getMessage()))
        : Optional.empty();
  }

  /// Other TLS failures prove no voter: a router may send an alert while its backend is down.
  private static boolean rejectsCertificate(IOException failure) {
    return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(each -> CERTIFICATE_ALERT.matcher(String.valueOf(each.getMessage())).find());
  }

  private static FollowMetadataResponse askOne(
      Host host, ConnectionPool network, Net.Endpoint controller)
      throws IOException, InterruptedException {
    FollowMetadataResponse response =
        (FollowMetadataResponse)
            network.call(
                controller,
                ApiKey.FOLLOW_METADATA,
                (short) 0,
                QUESTION,
                host.clock().deadlineIn(ATTEMPT));
    if (response.errorCode() != ErrorCode.NONE.code()) {
      throw new RefusedException(
          controller + " returned " + ErrorCode.forCode(response.errorCode()));
    }
    return response;
  }

  /// Throws `IOException` if the node is a voter of the cluster. It has forgotten its votes, and
  /// may have held one of only two copies of committed records.
  private static String ask(Host host, BrokerConfig config, ConnectionPool network)
      throws IOException, InterruptedException {
    boolean isTold = false;
    Deadline patience = host.clock().deadlineIn(PATIENCE);
    while (true) {
      String problem = whatIsMissing(config);
      for (Net.Endpoint controller : config.quorum().bootstrap()) {
        FollowMetadataResponse response;
        try {
          response = askOne(host, network, controller);
        } catch (IOException e) {
          if (e instanceof RefusedException) {
            problem = e.getMessage() + CHECK_SUPER_USERS;
          }
          if (!isTold) {
            LOG.info(
                "Waiting for a controller that says which cluster this is: {}", e.getMessage());
            isTold = true;
          }
          continue;
        }
        boolean rejoins =
            config.node().isController()
                && config.settings().get(BrokerKeys.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE);
        if (!rejoins && config.node().isController() && response.voters().isEmpty()) {
          problem = "%s does not know the voters yet, so this node waits".formatted(controller);
          continue;
        }
        if (!rejoins
            && response.voters().stream().anyMatch(each -> each.nodeId() == config.node().id())) {
          throw new IOException(
              "node %d votes in the metadata quorum, says %s:%d, but %s is empty: what it held is lost. Start it with controller.quorum.auto.join.enable=true. Or remove it with millrace cluster remove-voter, start it again, and add it with millrace cluster add-voter. If that voter is another machine that still runs, give this one a node.id of its own instead"
                  .formatted(
                      config.node().id(),
                      controller.host(),
                      controller.port(),
                      config.storage().metadataDirectory()));
        }
        return response.clusterId();
      }
      if (host.clock().isPast(patience)) {
        LOG.warn(problem);
        patience = host.clock().deadlineIn(REMINDER);
      }
      host.clock().sleep(PAUSE);
    }
  }

  /// With Kafka, an operator formats the directories and so decides which nodes start a quorum.
  /// Here the settings decide. Nodes that have only bootstrap servers wait for each other.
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
