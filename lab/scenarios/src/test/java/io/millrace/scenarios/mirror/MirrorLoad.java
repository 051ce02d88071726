package io.millrace.scenarios.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.Transactions;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.simulator.SimulatedHost;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// The clients of a [MirrorRun], and the oracle for what they have been promised.
final class MirrorLoad {
  static final String PLAIN = "plain";

  /// Each transaction writes its value to both partitions.
  static final String PAIRS = "pairs";

  /// Compacted.
  static final String KEYED = "keyed";

  /// Allows unclean elections, so it may lose records.
  static final String RISKY = "risky";

  static final List<String> TOPICS = List.of(PLAIN, PAIRS, KEYED, RISKY);
  static final String GROUP = "readers";

  /// The acknowledged values by their places, including those that a failover has lost.
  private final Map<Receipt, String> given = new LinkedHashMap<>();

  private final Set<Receipt> promised = new LinkedHashSet<>();
  private final Set<Receipt> forwarded = new HashSet<>();
  private final Set<String> aborted = new HashSet<>();
  private final List<String> violations = new ArrayList<>();
  private int values;

  int size() {
    return given.size();
  }

  private void note(Receipt receipt, String value) {
    if (receipt.offset() >= 0 && !receipt.topic().equals(RISKY)) {
      String earlier = given.put(receipt, value);
      if (earlier != null) {
        violations.add("%s was given twice: to %s and to %s".formatted(receipt, earlier, value));
      }
      promised.add(receipt);
    }
  }

  SimulatedProgram.Body producer(MirrorSite site, boolean isForwarded) {
    return (host, stopped) -> {
      try (Client client = site.connect(host)) {
        while (!stopped.getAsBoolean()) {
          String topic = List.of(PLAIN, PLAIN, KEYED, RISKY).get(host.entropy().nextInt(4));
          String value = Integer.toString(values++);
          try {
            var _ =
                client
                    .topic(topic)
                    .sendAsync("k" + host.entropy().nextInt(6), value)
                    .thenAccept(
                        receipt -> {
                          note(receipt, value);
                          if (isForwarded) {
                            forwarded.add(receipt);
                          }
                        });
          } catch (ClientException _) {
            // No node responds now.
          }
          host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(4) == 0 ? 300 : 2));
        }
      }
    };
  }

  SimulatedProgram.Body transactions(MirrorSite site) {
    return (host, stopped) -> {
      while (!stopped.getAsBoolean()) {
        try (Client client = site.connect(host);
            Transactions producer = client.transactions(host.name(), Duration.ofSeconds(3))) {
          while (!stopped.getAsBoolean()) {
            transact(host, client, producer);
            host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(400)));
          }
        } catch (InterruptedException e) {
          throw e;
        } catch (Exception _) {
          host.clock().sleep(Duration.ofMillis(100));
        }
      }
    };
  }

  private void transact(SimulatedHost host, Client client, Transactions producer) throws Exception {
    String value = Integer.toString(values++);
    List<CompletableFuture<Receipt>> sent = new ArrayList<>();
    producer.run(
        transaction -> {
          for (int partition = 0; partition < 2; partition++) {
            sent.add(
                transaction.send(
                    client.topic(PAIRS), NewRecord.of("k", value).withPartition(partition)));
            host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(40)));
          }
          if (host.entropy().nextInt(8) == 0) {
            aborted.add(value);
            throw new IOException("aborted on purpose");
          }
        });
    sent.forEach(each -> note(each.join(), value));
  }

  /// Commits the ends of a topic, like a group without lag.
  static SimulatedProgram.Body committer(MirrorSite site) {
    return (host, stopped) -> {
      while (!stopped.getAsBoolean()) {
        try (Client client = site.connect(host)) {
          client.admin().groups().seek(GROUP, client.offsets().end(partitions(PLAIN)));
        } catch (ClientException _) {
          // No node responds now.
        }
        host.clock().sleep(Duration.ofSeconds(1));
      }
    };
  }

  static List<TopicPartition> partitions(String topic) {
    return List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
  }

  /// Gives up the records that a failover has reported as cut off. The new site itself has
  /// acknowledged the forwarded ones, so they stay promised.
  void noteFailover(MirrorSite site) {
    for (DescribedMirrorTopic topic : site.status().topics()) {
      Set<Receipt> visible = places(site.records(topic.name())).keySet();
      // The marker of a transaction may be beyond the cut. No earlier transaction of the same
      // producer is lost then.
      for (int index = 0; index < 2; index++) {
        int partition = index;
        List<Receipt> own =
            promised.stream()
                .filter(
                    each ->
                        each.topic().equals(topic.name())
                            && each.partition() == partition
                            && !forwarded.contains(each))
                .toList();
        long cut = topic.ends().get(index);
        own.stream().filter(each -> each.offset() >= cut).forEach(promised::remove);
        own.stream()
            .filter(
                each ->
                    topic.name().equals(PAIRS) && each.offset() < cut && !visible.contains(each))
            .limit(MirrorRun.TRANSACTIONAL_PRODUCERS)
            .forEach(promised::remove);
        if (topic.name().equals(PLAIN)) {
          assertThat(site.offsets(GROUP).getOrDefault(new TopicPartition(PLAIN, index), 0L))
              .as("a copied offset")
              .isLessThanOrEqualTo(cut);
        }
      }
    }
  }

  private static Map<Receipt, String> places(List<StoredRecord<String, String>> records) {
    Map<Receipt, String> places = new LinkedHashMap<>();
    records.forEach(
        each ->
            places.put(
                new Receipt(each.topic(), each.partition(), each.offset()),
                String.valueOf(each.value())));
    return places;
  }

  /// Checks the site that has the topics.
  void audit(MirrorSite site) {
    assertThat(violations).isEmpty();
    for (String topic : List.of(PLAIN, PAIRS)) {
      Map<Receipt, String> found = places(site.records(topic));
      assertThat(
              promised.stream()
                  .filter(
                      each ->
                          each.topic().equals(topic)
                              && !Objects.equals(given.get(each), found.get(each))))
          .as("lost in %s", site.name)
          .isEmpty();
      Map<String, Long> counts =
          found.values().stream()
              .collect(Collectors.groupingBy(each -> each, TreeMap::new, Collectors.counting()));
      assertThat(counts.keySet()).as("aborted").noneMatch(aborted::contains);
      counts.entrySet().removeIf(each -> each.getValue() == (topic.equals(PLAIN) ? 1 : 2));
      assertThat(counts).as("repeated or split in %s", topic).isEmpty();
    }
  }

  /// What a site has in a topic, apart from the state of its compaction.
  static Collection<String> content(MirrorSite site, String topic) {
    Map<String, String> last = new TreeMap<>();
    site.records(topic)
        .forEach(
            each ->
                last.put(
                    topic.equals(KEYED) ? String.valueOf(each.key()) : each.place(),
                    each.place() + "=" + each.value()));
    return last.values();
  }
}
