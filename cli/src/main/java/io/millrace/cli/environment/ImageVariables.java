package io.millrace.cli.environment;

import io.millrace.config.ServerProperties;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Configures a server in the container image as the images of Apache, Confluent and Bitnami would.
/// All three conventions apply at once, since they do not contradict each other.
public final class ImageVariables {
  private static final Logger LOG = LoggerFactory.getLogger(ImageVariables.class);
  private static final String PREFIX = "KAFKA_";
  private static final String DEFAULT = "the image's default";
  private static final String LISTENERS = "listeners";
  private static final String ADVERTISED = "advertised.listeners";
  private static final String SECRETS = "/etc/kafka/secrets/";

  /// What the start script has taken, and what means nothing here.
  private static final Pattern NOT_SETTINGS =
      Pattern.compile(
          "VERSION|HOME|OPTS|HEAP_OPTS|LOG4J_ROOT_LOGLEVEL|TOOLS_LOG4J_LOGLEVEL|ENABLE_KRAFT|NODE_ID_COMMAND|BROKER_RACK_COMMAND");

  /// Not a setting of Kafka's, but copied from one compose file to the next.
  private static final String NO_SETTING = "SSL_ENABLED_MECHANISMS";

  private static final Pattern OF_THE_JVM =
      Pattern.compile("JMX_.*|JVM_PERFORMANCE_OPTS|GC_LOG_OPTS|LOG4J_.*");

  private final Map<String, String> environment;
  private final ImageFiles files;
  private final ServerProperties.Builder settings;

  public ImageVariables(
      Map<String, String> environment, ImageFiles files, ServerProperties.Builder settings) {
    this.environment = environment;
    this.files = files;
    this.settings = settings;
  }

  public static boolean isInImage(Map<String, String> environment) {
    return "true".equals(environment.get("MILLRACE_IMAGE"));
  }

  /// Adds the mounted file and the `KAFKA_*` variables.
  public void apply() {
    files.find("/mnt/shared/config/server.properties").ifPresent(this::addFile);
    NavigableMap<String, String> variables = VariableNames.withPrefix(PREFIX, environment);
    variables
        .keySet()
        .removeIf(name -> NOT_SETTINGS.matcher(name).matches() || settings.mentions(PREFIX + name));
    List<String> unused =
        variables.keySet().stream().filter(OF_THE_JVM.asMatchPredicate()).toList();
    if (!unused.isEmpty()) {
      LOG.info(
          "Without effect, since there is no JMX or Log4j here (metrics are on port 9404): {}",
          OwnVariables.names(PREFIX, unused));
      unused.forEach(variables::remove);
    }
    if (variables.remove(NO_SETTING) != null) {
      LOG.warn("{}{} has no effect, here and in Kafka", PREFIX, NO_SETTING);
    }
    BitnamiVariables bitnami = new BitnamiVariables(variables, files, settings);
    Optional<Path> replacement =
        files.find(
            "/bitnami/kafka/config/server.properties",
            "/opt/bitnami/kafka/config/server.properties");
    for (String name : List.of("CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID")) {
      if (!environment.getOrDefault(name, "").isBlank()) {
        settings.put("cluster.id", environment.getOrDefault(name, ""), name);
      }
    }
    variables.remove("KRAFT_CLUSTER_ID");
    takeSecrets(variables);
    VariableNames.putAll(PREFIX, variables, settings);
    if (replacement.isPresent()) {
      addFile(replacement.get());
      bitnami.warnOfReplaced(replacement.get());
    } else {
      bitnami.apply();
    }
  }

  private void addFile(Path file) {
    settings.addFile(file.toString(), ImageFiles.read(file, "a mounted file"));
  }

  /// Apache's and Confluent's variables that name files in the secrets folder.
  private void takeSecrets(Map<String, String> variables) {
    for (String store : List.of("keystore", "truststore")) {
      String name = "SSL_" + store.toUpperCase(Locale.ROOT) + "_FILENAME";
      String file = variables.remove(name);
      if (file != null) {
        settings.put(
            "ssl." + store + ".location", files.path(SECRETS + file).toString(), PREFIX + name);
      }
    }
    for (String secret : List.of("key", "keystore", "truststore")) {
      String name = "SSL_" + secret.toUpperCase(Locale.ROOT) + "_CREDENTIALS";
      String file = variables.remove(name);
      if (file != null) {
        settings.put(
            "ssl." + secret + ".password",
            ImageFiles.read(files.path(SECRETS + file), PREFIX + name).strip(),
            PREFIX + name);
      }
    }
  }

