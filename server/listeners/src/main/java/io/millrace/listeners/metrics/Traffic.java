package io.millrace.listeners.metrics;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Counts the writes and reads of clients, for each topic and altogether: Kafka's
/// `BrokerTopicMetrics`. Replication is not counted.
public final class Traffic implements DetailedSource {
  static final String PREFIX = "kafka_server_brokertopicmetrics_";
  private static final int METRICS = 7;

  private final CommittedMetadata metadata;
  private final Counts all = new Counts();
  private final ConcurrentHashMap<String, Counts> byName = new ConcurrentHashMap<>();

  /// The same counts by the ids of the topics, as newer requests name them.
  private final ConcurrentHashMap<Uuid, Counts> byId = new ConcurrentHashMap<>();

  public Traffic(CommittedMetadata metadata) {
    this.metadata = metadata;
  }

  /// The counts of one topic, or of all.
  public static final class Counts {
    final LongAdder bytesIn = new LongAdder();
    final LongAdder messagesIn = new LongAdder();
    final LongAdder bytesOut = new LongAdder();
    final LongAdder produceRequests = new LongAdder();
    final LongAdder failedProduceRequests = new LongAdder();
    final LongAdder fetchRequests = new LongAdder();
    final LongAdder failedFetchRequests = new LongAdder();
    private final RecentProducers producers = new RecentProducers();

    public RecentProducers producers() {
      return producers;
    }

    public long bytesIn() {
      return bytesIn.sum();
    }

    public long messagesIn() {
      return messagesIn.sum();
    }

    public long bytesOut() {
      return bytesOut.sum();
    }

    public void noteProduced(long bytes, long messages, boolean hasFailed) {
      produceRequests.increment();
      bytesIn.add(bytes);
      messagesIn.add(messages);
      if (hasFailed) {
        failedProduceRequests.increment();
      }
    }

    void noteFetched(long bytes, boolean hasFailed) {
      fetchRequests.increment();
      bytesOut.add(bytes);
      if (hasFailed) {
        failedFetchRequests.increment();
      }
    }
  }

  public Counts all() {
    return all;
  }

  /// Visits the topics that clients have used here, by name.
  public void forEachTopic(BiConsumer<String, Counts> visitor) {
    forgetDeleted();
    new TreeMap<>(byName).forEach(visitor);
  }

  /// The counts of a topic. An unknown topic gets throwaway counts.
  ///
  /// @param name empty if the request names the topic by its id
  public Counts of(String name, Uuid id) {
    if (name.isEmpty()) {
      Counts known = byId.get(id);
      return known != null ? known : byIdOf(id);
    }
    Counts known = byName.get(name);
    if (known != null) {
      return known;
    }
    forgetDeletedIfMany();
    return metadata.committed().topic(name).isPresent()
        ? byName.computeIfAbsent(name, _ -> new Counts())
        : new Counts();
  }

  /// Topics are created and deleted even if the metrics are never scraped.
  private void forgetDeletedIfMany() {
    if (byName.size() + byId.size() > 4L * metadata.committed().topics().names().size() + 100) {
      forgetDeleted();
    }
  }

  private void forgetDeleted() {
    ClusterImage now = metadata.committed();
    byName.keySet().removeIf(name -> now.topic(name).isEmpty());
    byId.keySet().removeIf(id -> now.topic(id).isEmpty());
  }

  private Counts byIdOf(Uuid id) {
    forgetDeletedIfMany();
    return metadata
        .committed()
        .topic(id)
        .map(Topic::name)
        .map(name -> of(name, id))
        .map(counts -> byId.computeIfAbsent(id, _ -> counts))
        .orElseGet(Counts::new);
  }

  @Override
  public long countSeries(Exposition page) {
    forgetDeleted();
    return (long) byName.size() * seriesOfTopic(page);
  }

  private static int seriesOfTopic(Exposition page) {
    return METRICS * page.namesOf(PREFIX + "bytesin_total").size();
  }

  @Override
  public long writeTo(Exposition page, long maxSeries) throws IOException {
    long wanted = countSeries(page);
    List<String> topics =
        metadata.committed().topics().names().stream()
            .filter(byName::containsKey)
            .limit(maxSeries / seriesOfTopic(page))
            .toList();
    write(page, topics, "bytesin", "Bytes of records from producers.", each -> each.bytesIn);
    write(page, topics, "messagesin", "Records from producers.", each -> each.messagesIn);
    write(page, topics, "bytesout", "Bytes of records to consumers.", each -> each.bytesOut);
    write(page, topics, "totalproducerequests", "Produce requests.", each -> each.produceRequests);
    write(
        page,
        topics,
        "failedproducerequests",
        "Produce requests that were rejected or failed.",
        each -> each.failedProduceRequests);
    write(
        page,
        topics,
        "totalfetchrequests",
        "Consumer fetch requests; per topic, those whose response included the topic.",
        each -> each.fetchRequests);
    write(
        page,
        topics,
        "failedfetchrequests",
        "Consumer fetch requests that were rejected or failed.",
        each -> each.failedFetchRequests);
    return wanted <= maxSeries ? 0 : wanted - (long) topics.size() * seriesOfTopic(page);
  }

  private void write(
      Exposition page,
      List<String> topics,
      String name,
      String help,
      Function<Counts, LongAdder> count)
      throws IOException {
    for (String metric : page.namesOf(PREFIX + name + "_total")) {
      page.counter(metric, help);
      page.sample(count.apply(all).sum());
      for (String topic : topics) {
        Counts counts = byName.get(topic);
        if (counts != null) {
          page.sample(Labels.of("topic", topic), count.apply(counts).sum());
        }
      }
    }
  }
}
