package io.millrace.scenarios.mirror;

import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.broker.fixture.ClientWire;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.broker.fixture.WireClient;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.connection.NoResponseException;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.StoreAddress;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.ops.cluster.MirrorOperations;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.scenarios.swarm.BrokerDefaults;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// One of two clusters, and what its operator and its clients do. Methods that wait are called
/// between the steps of the simulation.
public final class MirrorSite {
  static final String MIRROR = "m";
  static final Duration LIMIT = Duration.ofMinutes(2);

  final Simulation simulation;
  final String name;
  public final SimulatedCluster cluster;
  final SimulatedHost operator;

  /// They see the connections to the other cluster that are opened from now on.
  public final List<Tap> taps = new ArrayList<>();

  /// Like [#taps], for the connections within this cluster.
  final List<Tap> innerTaps = new ArrayList<>();

  /// Starts a cluster, whose name has four characters.
  public MirrorSite(Simulation simulation, String name, int nodes, String... changes) {
    this.simulation = simulation;
    this.name = name;
    this.operator = simulation.host("operator-" + name);
    Map<String, String> settings = BrokerDefaults.forReplicas(nodes);
    settings.put("cluster.id", name + "AAAAAAAAAAAAAAAAAA");
    settings.put("backup.interval.ms", "1000");
    settings.put("remote.log.manager.task.interval.ms", "700");
    settings.put("remote.log.cache.bytes", "1048576");
    settings.putAll(InProcessBroker.settings(changes));
    this.cluster =
        new SimulatedCluster(
            simulation,
            name,
            nodes,
            nodes == 1 ? 0 : nodes,
            List.of(Path.of("/data")),
            settings,
            new SimulatedCluster.Seams() {
              @Override
              public Host host(Host host, Supplier<ClusterImage> image) {
                return host.with(new Link(host, name, taps, innerTaps));
              }
            });
    cluster.start(LIMIT);
  }

  private record Link(Host host, String site, List<Tap> taps, List<Tap> innerTaps) implements Net {
    @Override
    public Net.Listener listen(Net.Endpoint endpoint) throws IOException {
      return host.net().listen(endpoint);
    }

    @Override
    public Net.Connection connect(Net.Endpoint endpoint, Deadline deadline) throws IOException {
      List<Tap> watching = endpoint.host().startsWith(site) ? innerTaps : taps;
      return (watching.isEmpty() ? host.net() : new ClientWire(host, watching))
          .connect(endpoint, deadline);
    }
  }

  /// The settings that give a cluster an object store.
  static String[] store(Simulation simulation, String name) {
    var _ = simulation.store(StoreAddress.parse("s3://" + name + "/logs"));
    return new String[] {"remote.storage.url", "s3://" + name + "/logs"};
  }

