package io.millrace.broker.api.setting;

import io.millrace.broker.api.setting.DescribedConfig.Synonym;
import io.millrace.config.Budgets;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.ConfigTable;
import io.millrace.metadata.config.OtherConfigs;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.UpdateMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Describes the settings of resources to clients: values, sources and synonyms.
public final class ConfigDescriber {
  private final BrokerSettings settings;
  private final Budgets budgets;

  public ConfigDescriber(BrokerSettings settings, Budgets budgets) {
    this.settings = settings;
    this.budgets = budgets;
  }

  int nodeId() {
    return settings.nodeId();
  }

  /// All settings of a topic with these overrides, whether or not it exists.
  public List<DescribedConfig> topic(ClusterImage image, SortedMap<String, String> own) {
    Config effective = TopicConfigs.effective(settings.effective(image), own);
    return describe(image, effective, own, ConfigSource.DYNAMIC_TOPIC);
  }

  /// All settings of a group.
  List<DescribedConfig> group(ClusterImage image, String name) {
    SortedMap<String, String> own =
        image.config(new ConfigResource(ConfigResource.Type.GROUP, name));
    return describe(image, settings.group(image, name), own, ConfigSource.DYNAMIC_GROUP);
  }

  /// All settings of a client metrics subscription.
  List<DescribedConfig> clientMetrics(ClusterImage image, String name) {
    SortedMap<String, String> own =
        image.config(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name));
    Config effective = Config.ofValid(OtherConfigs.clientMetrics(), own);
    return describe(image, effective, own, ConfigSource.DYNAMIC_CLIENT_METRICS);
  }

  /// Settings that Kafka does not have are described as read-only, although they can be changed. So
  /// tools that copy topics to another cluster, such as MirrorMaker, skip them. Kafka would reject
  /// a topic that has them.
  private List<DescribedConfig> describe(
      ClusterImage image, Config effective, SortedMap<String, String> own, ConfigSource source) {
    List<DescribedConfig> described = new ArrayList<>();
    for (ConfigDefinition key : effective.table().keys()) {
      if (key.isInternal() && !own.containsKey(key.name())) {
        continue;
      }
      List<Synonym> synonyms = new ArrayList<>();
      @Nullable String value = own.get(key.name());
      if (value != null) {
        synonyms.add(new Synonym(key.name(), shown(key.isSensitive(), value), source));
      }
      if (!key.synonyms().isEmpty()) {
        synonyms.addAll(brokerSynonyms(image, key.synonyms().getFirst().name()));
      }
      described.add(
          new DescribedConfig(
              key.name(),
              Optional.of(key),
              shown(key.isSensitive(), effective.findText(key.name()).orElse(null)),
              key.isSensitive(),
              key.isOwn(),
              synonyms));
    }
    return described;
  }

  private static @Nullable String shown(boolean isSensitive, @Nullable String value) {
    return isSensitive ? null : value;
  }

  /// All settings of this broker.
  List<DescribedConfig> broker(ClusterImage image) {
    Config effective = settings.effective(image);
    TreeSet<String> names = new TreeSet<>();
    for (ConfigDefinition key : BrokerConfigs.table().keys()) {
      boolean isHidden = key.isInternal() || key.isDynamicOnly();
      if (!isHidden || effective.isGiven(key.name())) {
        names.add(key.name());
      }
    }
    // Per-listener settings.
    names.addAll(forThis(image).keySet());
    List<DescribedConfig> described = new ArrayList<>();
    for (String name : names) {
      Optional<ConfigDefinition> key = BrokerConfigs.find(name);
      List<Synonym> synonyms = brokerSynonyms(image, name);
      boolean isInTable = BrokerConfigs.table().find(name).isPresent();
      @Nullable String value =
          isInTable
              ? actual(image, name).or(() -> effective.findText(name)).orElse(null)
              : forThis(image).get(name);
      boolean isSensitive = isSensitive(key);
      described.add(
          new DescribedConfig(
              name, key, shown(isSensitive, value), isSensitive, isReadOnly(name), synonyms));
    }
    return described;
  }

  /// The value that this broker determines itself for a setting that is not configured.
  private Optional<String> actual(ClusterImage image, String name) {
    if (name.equals(BrokerKeys.NODE_ID.name()) || name.equals(BrokerKeys.BROKER_ID.name())) {
      return Optional.of(Integer.toString(settings.nodeId()));
    }
    if (name.equals(BrokerKeys.MAX_PARTITIONS_PER_BROKER.name())) {
      return Optional.of(Integer.toString(budgets.partitions()));
    }
    if (name.equals(BrokerKeys.LOG_MAX_OPEN_FILES.name())) {
      return Optional.of(Integer.toString(budgets.descriptors().maxOpenFiles()));
    }
    if (!name.equals(BrokerKeys.ADVERTISED_LISTENERS.name())) {
      return Optional.empty();
    }
    return image
        .broker(settings.nodeId())
        .map(
            broker ->
                broker.endpoints().stream()
                    .map(ConfigDescriber::text)
                    .collect(Collectors.joining(",")));
  }

  private static String text(Broker.Endpoint endpoint) {
    String host = endpoint.host().contains(":") ? "[" + endpoint.host() + "]" : endpoint.host();
    return endpoint.listener() + "://" + host + ":" + endpoint.port();
  }

  /// The cluster-wide broker defaults.
  List<DescribedConfig> allBrokers(ClusterImage image) {
    List<DescribedConfig> described = new ArrayList<>();
    for (Map.Entry<String, String> entry : forAll(image).entrySet()) {
      String name = entry.getKey();
      Optional<ConfigDefinition> key = BrokerConfigs.find(name);
      @Nullable String value = shown(isSensitive(key), entry.getValue());
      described.add(
          new DescribedConfig(
              name,
              key,
              value,
              isSensitive(key),
              isReadOnly(name),
              List.of(new Synonym(name, value, ConfigSource.DYNAMIC_DEFAULT_BROKER))));
    }
    return described;
  }

  private static boolean isReadOnly(String name) {
    return BrokerConfigs.updateMode(name) == UpdateMode.READ_ONLY;
  }

  /// An unknown setting may be a secret.
  private static boolean isSensitive(Optional<ConfigDefinition> key) {
    return key.map(ConfigDefinition::isSensitive).orElse(true);
  }

  private SortedMap<String, String> forAll(ClusterImage image) {
    return image.config(ConfigResource.ALL_BROKERS);
  }

  private SortedMap<String, String> forThis(ClusterImage image) {
    return image.config(ConfigResource.broker(settings.nodeId()));
  }

  /// The synonyms of a broker setting: its per-broker, cluster-wide, static and default values,
  /// each under all of its names.
  private List<Synonym> brokerSynonyms(ClusterImage image, String name) {
    boolean isSensitive = isSensitive(BrokerConfigs.find(name));
    List<String> names = BrokerConfigs.synonyms(name);
    List<Synonym> synonyms = new ArrayList<>();
    add(synonyms, names, forThis(image), ConfigSource.DYNAMIC_BROKER, isSensitive);
    add(synonyms, names, forAll(image), ConfigSource.DYNAMIC_DEFAULT_BROKER, isSensitive);
    add(synonyms, names, settings.started().given(), ConfigSource.STATIC_BROKER, isSensitive);
    ConfigTable table = BrokerConfigs.table();
    for (String each : names) {
      table
          .find(each)
          .flatMap(ConfigDefinition::defaultText)
          .ifPresent(
              value ->
                  synonyms.add(new Synonym(each, shown(isSensitive, value), ConfigSource.DEFAULT)));
    }
    return synonyms;
  }

  private static void add(
      List<Synonym> synonyms,
      List<String> names,
      SortedMap<String, String> values,
      ConfigSource source,
      boolean isSensitive) {
    for (String name : names) {
      @Nullable String value = values.get(name);
      if (value != null) {
        synonyms.add(new Synonym(name, shown(isSensitive, value), source));
      }
    }
  }
}
