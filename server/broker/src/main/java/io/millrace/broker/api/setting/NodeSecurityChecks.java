package io.millrace.broker.api.setting;

import io.millrace.config.BrokerConfig;
import io.millrace.config.ConfigProviders;
import io.millrace.listeners.StoreChanges;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.SecurityScope;
import io.millrace.metadata.config.SettingName;
import io.millrace.metadata.config.StoreKeys;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Validates changes to a node's security settings on that node, before the controller stores them:
/// only the node has its files and knows its static configuration.
///
/// @param isForController whether the requests arrive at the controller listener, where other nodes
///   forward those that they have validated
public record NodeSecurityChecks(
    BrokerConfig config, CommittedMetadata metadata, StoreChanges stores, boolean isForController) {

  /// A change to the settings of a resource.
  ///
  /// @param values the settings to set
  /// @param removed the names to delete; an empty optional deletes all that are not in `values`
  record Change(
      byte type,
      String resource,
      SortedMap<String, String> values,
      Optional<Set<String>> removed) {}

  /// Returns the reason to reject the change; empty if it may go to the controller.
  Optional<String> validate(Change change, boolean validateOnly) {
    if (change.type() != ConfigResource.Type.BROKER.id()) {
      return Optional.empty();
    }
    Optional<String> ofProviders =
        change.values().entrySet().stream()
            .flatMap(each -> ofProviders(each.getKey(), each.getValue()).stream())
            .findFirst();
    if (ofProviders.isPresent() || change.resource().isEmpty()) {
      return ofProviders;
    }
    if (!change.resource().equals(Integer.toString(config.node().id()))) {
      return change.values().entrySet().stream()
          .filter(each -> !isForController && StoreKeys.isSet(each.getKey(), each.getValue()))
          .map(Map.Entry::getKey)
          .findFirst()
          .map(
              name ->
                  "%s has to be sent to broker %s itself, which checks it"
                      .formatted(name, change.resource()));
    }
    return change.values().entrySet().stream()
        .flatMap(each -> fixed(each.getKey(), each.getValue()).stream())
        .findFirst()
        .or(() -> ofStores(change, validateOnly));
  }

  /// Whether a setting only repeats the config providers of this node's `server.properties`, as
  /// Kafka requires alongside a placeholder. It is already in effect, and is not stored.
  boolean isRepetition(byte type, String resource, String name, @Nullable String value) {
    return type == ConfigResource.Type.BROKER.id()
        && resource.equals(Integer.toString(config.node().id()))
        && value != null
        && ConfigProviders.isOfProviders(name)
        && config.network().providers().has(name, value);
  }

  /// Only secrets can have placeholders, since other values appear in messages.
  private static Optional<String> ofProviders(String name, String value) {
    if (ConfigProviders.isOfProviders(name) && !value.isBlank()) {
      return Optional.of(
          name
              + " is taken from server.properties only, and can be repeated for one broker as it is there: set it there, and restart the broker");
    }
    return ConfigProviders.hasPlaceholder(value)
            && !(StoreKeys.contains(name) && BrokerConfigs.mayBeSecret(name))
        ? Optional.of(
            name
                + ": while the broker runs, ${...} is replaced only in the passwords and PEM texts of key stores and trust stores: write the value itself")
        : Optional.empty();
  }

  /// The controller accepts the default value of a read-only setting, because tools send those. It
  /// does not know whether this node was started with another value.
  private Optional<String> fixed(String name, String value) {
    SettingName split = SettingName.of(name);
    boolean isDefault =
        BrokerConfigs.find(name)
            .flatMap(key -> key.defaultText())
            .filter(value::equals)
            .isPresent();
    boolean canChange = StoreKeys.contains(name) && split.listener().isPresent();
    if (!isDefault || canChange || SecurityScope.of(split.setting()).isEmpty()) {
      return Optional.empty();
    }
    String started =
        config.network().connections().ofListeners().entrySet().stream()
            .filter(each -> SettingName.of(each.getKey()).equals(split))
            .map(each -> each.getValue().strip())
            .findFirst()
            .or(() -> config.settings().findText(split.setting()))
            .orElse("");
    return started.equals(value)
        ? Optional.empty()
        : Optional.of(
            name + " is taken from server.properties only: set it there, and restart the broker");
  }

  private Optional<String> ofStores(Change change, boolean validateOnly) {
    Map<String, String> before =
        metadata.committed().config(ConfigResource.broker(config.node().id()));
    TreeMap<String, String> after = new TreeMap<>(before);
    after.keySet().removeAll(change.removed().orElse(new TreeSet<>(before.keySet())));
    after.putAll(change.values());
    Set<String> set = new TreeSet<>();
    change
        .values()
        .forEach(
            (name, value) ->
                listener(name)
                    .filter(each -> stores.has(each) || StoreKeys.isSet(name, value))
                    .ifPresent(set::add));
    // The leftover settings of a removed listener can be deleted.
    before.keySet().stream()
        .filter(name -> !after.containsKey(name))
        .forEach(name -> listener(name).filter(stores::has).ifPresent(set::add));
    Optional<String> violation =
        set.stream().flatMap(listener -> stores.validate(listener, after).stream()).findFirst();
    if (violation.isEmpty() && !validateOnly) {
      set.stream()
          .filter(
              listener ->
                  StoreKeys.ofListener(before, listener)
                      .equals(StoreKeys.ofListener(after, listener)))
          .forEach(stores::reload);
    }
    return violation;
  }

  /// Returns the listener whose key store or trust store a setting configures, if any.
  private static Optional<String> listener(String name) {
    return SettingName.of(name).listener().filter(_ -> StoreKeys.contains(name));
  }
}