  String bootstrap() {
    return cluster.addresses().stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  Client connect(SimulatedHost host, Tap... clientTaps) {
    return new ProductClients(cluster.addresses()).connectToExisting(host, clientTaps);
  }

  /// Runs a step of a client. Its failure becomes an `IllegalStateException` with the same message.
  public <T> T ask(ClusterFixture.Step<T> step) {
    List<T> result = new ArrayList<>();
    List<Exception> failure = new ArrayList<>();
    Tasks.Task task =
        operator
            .tasks()
            .start(
                "step",
                () -> {
                  try (Client client =
                      Client.on(
                          operator,
                          ClientSettings.of(bootstrap())
                              .logEvents(false)
                              .committedOnly(true)
                              .createTopics(false))) {
                    result.add(step.run(client));
                  } catch (Exception e) {
                    failure.add(e);
                  }
                });
    simulation.runUntil(task::isDone, Duration.ofMinutes(10));
    if (!failure.isEmpty()) {
      throw new IllegalStateException(failure.getFirst().getMessage(), failure.getFirst());
    }
    return result.getFirst();
  }

  public void run(ClusterFixture.Action action) {
    var _ =
        ask(
            client -> {
              action.run(client);
              return true;
            });
  }

  /// Sends one request to the first node.
  <T extends ApiMessage> T call(Class<T> type, ApiKey api, int version, ApiMessage request) {
    return ask(
        _ -> {
          try (WireClient wire = new WireClient(operator, cluster.node(1).address())) {
            return wire.call(type, api, version, request);
          }
        });
  }

  /// Sends a request that a tap has seen to all nodes, because its coordinator may have moved.
  void repeat(ClientWire.Exchange seen) {
    run(
        _ -> {
          for (Net.Endpoint node : cluster.addresses()) {
            try (WireClient wire = new WireClient(operator, node)) {
              var _ = wire.call(ApiMessage.class, seen.api(), seen.version(), seen.request());
            }
          }
        });
  }

  static MirrorOperations mirrors(Client client) {
    return new ClusterOperations(Machinery.of(client)).mirrors();
  }

  public static AlterMirrorRequest.Builder command(String action) {
    return AlterMirrorRequest.builder().name(MIRROR).action(action).quietMs(1_000);
  }

  public static AlterMirrorRequest.Builder command(String action, MirrorSite source) {
    return command(action).bootstrap(source.bootstrap());
  }

  /// Returns the output of a command.
  @CanIgnoreReturnValue
  public String order(AlterMirrorRequest.Builder command) {
    List<String> lines = new ArrayList<>();
    run(
        client ->
            mirrors(client)
                .alter(
                    command.build(),
                    response -> {
                      lines.addAll(response.lines());
                      lines.addAll(response.warnings());
                    }));
    return String.join("\n", lines);
  }

  /// Starts a command, and ignores its outcome.
  void begin(AlterMirrorRequest.Builder command) {
    operator
        .tasks()
        .start(
            "command",
            () -> {
              var _ =
                  catchThrowable(() -> mirrors(connect(operator)).alter(command.build(), _ -> {}));
            });
  }

  public DescribedMirror status() {
    return ask(
        client -> {
          try {
            return mirrors(client).describe(MIRROR).getFirst();
          } catch (NoResponseException _) {
            // In a new cluster, the client may hear from one broker that another is not there.
            return mirrors(client).describe(MIRROR).getFirst();
          }
        });
  }

  DescribedMirrorTopic status(String topic) {
    return status().topics().stream()
        .filter(each -> each.name().equals(topic))
        .findFirst()
        .orElseThrow();
  }

  List<String> differences(String topic) {
    DescribedMirrorTopic described = status(topic);
    return ask(client -> mirrors(client).verify(described)).differences();
  }

  public void await(String what, BooleanSupplier condition) {
    await(() -> what, condition);
  }

  void await(Supplier<String> what, BooleanSupplier condition) {
    for (long end = simulation.nanos() + LIMIT.toNanos();
        !condition.getAsBoolean();
        simulation.runFor(Duration.ofMillis(300))) {
      if (simulation.nanos() > end) {
        throw new AssertionError(
            "liveness: %s waits until %s%n%s%s"
                .formatted(
                    name,
                    what.get(),
                    cluster.image().mirrors().byName().isEmpty() ? "" : status(),
                    cluster.describe()));
      }
    }
  }

  /// Waits until a round that has begun after now has taken effect.
  public void awaitCopied() {
    long since = simulation.nanos();
    await(
        "all is copied",
        () -> {
          long passedMs = (simulation.nanos() - since) / 1_000_000;
          long ageMs = status().groupsAgeMs();
          return ageMs >= 0 && ageMs < passedMs;
        });
  }

  public void create(String topic, int partitions, String... settings) {
    var wanted =
        new NewTopic(topic, partitions, cluster.nodes().size(), InProcessBroker.settings(settings));
    run(
        client -> {
          try {
            client.admin().topics().create(wanted);
          } catch (ClientException.Refused e) {
            // A broker that has missed the controller's response forwards the request again.
            if (e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
              throw e;
            }
          }
        });
  }

  public void set(String topic, String... settings) {
    Map<String, Optional<String>> changes = new TreeMap<>();
    InProcessBroker.settings(settings)
        .forEach((setting, value) -> changes.put(setting, Optional.of(value)));
    run(client -> client.admin().settings().change(SettingsOf.TOPIC, topic, changes));
  }

  /// Writes to the first partition, each value in a batch of its own and as its own key.
  public void write(String topic, String... values) {
    run(
        client ->
            List.of(values)
                .forEach(
                    value ->
                        client.topic(topic).send(NewRecord.of(value, value).withPartition(0))));
  }

  /// The committed records, by partition and offset.
  public List<StoredRecord<String, String>> records(String topic) {
    List<StoredRecord<String, String>> all = new ArrayList<>();
    run(
        client -> {
          try (var records = client.topic(topic).read().untilEnd()) {
            records.forEach(all::add);
          }
        });
    all.sort(
        Comparator.<StoredRecord<String, String>>comparingInt(StoredRecord::partition)
            .thenComparingLong(StoredRecord::offset));
    return all;
  }

  /// The last stable offsets of a topic, by partition.
  public Map<Integer, Long> stableEnds(String topic) {
    Map<Integer, Long> ends = new TreeMap<>();
    run(
        client -> {
          var view = client.describe(topic);
          client
              .offsets()
              .stable(IntStream.range(0, view.partitions().size()).mapToObj(view::named).toList())
              .forEach((partition, end) -> ends.put(partition.partition(), end));
        });
    return ends;
  }

  /// The committed records as `offset=value`.
  List<String> read(String topic) {
    return records(topic).stream().map(each -> each.offset() + "=" + each.value()).toList();
  }

  public Map<TopicPartition, Long> offsets(String group) {
    return ask(client -> client.admin().groups().offsets(group));
  }

  void commit(String group, TopicPartition partition, long offset) {
    run(client -> client.admin().groups().seek(group, Map.of(partition, offset)));
  }

  public void cutFrom(MirrorSite other) {
    cluster
        .nodes()
        .forEach(
            one ->
                other
                    .cluster
                    .nodes()
                    .forEach(two -> simulation.network().cut(one.name(), two.name())));
  }

  void losePower() {
    cluster.nodes().forEach(Node::crash);
    cluster.nodes().forEach(Node::restart);
    simulation.runUntil(cluster::isWhole, LIMIT);
  }
}
