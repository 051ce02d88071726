package io.millrace.scenarios.swarm;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.scenarios.oracle.TopicAudit;
import io.millrace.scenarios.oracle.TopicLedger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Reads a topic for an audit.
final class TopicReader {
  private TopicReader() {}

  /// Reads a topic, once all its transactions have ended.
  static TopicAudit read(World world, Site site, String name) {
    return new TopicAudit(
        world.ledger(), world.ask(site, "read " + name, client -> contents(world, client, name)));
  }

  private static List<StoredRecord<String, String>> records(Client client, String name) {
    List<StoredRecord<String, String>> records = new ArrayList<>();
    client.topic(name).read().untilEnd().forEach(records::add);
    return records;
  }

  private static TopicAudit.Contents contents(World world, Client client, String name) {
    TopicView view = client.describe(name);
    List<TopicPartition> partitions =
        IntStream.range(0, view.partitions().size()).mapToObj(view::named).toList();
    Map<TopicPartition, Long> ends = new Offsets(Machinery.of(client), false).end(partitions);
    if (!ends.equals(client.offsets().stable(partitions))) {
      throw new ClientException.TimedOut("a transaction is open in " + name, false, null);
    }
    Map<TopicPartition, Long> starts = client.offsets().start(partitions);
    List<StoredRecord<String, String>> records = records(client, name);
    // Between two fetches, compaction may remove a key or expired records that the first has
    // returned. A key that has really come back, or a real gap, is also there the second time.
    TopicLedger topic = world.ledger().topic(view.id());
    long aheadMs = world.site().aheadMs() + 1_000;
    if ((topic.hasOutdatedKey(records) || topic.hasExpiredGap(records, world.wallMs() + aheadMs))
        && records(client, name).size() != records.size()) {
      throw new ClientException.TimedOut(
          "compaction has overtaken the reader of " + name, false, null);
    }
    if (!starts.equals(client.offsets().start(partitions))) {
      throw new ClientException.TimedOut(
          "retention has overtaken the reader of " + name, false, null);
    }
    return new TopicAudit.Contents(
        view.id(),
        records,
        partitions.stream().map(ends::get).toList(),
        world.wallMs() + aheadMs,
        aheadMs + world.site().behindMs());
  }
}
