package io.millrace.ops.check;

import io.millrace.ops.check.ClusterFacts.Broker;
import io.millrace.ops.check.ClusterFacts.Directory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// The checks of the brokers' settings and disks.
final class BrokerChecks {
  /// The use of a disk, or of the partitions that a heap has room for, above which a check fails.
  private static final int MAX_PERCENT = 80;

  /// What `ulimit -n 100000` leaves for files and connections, rounded down.
  private static final int MIN_OPEN_FILES = 95_000;

  private static final Map<String, Integer> LEAST_DEFAULTS =
      new TreeMap<>(
          Map.of(
              "default.replication.factor", Checklist.REDUNDANCY,
              "offsets.topic.replication.factor", Checklist.REDUNDANCY,
              "transaction.state.log.replication.factor", Checklist.REDUNDANCY,
              "min.insync.replicas", 2));

  private final ClusterFacts cluster;

  BrokerChecks(ClusterFacts cluster) {
    this.cluster = cluster;
  }

  static String name(int broker) {
    return "broker " + broker;
  }

  static boolean hasAuthorizer(Map<String, String> settings) {
    return !settings.getOrDefault("authorizer.class.name", "").isBlank();
  }

  Finding count() {
    Evidence evidence = new Evidence(Check.BROKERS);
    String found = "brokers that serve: " + cluster.brokers().size();
    if (cluster.brokers().size() < Checklist.REDUNDANCY) {
      evidence.fault(found);
    }
    cluster.downBrokers().forEach(id -> evidence.fault("down", name(id)));
    cluster.brokers().stream()
        .filter(Broker::isSilent)
        .forEach(each -> evidence.gap("not responding", name(each.id())));
    return evidence.conclude(found);
  }

  Finding topicDefaults() {
    Evidence evidence = begin(Check.TOPIC_DEFAULTS);
    forSettings(
        evidence,
        (broker, settings) -> {
          LEAST_DEFAULTS.forEach(
              (name, least) ->
                  number(settings, name, broker, evidence)
                      .filter(value -> value < least)
                      .ifPresent(value -> evidence.fault(name + "=" + value, broker)));
          if (Boolean.parseBoolean(settings.get(Survey.UNCLEAN_ELECTION))) {
            evidence.fault(Survey.UNCLEAN_ELECTION + "=true", broker);
          }
        });
    return evidence.conclude("new topics get 3 or more replicas, and need 2 or more in sync");
  }

  Finding tls() {
    Evidence evidence = begin(Check.TLS);
    forSettings(
        evidence,
        (broker, settings) ->
            listeners(settings, broker, evidence).stream()
                .filter(listener -> !listener.isEncrypted())
                .forEach(
                    each -> evidence.fault("listener " + each.name() + " has no TLS", broker)));
    return evidence.conclude("no listener without TLS is open to other machines");
  }

  Finding authentication() {
    Evidence evidence = begin(Check.AUTHENTICATION);
    forSettings(
        evidence,
        (broker, settings) -> {
          for (Listener listener : listeners(settings, broker, evidence)) {
            if (listener.usesSasl()) {
              continue;
            }
            // A broker need not show a listener's own setting, which overrides the general one.
            String certificates =
                settings.getOrDefault(listener.own("ssl.client.auth"), ClusterFacts.HIDDEN);
            String subject = "listener " + listener.name();
            if (listener.isEncrypted() && certificates.equals(ClusterFacts.HIDDEN)) {
              evidence.gap("not reported whether " + subject + " requires certificates", broker);
            } else if (!listener.isEncrypted() || !certificates.equalsIgnoreCase("required")) {
              evidence.fault(subject + " admits anonymous clients", broker);
            }
          }
        });
    return evidence.conclude("no listener admits anonymous clients from other machines");
  }

  private static List<Listener> listeners(
      Map<String, String> settings, String broker, Evidence evidence) {
    if (!settings.containsKey("listeners")) {
      evidence.gap("listeners is not reported", broker);
    }
    return Listener.exposed(settings);
  }

