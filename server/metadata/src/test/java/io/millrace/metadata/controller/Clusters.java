package io.millrace.metadata.controller;

import io.millrace.host.Deadline;
import io.millrace.host.Entropy;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.Partition;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.node.FenceBroker;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.UnfenceBroker;
import io.millrace.metadata.controller.topic.CreateTopics;
import io.millrace.metadata.controller.topic.CreateTopics.NewTopic;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Creates images and commands for tests.
public final class Clusters {
  public static final Config DEFAULTS = BrokerConfigs.read(Map.of());

  private Clusters() {}

  public static RegisterBroker broker(int id, String rack) {
    return new RegisterBroker(
        id,
        new Uuid(7, id),
        List.of(new Broker.Endpoint("PLAINTEXT", "host" + id, 9092, (short) 0)),
        rack.isEmpty() ? Optional.empty() : Optional.of(rack),
        List.of(new Uuid(9, id)));
  }

  public static UnfenceBroker unfence(ClusterImage image, int broker) {
    return new UnfenceBroker(broker, image.broker(broker).orElseThrow().epoch());
  }

  public static FenceBroker fence(ClusterImage image, int broker) {
    return new FenceBroker(broker, image.broker(broker).orElseThrow().epoch());
  }

  /// The records that register and unfence a broker.
  public static List<MetadataRecord> started(ClusterImage image, Entropy entropy, int id) {
    TestController controller = new TestController(DEFAULTS);
    List<MetadataRecord> records =
        new ArrayList<>(controller.decide(image, broker(id, ""), entropy).records());
    ClusterImage registered = apply(image, records);
    records.addAll(controller.decide(registered, unfence(registered, id), entropy).records());
    return records;
  }

  /// Registers and unfences a broker.
  public static void start(ControllerRuntime runtime, int id)
      throws CommandFailedException, InterruptedException {
    runtime.submit(broker(id, ""), Deadline.NEVER);
    runtime.submit(unfence(runtime.image(), id), Deadline.NEVER);
  }

  public static NewTopic topic(
      String name, int partitions, int replicationFactor, Setting... settings) {
    return new NewTopic(name, partitions, replicationFactor, List.of(), Arrays.asList(settings));
  }

  public static CreateTopics create(NewTopic... topics) {
    return new CreateTopics(Arrays.asList(topics), false);
  }

  public static ClusterImage apply(ClusterImage image, List<MetadataRecord> records) {
    ClusterImage next = image;
    for (MetadataRecord record : records) {
      next = next.apply(next.offset() + 1, 1, record);
    }
    return next;
  }

  /// The image after commands that the default controller decides; a broker that registers is also
  /// unfenced.
  public static ClusterImage after(ClusterImage image, Entropy entropy, Command<?>... commands) {
    TestController controller = new TestController(DEFAULTS);
    ClusterImage next = image;
    for (Command<?> command : commands) {
      next = apply(next, controller.decide(next, command, entropy).records());
      if (command instanceof RegisterBroker broker) {
        next =
            apply(
                next, controller.decide(next, unfence(next, broker.brokerId()), entropy).records());
      }
    }
    return next;
  }

  /// A partition that exists.
  public static Partition partition(ClusterImage image, String topic, int index) {
    return Objects.requireNonNull(image.topic(topic).orElseThrow().partition(index));
  }

  /// A cluster of one broker, number 1.
  public static ClusterImage single() {
    return after(ClusterImage.EMPTY, new SeededEntropy(1), broker(1, ""));
  }
}
