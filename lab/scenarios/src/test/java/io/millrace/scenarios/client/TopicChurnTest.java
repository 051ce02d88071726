package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.client.Client;
import io.millrace.client.Consumption;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.Topics;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Groups of every kind run while their topic is deleted, recreated and undeleted at random. They
/// skip no record, and repeat none whose offset was committed.
class TopicChurnTest {
  private static final String TOPIC = "news";
  private static final List<Integer> PAUSES_MS = List.of(0, 0, 5, 30, 200, 1_000, 3_000, 8_000);

  private enum Assignment {
    CONSUMER_PROTOCOL,
    CLASSIC_PROTOCOL,
    FIXED
  }

  private final List<Group> groups = new ArrayList<>();
  private boolean exists;
  private int sent;

  static LongStream seeds() {
    return LongStream.range(0, 4L * Integer.getInteger("millrace.rounds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void groupsNeitherSkipNorRepeat(long seed) {
    Random random = new Random(seed);
    int brokers = seed % 2 == 0 ? 1 : 3;
    try (var scenario = new ClusterFixture(brokers, "deleted.topic.retention.ms", "3600000")) {
      // A broker repeats a request after a controller failover, and then finds its own topic.
      scenario.cluster.quorum().calmDown();
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(true)) {
              admin.admin().topics().create(NewTopic.of("results"));
              create(admin, random);
              for (Assignment assignment : Assignment.values()) {
                groups.add(new Group(scenario, assignment, false));
                groups.add(new Group(scenario, assignment, true));
              }
              groups.forEach(Group::join);
              for (int i = 0; i < 60; i++) {
                step(scenario, admin, random);
                int pause = PAUSES_MS.get(random.nextInt(PAUSES_MS.size()));
                scenario.sleep(Duration.ofMillis(pause));
              }
              if (!exists) {
                undelete(scenario, admin, random);
              }
              scenario.sleep(Duration.ofMinutes(1));
              var records = read(scenario, TOPIC);
              var results = read(scenario, "results");
              groups.forEach(group -> group.check(records, results));
            }
          });
    }
  }

  private void step(ClusterFixture scenario, Client admin, Random random)
      throws InterruptedException {
    int choice = random.nextInt(8);
    if (choice == 0) {
      groups.get(random.nextInt(groups.size())).joinOrLeave(exists);
    } else if (!exists && choice < 4) {
      create(admin, random);
    } else if (!exists) {
      undelete(scenario, admin, random);
    } else if (choice < 4) {
      scenario.await("the metadata", scenario.cluster::isKnownEverywhere);
      admin.admin().topics().delete(TOPIC);
      exists = false;
    } else {
      scenario.await("the metadata", scenario.cluster::isKnownEverywhere);
      noteCommitted(scenario, admin);
      send(scenario);
    }
  }

  private void create(Client admin, Random random) {
    admin.admin().topics().create(NewTopic.of(TOPIC).withPartitions(1 + random.nextInt(3)));
    exists = true;
  }

  private void undelete(ClusterFixture scenario, Client admin, Random random)
      throws InterruptedException {
    scenario.await("the metadata", scenario.cluster::isKnownEverywhere);
    Topics topics = admin.admin().topics();
    var deleted = topics.listLatestDeleted();
    topics.undelete(deleted.get(random.nextInt(deleted.size())), TOPIC);
    exists = true;
  }

  private void send(ClusterFixture scenario) {
    try (Client writer = scenario.connect(false)) {
      for (int i = 0; i < 4; i++, sent++) {
        writer.topic(TOPIC).send("key" + sent, "value" + sent);
      }
    }
  }

  private void noteCommitted(ClusterFixture scenario, Client admin) {
    var records = read(scenario, TOPIC);
    for (Group group : groups) {
      Map<TopicPartition, Long> offsets = admin.admin().groups().offsets(group.id);
      for (var record : records) {
        var partition = new TopicPartition(TOPIC, record.partition());
        if (record.offset() < offsets.getOrDefault(partition, 0L)) {
          assertThat(group.handled).as("handled by " + group.id).contains(value(record));
          group.committed.add(value(record));
        }
      }
    }
  }

  private static List<StoredRecord<String, String>> read(ClusterFixture scenario, String topic) {
    List<StoredRecord<String, String>> all = new ArrayList<>();
    try (Client reader = scenario.connect(true);
        Records<String, String> records = reader.topic(topic).read().untilEnd()) {
      records.forEach(all::add);
    }
    return all;
  }

  private static String value(StoredRecord<String, String> record) {
    return String.valueOf(record.value());
  }

  private static final class Group {
    private final ClusterFixture scenario;
    private final Assignment assignment;
    private final boolean isExactlyOnce;
    private final String id;
    private final List<Subscription> members = new ArrayList<>();
    private final Set<String> handled = new HashSet<>();
    private final Set<String> committed = new HashSet<>();
    private final List<String> repeated = new ArrayList<>();

    Group(ClusterFixture scenario, Assignment assignment, boolean isExactlyOnce) {
      this.scenario = scenario;
      this.assignment = assignment;
      this.isExactlyOnce = isExactlyOnce;
      this.id = assignment + (isExactlyOnce ? "-once" : "-plain");
    }

    void joinOrLeave(boolean topicExists) {
      if (members.size() > 1) {
        leave();
      } else if (topicExists && assignment != Assignment.FIXED) {
        join();
      }
    }

    void join() {
      var settings = scenario.settings().createTopics(false);
      Client client =
          assignment == Assignment.CLASSIC_PROTOCOL
              ? scenario.connect(settings, ProductClients.CLASSIC_GROUPS)
              : scenario.connect(settings);
      Consumption<String, String> consumption = client.topic(TOPIC).consume(id);
      if (assignment == Assignment.FIXED) {
        consumption = consumption.partitions(List.of(0));
      }
      members.add(
          isExactlyOnce
              ? consumption.startExactlyOnce(
                  (record, transaction) -> {
                    handle(record);
                    transaction.send(client.topic("results"), id, record.value());
                  })
              : consumption.start(this::handle));
    }

    private void leave() {
      Subscription member = members.removeFirst();
      assertThat(member.failure()).as(id).isNull();
      member.close();
    }

    private void handle(StoredRecord<String, String> record) throws InterruptedException {
      if (committed.contains(value(record))) {
        repeated.add(value(record));
      }
      scenario.sleep(Duration.ofMillis(100));
      handled.add(value(record));
    }

    void check(
        List<StoredRecord<String, String>> records, List<StoredRecord<String, String>> results) {
      while (!members.isEmpty()) {
        leave();
      }
      List<String> due =
          records.stream()
              .filter(record -> assignment != Assignment.FIXED || record.partition() == 0)
              .map(TopicChurnTest::value)
              .toList();
      assertThat(handled).as("handled by " + id).containsAll(due);
      assertThat(repeated).as("repeated by " + id).isEmpty();
      if (isExactlyOnce) {
        assertThat(
                results.stream().filter(each -> id.equals(each.key())).map(TopicChurnTest::value))
            .as("results of " + id)
            .doesNotHaveDuplicates()
            .containsAll(due);
      }
    }
  }
}
