package io.millrace.broker.api.access;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.ControllerReply;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.api.LocalController;
import io.millrace.config.BrokerConfig;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Notices;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.access.WriteDelegationToken;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.WriteDelegationTokenRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The APIs of authentication, users, ACLs, delegation tokens and quotas.
public final class AccessRoutes {
  private final LocalController local;
  private final LatestMetadata latest;
  private final BrokerConfig config;
  private final Route<AlterUserScramCredentialsRequest> alterUsers;
  private final List<Route<?>> changes = new ArrayList<>();

  /// The routes for ACLs that need no controller.
  private final List<Route<?>> aclQueries;

  private final Route<WriteDelegationTokenRequest> writeToken;

  public AccessRoutes(LocalController local, LatestMetadata latest, BrokerConfig config) {
    this.local = local;
    this.latest = latest;
    this.config = config;
    ControllerRuntime runtime = local.runtime();
    Clock clock = local.clock();
    alterUsers = new Route<>(new AlterUsersHandler(runtime, clock), AccessGuards::alterUsers);
    changes.add(new Route<>(new QuotaHandlers.Alter(runtime, clock), AccessGuards::alterQuotas));
    changes.add(
        new Route<>(
            new MembershipHandlers.Alter(new ControllerReply(runtime, clock)),
            Guard.cluster(Operation.ALTER)));
    if (Authorizer.isConfigured(config.settings())) {
      changes.add(new Route<>(new AclHandlers.Create(runtime, clock), AccessGuards::createRules));
      changes.add(new Route<>(new AclHandlers.Delete(runtime, clock), AccessGuards::deleteRules));
      aclQueries =
          List.of(
              latest.before(
                  new Route<>(
                      new AclHandlers.Describe(local.metadata()),
                      Guard.cluster(Operation.DESCRIBE))));
    } else {
      aclQueries = DisabledAclHandlers.all().stream().<Route<?>>map(AccessRoutes::open).toList();
    }
    writeToken = new Route<>(new WriteTokenHandler(runtime, clock), Guard.nodesOnly());
  }

  private static <Q extends ApiMessage> Route<Q> open(ApiHandler<Q> handler) {
    return new Route<>(handler, Guard.none());
  }

  /// The SASL exchange, which every listener serves.
  public static List<Route<?>> authentication(Clock clock) {
    return List.of(open(new SaslHandshakeHandler()), open(new SaslAuthenticateHandler(clock)));
  }

  public List<Route<?>> atController() {
    List<Route<?>> all = new ArrayList<>(changes);
    all.addAll(aclQueries);
    all.add(writeToken);
    all.add(alterUsers.wrap(handler -> new NodeUserCheck(handler, config)));
    return all;
  }

  public List<Route<?>> forwarded(ControllerLink link) {
    List<Route<?>> all = new ArrayList<>();
    changes.forEach(route -> all.add(link.forwardAndEnforce(route)));
    all.add(
        link.forwardAndEnforce(alterUsers)
            .wrap(handler -> new OneChangePerUser(new NodeUserCheck(handler, config))));
    return all;
  }

  /// The routes that a broker serves from its own metadata.
  public List<Route<?>> atBroker() {
    List<Route<?>> all = new ArrayList<>(aclQueries);
    all.add(
        latest.before(
            new Route<>(
                new DescribeUsersHandler(local.metadata()), Guard.cluster(Operation.DESCRIBE))));
    all.add(
        latest.before(
            new Route<>(
                new QuotaHandlers.Describe(local.metadata()),
                Guard.cluster(Operation.DESCRIBE_CONFIGS))));
    all.add(
        latest.before(
            new Route<>(
                new MembershipHandlers.Describe(local.metadata(), config),
                Guard.cluster(Operation.DESCRIBE))));
    return all;
  }

  /// The route of `millrace whoami`.
  public Route<?> ofCaller(Optional<Authorizer> authorizer) {
    return latest.before(
        open(new DescribeCallerHandler(local.metadata(), authorizer, new Notices(local.clock()))));
  }

  /// The route with which the console learns what to hide from its user.
  public Route<?> ofMask(Optional<Authorizer> authorizer) {
    return latest.before(open(new DescribeMaskHandler(local.metadata(), authorizer)));
  }

  /// The routes for delegation tokens. Their handlers do the authorization, because it depends on
  /// the owner and the renewers of each token.
  public List<Route<?>> ofTokens(Host host, Optional<Authorizer> authorizer, ControllerLink link) {

    return new TokenHandlers(
            host,
            local.metadata(),
            config.settings(),
            authorizer,
            forwardTokenWrites(link).handler())
        .all().stream().<Route<?>>map(handler -> latest.before(open(handler))).toList();
  }

  /// The route through which a broker asks the controller to store a delegation token.
  public Route<WriteDelegationTokenRequest> forwardTokenWrites(ControllerLink link) {
    return link.forward(
        writeToken,
        _ -> ControllerReply.DEFAULT_TIMEOUT_MS,
        (image, request, _) ->
            image.tokens().find(request.tokenId()).isEmpty()
                == (request.change() == WriteDelegationToken.Change.REMOVE.id()));
  }
}