  /// Fills in what is still unset after all other sources.
  public void addDefaults() {
    dropUnusedQuorum();
    refuseZooKeeperCluster();
    if (settings.value("http.listeners").isEmpty()) {
      settings.put("http.listeners", "http://0.0.0.0:9404", DEFAULT);
    }
    if (settings.value(LISTENERS).isPresent()) {
      return;
    }
    if (settings.value(ADVERTISED).isPresent()) {
      String everywhere = settings.value(ADVERTISED).get().replaceAll("://[^,]*:", "://0.0.0.0:");
      settings.put(LISTENERS, everywhere, "derived from " + ADVERTISED);
    } else if (settings.hasAny(
        BrokerKeys.CONTROLLER_QUORUM_VOTERS, BrokerKeys.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS)) {
      List<String> roles = ListenerProtocols.list(settings, "process.roles");
      String listeners =
          roles.equals(List.of("broker"))
              ? "PLAINTEXT://:9092"
              : roles.equals(List.of("controller"))
                  ? "CONTROLLER://:9093"
                  : "PLAINTEXT://:9092,CONTROLLER://:9093";
      settings.put(LISTENERS, listeners, DEFAULT);
    } else {
      settings
          .put(LISTENERS, "PLAINTEXT://0.0.0.0:9092", DEFAULT)
          .put(ADVERTISED, "PLAINTEXT://localhost:9092", DEFAULT)
          .put(BrokerKeys.ADVERTISED_PER_CONNECTION, "true", DEFAULT)
          .put(
              BrokerKeys.ADVERTISED_PER_CONNECTION_GATEWAYS,
              String.join(",", files.gateways()),
              DEFAULT);
    }
  }

  /// With a ZooKeeper and without roles, Kafka ignores a quorum that is left in the file. A quorum
  /// of one adds nothing here either, and its open listener would lock the node out under an
  /// authorizer.
  private void dropUnusedQuorum() {
    if (settings.value("zookeeper.connect").isPresent()
        && settings.value("process.roles").isEmpty()
        && settings.value("controller.listener.names").isEmpty()
        && ListenerProtocols.list(settings, "controller.quorum.voters").size() == 1) {
      List<String> listeners =
          ListenerProtocols.list(settings, LISTENERS).stream()
              .filter(each -> !each.startsWith("CONTROLLER:"))
              .toList();
      settings.remove(BrokerKeys.CONTROLLER_QUORUM_VOTERS);
      if (!listeners.isEmpty()) {
        settings.put(LISTENERS, String.join(",", listeners), PREFIX + "LISTENERS");
      }
      LOG.warn("Without KAFKA_PROCESS_ROLES, the voter and the CONTROLLER listener are not used");
    }
  }

  private Optional<String> zooKeeperWithoutQuorum() {
    return settings
        .value("zookeeper.connect")
        .filter(
            connect ->
                !connect.isBlank()
                    && !settings.hasAny(
                        BrokerKeys.CONTROLLER_QUORUM_VOTERS,
                        BrokerKeys.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS));
  }

  /// Refuses the usual settings of a broker that is one of several. [ZooKeeperClaim] finds the
  /// rest.
  private void refuseZooKeeperCluster() {
    boolean isOneOfSeveral =
        settings.value("broker.id").orElse("").strip().matches("[2-9]")
            || !settings.value("offsets.topic.replication.factor").orElse("1").strip().equals("1");
    if (zooKeeperWithoutQuorum().isPresent() && isOneOfSeveral) {
      throw new InvalidConfigException(
          "Millrace does not use ZooKeeper, so this broker would not find the others. "
              + ZooKeeperClaim.REMEDY);
    }
  }

  /// The check that a broker which relies on a ZooKeeper has to pass. Call after [#addDefaults].
  public Optional<ZooKeeperClaim> zooKeeperClaim(Supplier<String> hostName) {
    return zooKeeperWithoutQuorum()
        .map(connect -> new ZooKeeperClaim(connect, brokerName(hostName)));
  }

  /// Without an id, Kafka would get one from ZooKeeper. Brokers then differ in their addresses.
  private String brokerName(Supplier<String> hostName) {
    return settings
        .value("broker.id")
        .or(() -> settings.value("node.id"))
        .map(String::strip)
        .filter(id -> id.matches("[0-9]+"))
        .map(id -> "broker " + id)
        .orElseGet(
            () ->
                "the broker at "
                    + settings
                        .value(ADVERTISED)
                        .filter(_ -> !settings.hasAny(BrokerKeys.ADVERTISED_PER_CONNECTION))
                        .filter(addresses -> !addresses.contains("://:"))
                        .orElseGet(hostName));
  }
}
