package io.millrace.broker;

import io.millrace.broker.access.Authorizer;
import io.millrace.broker.api.Route;
import io.millrace.broker.api.access.AccessRoutes;
import io.millrace.broker.audit.AuditQueue;
import io.millrace.broker.config.ListenerSecurity;
import io.millrace.broker.config.NetworkConfig;
import io.millrace.broker.config.PrincipalMappingRules;
import io.millrace.broker.login.NodeCredentials;
import io.millrace.broker.pages.PageAccess;
import io.millrace.broker.pages.WebPasswords;
import io.millrace.broker.request.ApiHandler;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Authorization on a node: the authorizer, the queue of the audit topic, the access to the HTTP
/// pages, and the APIs that describe users, ACLs, quotas and delegation tokens.
final class SecurityPart implements Part {
  private final Optional<AuditQueue> audit;
  private final Optional<Authorizer> authorizer;
  private final Node node;
  private final PrincipalMappingRules webNames;
  private final List<Route<?>> routes = new ArrayList<>();

  SecurityPart(Node node, ControllerPart controller) {
    this.node = node;
    Config settings = node.config().settings();
    NetworkConfig network = node.config().network();
    audit =
        settings
            .find(BrokerKeys.ACCESS_AUDIT_TOPIC)
            .filter(topic -> !topic.isBlank())
            .map(topic -> new AuditQueue(topic.strip()));
    authorizer =
        Authorizer.of(
            settings,
            controller.metadata(),
            refusal -> audit.ifPresent(queue -> queue.offer(refusal)),
            node.host().clock());
    webNames =
        network.web().stream()
            .filter(listener -> listener.security().tls().isPresent())
            .map(listener -> listener.security().names())
            .reduce(ListenerSecurity.NONE.names(), (_, last) -> last);

    if (node.config().node().isBroker()) {
      AccessRoutes access = controller.subjects().access();
      routes.addAll(access.atBroker());
      routes.addAll(access.ofTokens(node.host(), settings, authorizer, controller.link()));
    }
  }

  /// Returns the handlers of routes, each behind its guard if ACLs are on.
  List<ApiHandler<?>> protect(List<Route<?>> all) {
    return all.stream().<ApiHandler<?>>map(route -> route.protect(authorizer)).toList();
  }

  /// The denied requests for the audit topic, if there is one.
  Optional<AuditQueue> audit() {
    return audit;
  }

  Optional<Authorizer> authorizer() {
    return authorizer;
  }

  /// Maps the certificate of an HTTP client to a user.
  PrincipalMappingRules webNames() {
    return webNames;
  }

  /// Controls access to the metrics.
  PageAccess pageAccess(WebPasswords passwords) {
    return new PageAccess(
        node.host(),
        authorizer,
        passwords,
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
    authorizer.ifPresent(acls -> acls.warnOfUnmatchableAcls(delta));
  }
}
