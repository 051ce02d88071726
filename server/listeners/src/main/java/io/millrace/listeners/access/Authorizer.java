package io.millrace.listeners.access;

import io.millrace.host.Clock;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.login.RecentAllows;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Notices;
import io.millrace.metadata.Acl;
import io.millrace.metadata.Acls;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.identity.Memberships;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authorizes operations by the ACLs in the metadata, with the exceptions that `super.users` and
/// `allow.everyone.if.no.acl.found` configure.
public final class Authorizer {
  private static final Logger LOG = LoggerFactory.getLogger(Authorizer.class);
  private static final int MAX_WARNINGS = 20;

  private final CommittedMetadata metadata;
  private final SuperUsers superUsers;
  private final boolean isOpenWithoutRules;
  private final Notices refusals;
  private final Consumer<Denial> audit;
  private final Clock clock;

  /// The most recently used ACLs. The index is rebuilt when the ACLs in the metadata change.
  private volatile Arranged arranged = new Arranged(ClusterImage.EMPTY.accessRules());

  private record Arranged(Acls rules, AclIndex index) {
    Arranged(Acls rules) {
      this(rules, new AclIndex(rules.byId().values()));
    }
  }

  private volatile BooleanSupplier hasLoadedAcls = () -> true;
  private volatile boolean hasStoredAcls;

  private volatile Version version = new Version(ClusterImage.EMPTY);

  /// A state of all metadata that a decision depends on.
  ///
  /// @param stamp stands for it in [RecentAllows], so that idle connections keep no old metadata
  private record Version(Acls rules, Memberships memberships, Object stamp) {
    Version(ClusterImage image) {
      this(image.accessRules(), image.memberships(), new Object());
    }
  }

  private Authorizer(
      CommittedMetadata metadata,
      SuperUsers superUsers,
      boolean isOpenWithoutRules,
      Consumer<Denial> audit,
      Clock clock) {
    this.metadata = metadata;
    this.superUsers = superUsers;
    this.isOpenWithoutRules = isOpenWithoutRules;
    this.refusals = new Notices(clock, LOG);
    this.audit = audit;
    this.clock = clock;
  }

  /// Returns the configured authorizer; empty if ACLs are off.
  ///
  /// @param audit receives every denial, whereas the log shows each only once a minute
  public static Optional<Authorizer> of(
      Config settings, CommittedMetadata metadata, Consumer<Denial> audit, Clock clock) {

    if (!isConfigured(settings)) {
      return Optional.empty();
    }
    SuperUsers superUsers = new SuperUsers(settings.get(BrokerKeys.SUPER_USERS));

    return Optional.of(
        new Authorizer(
            metadata,
            superUsers,
            settings.get(BrokerKeys.ALLOW_EVERYONE_IF_NO_ACL_FOUND),
            audit,
            clock));
  }

  /// Whether the settings turn ACLs on.
  public static boolean isConfigured(Config settings) {
    return !settings.get(BrokerKeys.AUTHORIZER_CLASS_NAME).isBlank();
  }

  /// Admits only super users until this node has the current ACLs, as Kafka does. The ACLs arrive
  /// in requests of nodes, so that is not possible if these rely on
  /// `allow.everyone.if.no.acl.found`.
  ///
  /// @param node the principal with which this node calls other controllers
  public void awaitAcls(Principal node, BooleanSupplier areLoaded) {
    if (!isOpenWithoutRules || isConfiguredSuperUser(node)) {
      hasLoadedAcls = areLoaded;
    } else {
      LOG.warn(
          "allow.everyone.if.no.acl.found opens the controller listener to all its users until this node has loaded the ACLs. To prevent that, add all nodes to super.users; this one is {}",
          node);
    }
  }

  /// Ignores the stored members of groups, which may be as outdated as the ACLs.
  private boolean isConfiguredSuperUser(Principal principal) {
    var noGroups = ClusterImage.EMPTY.memberships().of(principal.name());
    return superUsers
        .find(new Requester(principal.toString(), principal.groups(), noGroups, ""))
        .isPresent();
  }

  /// Notes that this node has read the ACLs that it had before its restart.
  public void noteStoredAcls() {
    hasStoredAcls = true;
  }

  /// Like [#mustWait], for what has to work while the quorum has no leader: its own messages, and
  /// the metrics. The ACLs from before the restart decide these.
  public boolean mustWaitWithoutLeader(Principal principal) {
    return !hasStoredAcls && mustWait(principal);
  }

  /// Whether the sender has to try again when this node has the ACLs. A denial would end a broker.
  public boolean mustWait(Principal principal) {
    if (hasLoadedAcls.getAsBoolean()
        || principal.hasNodeRights()
        || isConfiguredSuperUser(principal)) {
      return false;
    }
    String line =
        "%s has to wait until this node has loaded the ACLs. If it is a controller, add it to super.users, or they may never arrive"
            .formatted(principal);
    refusals.log(line, line);
    return true;
  }

  /// Returns the permissions of a request's sender.
  public Permissions of(Caller caller) {
    return new Permissions(
        this, caller.principal(), caller.address().host(), caller.authentication().recentAllows());
  }