  Finding acls() {
    Evidence evidence = begin(Check.ACLS);
    String allowEveryone = "allow.everyone.if.no.acl.found";
    forSettings(
        evidence,
        (broker, settings) -> {
          String value = settings.getOrDefault(allowEveryone, "false");
          if (!hasAuthorizer(settings)) {
            evidence.fault("ACLs are off", broker);
          } else if (value.equals(ClusterFacts.HIDDEN)) {
            evidence.gap(allowEveryone + " is set, and its value is not reported", broker);
          } else if (Boolean.parseBoolean(value)) {
            evidence.fault(allowEveryone + "=true", broker);
          }
        });
    return evidence.conclude("all brokers enforce ACLs");
  }

  Finding logDirectories() {
    Evidence evidence = begin(Check.LOG_DIRECTORIES);
    forDirectories(
        evidence,
        (subject, directory) -> {
          if (!directory.problem().isEmpty()) {
            evidence.fault(subject + ": " + directory.problem());
          }
        });
    return evidence.conclude("all log directories take records");
  }

  Finding diskSpace() {
    Evidence evidence = begin(Check.DISK_SPACE);
    forDirectories(
        evidence,
        (subject, directory) -> {
          long total = directory.totalBytes();
          if (total <= 0) {
            evidence.gap("the size of the disk is not reported", subject);
            return;
          }
          long percent = (long) Math.ceil(100.0 * (total - directory.usableBytes()) / total);
          if (percent > MAX_PERCENT) {
            evidence.fault("the disk is " + percent + "% full", subject);
          }
        });
    return evidence.conclude("no disk is more than " + MAX_PERCENT + "% full");
  }

  /// A broker reports its heap only as the number of replicas that it has room for.
  Finding heap() {
    Evidence evidence = begin(Check.HEAP);
    for (Broker broker : cluster.brokers()) {
      String name = name(broker.id());
      Optional<Long> limit =
          evidence
              .read(broker.settings(), name)
              .flatMap(settings -> number(settings, "max.partitions.per.broker", name, evidence));
      long held =
          evidence.read(broker.directories(), name).orElse(List.of()).stream()
              .flatMap(directory -> directory.replicas().values().stream())
              .mapToLong(each -> each)
              .sum();
      if (limit.isPresent() && held * 100 > limit.get() * MAX_PERCENT) {
        evidence.fault("%s holds %d of at most %d replicas".formatted(name, held, limit.get()));
      }
    }
    return evidence.conclude(
        "no broker holds more than " + MAX_PERCENT + "% of the replicas that it has room for");
  }

  Finding openFiles() {
    Evidence evidence = begin(Check.OPEN_FILES);
    forSettings(
        evidence,
        (broker, settings) ->
            number(settings, "log.max.open.files", broker, evidence)
                .filter(files -> files < MIN_OPEN_FILES)
                .ifPresent(files -> evidence.fault("at most " + files + " open files", broker)));
    return evidence.conclude("every broker may open " + MIN_OPEN_FILES + " files or more");
  }

  private Evidence begin(Check check) {
    Evidence evidence = new Evidence(check);
    cluster.downBrokers().forEach(id -> evidence.gap("down", name(id)));
    return evidence;
  }

  private void forSettings(Evidence evidence, BiConsumer<String, Map<String, String>> check) {
    for (Broker broker : cluster.brokers()) {
      String name = name(broker.id());
      evidence.read(broker.settings(), name).ifPresent(settings -> check.accept(name, settings));
    }
  }

  private void forDirectories(Evidence evidence, BiConsumer<String, Directory> check) {
    for (Broker broker : cluster.brokers()) {
      String name = name(broker.id());
      for (Directory directory : evidence.read(broker.directories(), name).orElse(List.of())) {
        check.accept(directory.path() + " of " + name, directory);
      }
    }
  }

  private static Optional<Long> number(
      Map<String, String> settings, String name, String broker, Evidence evidence) {
    String value = settings.getOrDefault(name, "");
    if (!value.matches("-?\\d{1,10}")) {
      evidence.gap(name + " is not reported", broker);
      return Optional.empty();
    }
    return Optional.of(Long.parseLong(value));
  }
}
