package io.millrace.broker;

import io.millrace.broker.api.access.AccessRoutes;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.config.ListenerSecurity;
import io.millrace.config.NetworkConfig;
import io.millrace.config.PrincipalMappingRules;
import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.login.NodeCredentials;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.pages.PageAccess;
import io.millrace.listeners.pages.WebPasswords;
import io.millrace.listeners.pages.WebTokens;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Authorization on a node: the authorizer, the access to the HTTP pages, and the APIs that
/// describe users, ACLs, quotas and delegation tokens.
final class SecurityPart implements Part {

  private final Optional<Authorizer> authorizer;
  private final Node node;
  private final PrincipalMappingRules webNames;
  private final List<Route<?>> routes = new ArrayList<>();
  private final AtomicBoolean isFirstImage = new AtomicBoolean(true);

  SecurityPart(Node node, ControllerPart controller, Hooks hooks) {
    this.node = node;
    Config settings = node.config().settings();
    NetworkConfig network = node.config().network();

    authorizer =
        Authorizer.of(
            settings,
            controller.metadata(),
            denial -> hooks.denials().forEach(listener -> listener.accept(denial)),
            node.host().clock());
    webNames =
        network.web().stream()
            .filter(listener -> listener.security().tls().isPresent())
            .map(listener -> listener.security().names())
            .reduce(ListenerSecurity.NONE.names(), (_, last) -> last);

    if (node.config().node().isBroker()) {
      AccessRoutes access = controller.subjects().access();
      routes.addAll(access.atBroker());
      routes.add(access.ofCaller(authorizer));
      routes.add(access.ofMask(authorizer));
      routes.addAll(access.ofTokens(node.host(), authorizer, controller.link()));
    }
  }

  /// Returns the handlers of routes, each behind its guard if ACLs are on.
  List<ApiHandler<?>> protect(List<Route<?>> all) {
    return all.stream().<ApiHandler<?>>map(route -> route.protect(authorizer)).toList();
  }

  /// Only a controller listener accepts requests before the node has the metadata.
  void awaitAcls(Supplier<Optional<Principal>> ownPrincipal, BooleanSupplier areLoaded) {
    authorizer.ifPresent(
        acls -> ownPrincipal.get().ifPresent(own -> acls.awaitAcls(own, areLoaded)));
  }

  Optional<Authorizer> authorizer() {
    return authorizer;
  }

  /// Maps the certificate of an HTTP client to a user.
  PrincipalMappingRules webNames() {
    return webNames;
  }

  /// Controls access to the metrics.
  PageAccess pageAccess(WebPasswords passwords, WebTokens tokens) {
    return new PageAccess(
        node.host(),
        authorizer,
        passwords,
        tokens,
        NodeCredentials.of(node.config().network().nodes()),
        webNames,
        node.config().settings().get(BrokerKeys.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS));
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }

  @Override
  public void onImage(ImageDelta delta) {
    if (isFirstImage.getAndSet(false) && delta.after().offset() >= 0) {
      authorizer.ifPresent(Authorizer::noteStoredAcls);
    }
    authorizer.ifPresent(acls -> acls.warnOfUnmatchableAcls(delta));
  }
}
