package io.millrace.config;

import io.millrace.config.identity.ClaimMapping;
import io.millrace.config.identity.SignOnSettings;
import io.millrace.metadata.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The validated static configuration of a broker. Immutable.
///
/// @param push where metrics are pushed to, if anywhere
/// @param settings all broker settings, for what the other components do not cover: topic defaults
///   and DescribeConfigs
public record BrokerConfig(
    NodeConfig node,
    NetworkConfig network,
    QuorumConfig quorum,
    StorageConfig storage,
    TopicDefaults topics,
    FetchLimits fetch,
    Optional<PushSettings> push,
    Config settings) {

  /// Reads the configuration. Throws [io.millrace.metadata.config.InvalidConfigException] with one
  /// line that names the setting, its value, what is allowed and where it was set.
  public static BrokerConfig of(ServerProperties properties, Machine machine) {
    GroupProtocols.check(properties);
    AccessSettings.check(properties);
    StoreSetting.check(properties);
    NodeConfig node = NodeConfig.of(properties, machine);
    NetworkConfig network = NetworkConfig.of(properties, node, machine);
    ListenerPrefixes.check(properties, node, network);
    var _ = WebIdentities.of(properties.config(), network);
    return new BrokerConfig(
        node,
        network,
        QuorumConfig.of(properties, node, network, machine),
        StorageConfig.of(properties),
        TopicDefaults.of(properties),
        FetchLimits.of(properties, machine),
        PushSettings.of(properties),
        properties.config());
  }

  /// The SASL settings with which the nodes of a cluster authenticate to each other.
  public List<SaslSettings> betweenNodes() {
    return quorum().membership() == QuorumConfig.Membership.ALONE
        ? List.of()
        : Stream.of(network().nodes().brokers(), network().nodes().controllers())
            .flatMap(each -> each.sasl().stream())
            .toList();
  }

  public WebIdentities webIdentities() {
    return WebIdentities.of(settings, network);
  }

  /// The SASL settings of this node's listeners.
  public List<SaslSettings> sasl() {
    return Stream.concat(network.listeners().stream(), network.controller().stream())
        .flatMap(each -> each.security().sasl().stream())
        .toList();
  }

  /// How tokens name their users, at all listeners and over HTTP.
  public List<ClaimMapping> claimMappings() {
    WebIdentities web = webIdentities();
    Stream<OAuthSettings> tokens =
        Stream.concat(
            sasl().stream().flatMap(each -> each.tokens().stream()), web.tokens().stream());
    return Stream.concat(
            tokens.map(OAuthSettings::claims), web.signOn().map(SignOnSettings::claims).stream())
        .toList();
  }

  /// Whether tokens are accepted, and all of them bring their groups. Only then does a deny for a
  /// group that comes from another cluster reach its members here.
  public boolean hasGroupClaims() {
    List<ClaimMapping> mappings = claimMappings();
    return !mappings.isEmpty() && mappings.stream().allMatch(each -> each.groups().isPresent());
  }
}
