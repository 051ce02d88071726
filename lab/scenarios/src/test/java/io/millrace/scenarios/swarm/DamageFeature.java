package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.replication.HostedPartition;
import io.millrace.scenarios.oracle.LossReport;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Damage to one file of any kind. In a cluster it is always the first node's, so other replicas
/// have what it loses.
final class DamageFeature implements Feature {
  private static final Pattern LOGGED =
      Pattern.compile(
          ".* of (\\S+)-(\\d+) (?:lacks the offsets|was damaged: the records with these offsets are lost:) ([^.]*).*");

  private final World world;
  private final Dice dice;
  private @Nullable Damage damage;

  /// Whether a node with two disks has started without the one that has the damaged file.
  private boolean isDiskOffline;

  /// @param undo mends the file, as an operator does who has a copy of it
  private record Damage(SimulatedCluster.Node node, Path file, int deaths, Runnable undo) {}

  DamageFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public List<Deed> deeds() {
    return List.of(
        new Deed.Handwork("damage a file", () -> damage(false, false)),
        new Deed.Handwork("damage several batches", this::damageBatches),
        new Deed.Handwork("crash and damage a file", () -> damage(true, false)),
        new Deed.Handwork("break a sector", () -> damage(dice.percent(50), true)));
  }

  private void damage(boolean crashes, boolean isUnreadable) {
    SimulatedCluster.Node node = world.site().cluster().node(1);
    // One fault at a time: a second one could hit the copy of what the first has hit.
    if (world.counts().containsKey("damaged file") || !node.isServing()) {
      return;
    }
    if (crashes) {
      node.crash();
    }
    SimulatedDisk disk = node.host().disk();
    disk.setCapacity(1L << 40);
    SortedMap<String, List<Path>> byKind = new TreeMap<>();
    for (Path file : disk.files(Path.of("/"))) {
      if (!usedPositions(disk.content(file).orElseThrow()).isEmpty()) {
        byKind
            .computeIfAbsent(
                String.valueOf(file.getFileName()).replaceAll("\\d+", ""), _ -> new ArrayList<>())
            .add(file);
      }
    }
    List<String> kinds = new ArrayList<>(byKind.keySet());
    // These have the records.
    byKind.keySet().stream()
        .filter(kind -> kind.contains("journal") || kind.equals(".log"))
        .forEach(kind -> kinds.addAll(List.of(kind, kind, kind)));
    Path file = dice.pick(Objects.requireNonNull(byKind.get(dice.pick(kinds))));
    int position = dice.pick(usedPositions(disk.content(file).orElseThrow()));
    world.note(
        "%s%s byte %d of %s on %s"
            .formatted(
                crashes ? "crash, and " : "",
                isUnreadable ? "break the sector at" : "damage",
                position,
                file,
                node.name()));
    world.count("damaged file");
    if (isUnreadable) {
      world.count("bad sector");
      disk.breakSector(file, position);
    } else {
      flip(disk, file, position);
    }
    Runnable undo =
        isUnreadable
            ? () -> disk.content(file).ifPresent(bytes -> disk.tamper(file, Optional.of(bytes)))
            : () -> flip(disk, file, position);
    damage = new Damage(node, file, node.host().deaths(), undo);
  }

  /// Damages a sealed segment with users' records, and reports that as the scrubber would. A random
  /// byte seldom leads to a repair from another replica.
  private void damageBatches() {
    SimulatedCluster.Node node = world.site().cluster().node(1);
    if (world.counts().containsKey("damaged file") || !node.isServing()) {
      return;
    }
    List<PartitionLog> logs =
        world.topics("").stream()
            .flatMap(topic -> ReplicaBatches.find(node, new TopicPartition(topic, 0)).stream())
            .map(HostedPartition::log)
            .filter(log -> log.view().segments().count() > 1)
            .toList();
    dice.tryPick(logs).ifPresent(log -> damageBatches(node, log));
  }

  private void damageBatches(SimulatedCluster.Node node, PartitionLog log) {
    LogSegments segments = log.view().segments();
    long base = segments.get(dice.between(0, segments.count() - 2)).baseOffset();
    Path file = log.path().resolve(LogNames.file(base, LogNames.LOG));
    SimulatedDisk disk = node.host().disk();
    int size = disk.content(file).map(bytes -> bytes.length).orElse(0);
    if (size > 0) {
      disk.setCapacity(1L << 40);
      int first = dice.between(0, size - 1);
      int count = dice.between(1, 8);
      world.note(
          "damage %d places from byte %d of %s on %s".formatted(count, first, file, node.name()));
      world.count("damaged file");
      world.count("damaged batches");
      IntStream.range(0, count).forEach(index -> flip(disk, file, first + 100 * index));
      node.host().tasks().start("report", () -> log.home().damages().add(log.partition(), base));
    }
  }