  /// Returns the permissions of a user who connects from `host`.
  public Permissions of(Principal principal, String host) {
    return new Permissions(this, principal, host, new RecentAllows());
  }

  /// Returns the principal by which a user has all permissions.
  public Optional<String> superUser(Principal principal) {
    return principal.hasNodeRights()
        ? Optional.of(principal.toString())
        : superUsers.find(requester(principal, ""));
  }

  /// Counts the ACLs for a user, its groups, or all users.
  public int countAcls(Principal principal) {
    Requester requester = requester(principal, "");
    return (int)
        metadata.committed().accessRules().byId().values().stream()
            .filter(
                acl -> requester.is(acl.principal()) || acl.principal().equals(AclIndex.EVERYBODY))
            .count();
  }

  private Requester requester(Principal principal, String host) {
    return new Requester(
        principal.toString(),
        principal.groups(),
        metadata.committed().memberships().of(principal.name()),
        host);
  }

  /// The group whose ACL has decided, as `Group:ops`.
  private static Optional<String> decidingGroup(AclIndex.Found found) {
    return found.deciding().filter(Acl::isForGroup).map(Acl::principal);
  }

  /// Like [#allows], and remembers an allow for the sender's connection.
  boolean decide(Permissions of, Operation operation, ResourceType type, String name) {
    if (of.principal().hasNodeRights()) {
      return true;
    }
    // The stamp is taken first, so that a change during the decision outdates it.
    Object stamp = stamp();
    var question = new RecentAllows.Question(operation.id(), type.id(), name);
    if (of.recent().contains(stamp, of.principal(), of.host(), question)) {
      return true;
    }
    boolean isAllowed = allows(of.principal(), of.host(), operation, type, name);
    if (isAllowed) {
      of.recent().add(stamp, of.principal(), of.host(), question);
    }
    return isAllowed;
  }

  @SuppressWarnings("ReferenceEquality") // unchanged parts of an image are the same objects
  private Object stamp() {
    ClusterImage now = metadata.committed();
    Version known = version;
    if (known.rules() != now.accessRules() || known.memberships() != now.memberships()) {
      known = new Version(now);
      version = known;
    }
    return known.stamp();
  }

  boolean allows(
      Principal principal, String host, Operation operation, ResourceType type, String name) {
    Requester requester = requester(principal, host);
    if (principal.hasNodeRights() || superUsers.find(requester).isPresent()) {
      return true;
    }

    AclIndex.Found found = index().find(requester, operation, type, name);
    return found.isAllowed() || (isOpenWithoutRules && !found.hasAcls());
  }

  boolean allowsSomewhere(
      Principal principal, String host, Operation operation, ResourceType type) {
    // Only wildcard ACLs match the empty name.
    return allows(principal, host, operation, type, "")
        || index().isAllowedSomewhere(requester(principal, host), operation, type);
  }

  void noteAllowed(
      Principal principal, String host, Operation operation, ResourceType type, String name) {
    if (LOG.isDebugEnabled()) {
      Optional<String> group =
          superUser(principal)
              .or(
                  () ->
                      decidingGroup(
                          index().find(requester(principal, host), operation, type, name)))
              .filter(each -> each.startsWith(Memberships.PREFIX));
      LOG.debug(
          "Allowed: {} from {} may {} {}{}",
          principal,
          host,
          operation,
          type.describe(name),
          group.map(each -> " as a member of " + each).orElse(""));
    }
  }

  void note(Principal principal, String host, Operation operation, ResourceType type, String name) {
    AclIndex.Found found = index().find(requester(principal, host), operation, type, name);
    boolean isDenied = found.deciding().isPresent();
    Optional<String> group = decidingGroup(found);
    String refusal =
        "%s from %s may not %s %s: %s"
            .formatted(
                principal,
                host,
                operation,
                type.describe(name),
                isDenied
                    ? "a rule denies it" + group.map(each -> " to " + each).orElse("")
                    : "no rule allows it");
    refusals.log(refusal, "Refused: " + refusal);
    audit.accept(
        new Denial(
            clock.wallMs(), principal.toString(), host, operation, type, name, isDenied, group));
  }

  /// Warns about stored ACLs that no client can match, when they are added and at startup.
  @SuppressWarnings("ReferenceEquality") // unchanged parts of an image are the same objects
  public void warnOfUnmatchableAcls(ImageDelta delta) {
    Acls before = delta.before().accessRules();
    if (before != delta.after().accessRules()) {
      delta.after().accessRules().byId().entrySet().stream()
          .filter(rule -> !before.byId().containsKey(rule.getKey()))
          .flatMap(rule -> rule.getValue().warning().stream())
          .limit(MAX_WARNINGS)
          .forEach(LOG::warn);
    }
  }

  @SuppressWarnings("ReferenceEquality") // comparing the ACLs would take longer than a lookup
  private AclIndex index() {
    Acls now = metadata.committed().accessRules();
    Arranged known = arranged;
    if (known.rules() != now) {
      known = new Arranged(now);
      arranged = known;
    }
    return known.index();
  }
}
