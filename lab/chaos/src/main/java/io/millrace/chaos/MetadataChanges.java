package io.millrace.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;

/// Creates, configures and deletes topics, one change after another. Tracks the allowed states:
/// acknowledged changes must be present, and all others may be.
final class MetadataChanges {
  private static final int MAX_TOPICS = 30;
  private static final int MAX_PARTITIONS = 12;
  private static final int PAUSE_MS = 50;
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final SplittableRandom random;
  private final short replicas;
  private final Map<String, Topic> topics = new TreeMap<>();
  private final AtomicBoolean isStopped = new AtomicBoolean();
  private int created;
  private final AtomicLong acknowledged = new AtomicLong();

  /// The allowed states of a topic: whether it may exist, whether it may be missing, and the
  /// possible values of `retention.ms`.
  private static final class Topic {
    final int partitions;
    final TreeSet<String> retention = new TreeSet<>();
    boolean mayBeThere;
    boolean mayBeMissing = true;

    Topic(int partitions) {
      this.partitions = partitions;
    }
  }

  MetadataChanges(SplittableRandom random, int replicas) {
    this.random = random;
    this.replicas = (short) replicas;
  }

  /// The number of acknowledged changes. May be called while changes are made.
  long acknowledged() {
    return acknowledged.get();
  }

  /// Makes changes until [#stop], whether they succeed or not.
  void run(Admin admin) throws InterruptedException {
    while (!isStopped.get()) {
      if (change(admin)) {
        acknowledged.incrementAndGet();
      } else {
        Thread.sleep(PAUSE_MS);
      }
    }
    isStopped.set(false);
  }

  /// Stops making changes. The caller must then close the client, which aborts the current change.
  void stop() {
    isStopped.set(true);
  }

  private boolean change(Admin admin) throws InterruptedException {
    List<String> present =
        topics.entrySet().stream()
            .filter(each -> !each.getValue().mayBeMissing)
            .map(Map.Entry::getKey)
            .toList();
    int dice = random.nextInt(10);
    if (present.size() < 2 || (dice < 5 && present.size() < MAX_TOPICS)) {
      return create(admin);
    }
    String name = present.get(random.nextInt(present.size()));
    return dice < 8 ? configure(admin, name) : delete(admin, name);
  }

  private boolean create(Admin admin) throws InterruptedException {
    String name = "topic-" + created++;
    Topic topic = new Topic(1 + random.nextInt(MAX_PARTITIONS));
    topic.retention.add("1000000000");
    topic.mayBeThere = true;
    topics.put(name, topic);
    NewTopic wanted =
        new NewTopic(name, topic.partitions, replicas)
            .configs(Map.of("retention.ms", topic.retention.first()));
    boolean isDone = succeeds(admin.createTopics(List.of(wanted)).all());
    topic.mayBeMissing = !isDone;
    return isDone;
  }

  private boolean configure(Admin admin, String name) throws InterruptedException {
    Topic topic = Objects.requireNonNull(topics.get(name));
    String value = Long.toString(1_000_000_000 + random.nextInt(1_000_000));
    topic.retention.add(value);
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry("retention.ms", value), AlterConfigOp.OpType.SET);
    boolean isDone =
        succeeds(admin.incrementalAlterConfigs(Map.of(resource(name), List.of(change))).all());
    if (isDone) {
      topic.retention.retainAll(List.of(value));
    }
    return isDone;
  }

  private boolean delete(Admin admin, String name) throws InterruptedException {
    Topic topic = Objects.requireNonNull(topics.get(name));
    topic.mayBeMissing = true;
    boolean isDone = succeeds(admin.deleteTopics(List.of(name)).all());
    topic.mayBeThere = !isDone;
    return isDone;
  }

  private static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  private static boolean succeeds(KafkaFuture<Void> future) throws InterruptedException {
    try {
      future.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  /// Compares the topics with the allowed states, and returns the differences. From then on only
  /// the state that was found is allowed.
  List<String> check(Admin admin) throws Exception {
    List<String> wrong = new ArrayList<>();
    Collection<String> there = admin.listTopics().names().get();
    for (String name : there) {
      if (!topics.containsKey(name) || !topics.get(name).mayBeThere) {
        wrong.add(name + " exists, but was deleted or never created");
      }
    }
    topics.entrySet().removeIf(entry -> settle(entry.getKey(), entry.getValue(), there, wrong));
    Map<String, TopicDescription> found =
        admin.describeTopics(topics.keySet()).allTopicNames().get();
    Map<ConfigResource, Config> configs =
        new HashMap<>(
            admin
                .describeConfigs(topics.keySet().stream().map(MetadataChanges::resource).toList())
                .all()
                .get());
    topics.forEach(
        (name, topic) -> {
          int partitions = Objects.requireNonNull(found.get(name)).partitions().size();
          String retention =
              Objects.requireNonNull(configs.get(resource(name))).get("retention.ms").value();
          if (partitions != topic.partitions || !topic.retention.contains(retention)) {
            wrong.add(
                "%s has %d partitions and retention.ms=%s, not %d and one of %s"
                    .formatted(name, partitions, retention, topic.partitions, topic.retention));
          }
          topic.retention.retainAll(List.of(retention));
        });
    return wrong;
  }

  /// Returns whether the topic is missing.
  private static boolean settle(
      String name, Topic topic, Collection<String> there, List<String> wrong) {
    boolean isThere = there.contains(name);
    if (!isThere && !topic.mayBeMissing) {
      wrong.add(name + " was acknowledged, and is gone");
    }
    topic.mayBeMissing = false;
    return !isThere;
  }
}