  /// Most of a journal is zeros that nothing reads.
  private static List<Integer> usedPositions(byte[] content) {
    return IntStream.range(0, content.length).filter(at -> content[at] != 0).boxed().toList();
  }

  private static void flip(SimulatedDisk disk, Path file, int position) {
    disk.content(file)
        .filter(bytes -> position < bytes.length)
        .ifPresent(
            bytes -> {
              bytes[position] ^= 0x14;
              disk.tamper(file, Optional.of(bytes));
            });
  }

  @Override
  public void attend() {
    Damage done = damage;
    // A node that refuses to start has reported the damage.
    if (done != null && done.node.host().deaths() > done.deaths + 2 && !done.node.isServing()) {
      world.note("mend the file, because: " + done.node.lastFailure());
      world.count("refused start");
      done.undo.run();
      damage = null;
    } else if (done != null && isDiskOffline && done.node.isServing()) {
      world.note("mend the file and restart, because its disk is offline");
      done.node.kill();
      done.undo.run();
      done.node.restart();
      damage = null;
    }
    isDiskOffline &= damage != null;
    if (world.counts().containsKey("damaged file")) {
      for (SimulatedCluster.Node node : world.site().cluster().nodes()) {
        if (node.isServing()) {
          world.run("describe the logs", client -> readLosses(client, node));
        }
      }
    }
  }

  /// An undelete may bring a partition back from one replica.
  private boolean mayBeOnlyCopy(String topic) {
    return world.ledger().named(topic).stream().anyMatch(each -> each.mayBeUndeleted)
        || world.site().shape().replicas() == 1
        || world.image().topic(topic).filter(each -> each.replicationFactor() == 1).isPresent();
  }

  /// Takes what `cluster status` lists. With other replicas, a loss is no excuse.
  private void readLosses(Client client, SimulatedCluster.Node node) {
    DescribeLogDirsResponse response;
    try {
      response =
          new ClusterOperations(Machinery.of(client))
              .logDirectories(node.address(), Duration.ofSeconds(2));
    } catch (IOException e) {
      return; // The node has failed since. It is asked again before the audit.
    }
    for (var topic : response.results().stream().flatMap(each -> each.topics().stream()).toList()) {
      for (var partition : topic.partitions()) {
        String missing = partition.losses().lines().findFirst().orElse("");
        var name = new TopicPartition(topic.name(), partition.partitionIndex());
        LossReport report = report(name, missing);
        // Other replicas could have supplied the offsets since the response.
        if (world.site().shape().replicas() == 1) {
          ReplicaBatches.find(node, name).ifPresent(each -> checkMissing(node, each.log(), report));
        }
      }
    }
  }

  /// Reads the files outside the simulation, so that it does not change the course of a seed.
  private static void checkMissing(
      SimulatedCluster.Node node, PartitionLog log, LossReport report) {
    if (!report.losses().isEmpty()) {
      for (Segment segment : log.view().segments().toList()) {
        node.host()
            .disk()
            .content(segment.file().path())
            .map(ByteBuffer::wrap)
            .ifPresent(report::checkAbsentFrom);
      }
    }
  }

  /// The status lists offsets only while the replica is there, and they are in its local log.
  @Override
  public void onWarning(String warning) {
    Damage done = damage;
    isDiskOffline |=
        done != null
            && warning.contains("offline until restart")
            && warning.contains(done.file.toString());
    Matcher line = LOGGED.matcher(warning);
    if (world.counts().containsKey("damaged file") && line.matches()) {
      report(new TopicPartition(line.group(1), Integer.parseInt(line.group(2))), line.group(3));
    }
  }

  private LossReport report(TopicPartition partition, String ranges) {
    LossReport report = LossReport.parse(partition, ranges, world.nanos());
    if (!report.losses().isEmpty() && mayBeOnlyCopy(partition.topic())) {
      report.losses().forEach(world::report);
    }
    return report;
  }
}
