package io.millrace.scenarios.swarm;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.StoredRecord;
import io.millrace.metadata.Partition;
import io.millrace.protocol.TopicPartition;
import io.millrace.scenarios.oracle.TopicAudit;
import io.millrace.scenarios.oracle.TopicKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Reads a topic for an audit.
final class TopicReader {
  private TopicReader() {}

  /// Reads a topic, once all its transactions have ended.
  static TopicAudit read(World world, Site site, String name) {
    return new TopicAudit(
        world.ledger(),
        world.ask(site, "read " + name, client -> contents(world, site, client, name)));
  }

  private static List<Integer> leaderEpochs(Site site, String name) {
    return site.image().topic(name).stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .map(Partition::leaderEpoch)
        .toList();
  }

  private static TopicAudit.Contents contents(World world, Site site, Client client, String name) {
    TopicView view = client.describe(name);
    List<TopicPartition> partitions =
        IntStream.range(0, view.partitions().size()).mapToObj(view::named).toList();
    Map<TopicPartition, Long> ends = new Offsets(Machinery.of(client), false).end(partitions);
    if (!ends.equals(client.offsets().stable(partitions))) {
      throw new ClientException.TimedOut("a transaction is open in " + name, false, null);
    }
    Map<TopicPartition, Long> starts = client.offsets().start(partitions);
    List<Integer> epochs = leaderEpochs(site, name);
    List<StoredRecord<String, String>> records = new ArrayList<>();
    client.topic(name).read().untilEnd().forEach(records::add);
    if (!starts.equals(client.offsets().start(partitions))) {
      throw new ClientException.TimedOut(
          "retention has overtaken the reader of " + name, false, null);
    }
    // Each replica compacts by itself, so parts from two of them are no state of the topic.
    if (TopicKind.of(name).equals(Optional.of(TopicKind.KEYED))
        && !epochs.equals(leaderEpochs(site, name))) {
      throw new ClientException.TimedOut("a leader has changed in " + name, false, null);
    }
    long aheadMs = world.site().aheadMs() + 1_000;
    return new TopicAudit.Contents(
        view.id(),
        records,
        partitions.stream().map(ends::get).toList(),
        world.wallMs() + aheadMs,
        aheadMs + world.site().behindMs());
  }
}
