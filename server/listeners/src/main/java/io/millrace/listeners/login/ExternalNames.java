package io.millrace.listeners.login;

import io.millrace.config.BrokerConfig;
import io.millrace.config.NetworkConfig;
import io.millrace.config.Protocol;
import io.millrace.config.SaslSettings;
import io.millrace.config.identity.ClaimMapping;
import io.millrace.config.identity.KerberosSettings;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.security.sasl.LoginException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a name from Kerberos or a token from becoming another source's user by accident. With an
/// empty prefix, an operator says that they are the same people.
public final class ExternalNames {
  private static final Logger LOG = LoggerFactory.getLogger(ExternalNames.class);
  private static final Pattern OF_CERTIFICATE = Pattern.compile("(?is)(.*,)?CN=.*");

  private final CommittedMetadata metadata;
  private final BiConsumer<String, String> notices;
  private final Set<String> prefixes = new TreeSet<>();
  private final Set<String> configured = new HashSet<>();
  private final Set<String> ofNodes = new HashSet<>(List.of(Principal.ANONYMOUS.name()));
  private final List<KerberosSettings> kerberos = new ArrayList<>();

  /// Nodes that have certificates are among the super users, under names that this node cannot
  /// know.
  private List<String> certified = List.of();

  /// Knows only the stored users.
  ExternalNames(CommittedMetadata metadata) {
    this(metadata, (_, line) -> LOG.warn(line));
  }

  private ExternalNames(CommittedMetadata metadata, BiConsumer<String, String> notices) {
    this.metadata = metadata;
    this.notices = notices;
  }

  /// Knows all sources of a node.
  ///
  /// @param notices logs a line about a user, with a rate limit
  public static ExternalNames of(
      BrokerConfig config, CommittedMetadata metadata, BiConsumer<String, String> notices) {
    ExternalNames names = new ExternalNames(metadata, notices);
    for (SaslSettings sasl : config.sasl()) {
      names.configured.addAll(sasl.users().passwords(true).keySet());
      sasl.kerberos().ifPresent(names.kerberos::add);
    }
    List<ClaimMapping> mappings = config.claimMappings();
    mappings.forEach(each -> names.prefixes.addAll(each.prefixes()));
    names.kerberos.forEach(each -> each.userPrefix().ifPresent(names.prefixes::add));
    config.betweenNodes().forEach(sasl -> sasl.ownUser().ifPresent(names.ofNodes::add));
    NetworkConfig.Nodes nodes = config.network().nodes();
    if (nodes.brokers().protocol() == Protocol.SSL
        || nodes.controllers().protocol() == Protocol.SSL) {
      names.certified =
          List.of(config.settings().get(BrokerKeys.SUPER_USERS).strip().split("\\s*;\\s*", -1));
    }
    if (names.kerberos.stream().anyMatch(each -> each.userPrefix().isEmpty())
        && mappings.stream().anyMatch(each -> each.prefixes().isEmpty())) {
      LOG.warn(
          "A name is the same user in Kerberos and in tokens, as in Kafka. To separate them, set {}; to confirm this, set it empty",
          BrokerKeys.SASL_OAUTHBEARER_USER_PREFIX);
    }
    return names;
  }

  /// Returns the user of a name from Kerberos.
  String ofKerberos(String name, KerberosSettings settings) throws LoginException {
    String user = settings.userPrefix().orElse("") + name;
    Optional<String> owner = otherOwner(user, settings.userPrefix());
    if (owner.isPresent() && !isOfKerberosNodes(user)) {
      throw new LoginException(
          describe(user, owner.get(), BrokerKeys.SASL_KERBEROS_USER_PREFIX.name()));
    }
    return user;
  }

  /// Returns the user of a name from a token.
  ///
  /// @param mayShare whether the token is used as Kafka does. Such a listener has always shared its
  ///   names, so a collision is only logged
  String ofToken(String name, Optional<String> prefix, boolean mayShare) throws LoginException {
    String user = prefix.orElse("") + name;
    Optional<String> owner =
        isOfKerberosNodes(user) ? Optional.of("the nodes") : otherOwner(user, prefix);
    if (owner.isPresent()) {
      String message = describe(user, owner.get(), "the user.prefix of its provider");
      if (!mayShare
          || prefix.isPresent()
          || isOfKerberosNodes(user)
          || hasOtherPrefix(user, prefix)) {
        throw new LoginException(message);
      }
      notices.accept(user, "Accepted a token although " + message);
    }
    return user;
  }

  private boolean isOfKerberosNodes(String user) {
    return kerberos.stream()
        .anyMatch(
            each ->
                each.service()
                    .ownUser()
                    .filter(own -> user.equals(each.userPrefix().orElse("") + own))
                    .isPresent());
  }

  private boolean hasOtherPrefix(String user, Optional<String> own) {
    return prefixes.stream()
        .anyMatch(prefix -> user.startsWith(prefix) && !own.orElse("").startsWith(prefix));
  }

  private Optional<String> otherOwner(String user, Optional<String> prefix) {
    if (ofNodes.contains(user)) {
      return Optional.of("the nodes, or anonymous clients");
    } else if (hasOtherPrefix(user, prefix)) {
      return Optional.of("another provider");
    } else if (prefix.isPresent()) {
      // An empty prefix shares the names of people, and not those of the nodes' certificates.
      return certified.contains("User:" + user) && OF_CERTIFICATE.matcher(user).matches()
          ? Optional.of("a super user's certificate, which may be a node's")
          : Optional.empty();
    } else if (configured.contains(user) || !metadata.committed().passwords().of(user).isEmpty()) {
      return Optional.of("a user with a password");
    }
    return OF_CERTIFICATE.matcher(user).matches() || certified.contains("User:" + user)
        ? Optional.of("a certificate")
        : Optional.empty();
  }

  private static String describe(String user, String owner, String setting) {
    return "the name '%s' belongs to %s. Set %s: an empty one shares the names of passwords and certificates"
        .formatted(user, owner, setting);
  }
}
