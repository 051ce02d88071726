package io.millrace.metadata.controller.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.Partition;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.controller.Clusters;
import io.millrace.metadata.controller.SeededEntropy;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.topic.CreateTopics;
import io.millrace.metadata.controller.topic.DeleteTopics;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The metadata of two brokers whose archive has begun.
final class ArchivingCluster {
  static final Uuid ARCHIVE = new Uuid(5, 5);

  private final SeededEntropy entropy = new SeededEntropy(1);
  private final Map<String, String> settings = new TreeMap<>();
  private ClusterImage image =
      Clusters.after(ClusterImage.EMPTY, entropy, Clusters.broker(1, ""), Clusters.broker(2, ""));

  ArchivingCluster() {
    commit(1, ArchiveRecord.builder().id(ARCHIVE).build());
  }

  ClusterImage image() {
    return image;
  }

  void set(String name, String value) {
    settings.put(name, value);
  }

  /// Decides and applies a command, and checks that a snapshot gives the same image.
  @CanIgnoreReturnValue
  <A> A run(Command<A> command) {
    Decision<A> decision =
        command.decide(new Situation(image, BrokerConfigs.read(settings), entropy, 1_000));
    image = Clusters.apply(image, decision.records());
    assertThat(ClusterImage.of(image.offset(), image.epoch(), image.toRecords())).isEqualTo(image);
    return decision.answer();
  }

  /// Runs a command that has to succeed.
  void accept(Command<AlterArchive.Result> command) {
    AlterArchive.Result result = run(command);
    assertThat(result).isEqualTo(new AlterArchive.Result(Outcome.DONE, image.offset()));
  }

  /// Runs a command that has to fail and change nothing. Returns the message.
  @CanIgnoreReturnValue
  String refuse(ErrorCode error, Command<AlterArchive.Result> command) {
    ClusterImage before = image;
    Outcome outcome = run(command).outcome();
    assertThat(outcome.error()).as(outcome.message()).isEqualTo(error);
    assertThat(image).isEqualTo(before);
    return outcome.message();
  }

  AlterArchive request(int broker, MetadataRecord... changes) {
    return new AlterArchive(broker, epoch(broker), List.of(changes));
  }

  void commit(int broker, MetadataRecord... changes) {
    accept(request(broker, changes));
  }

  long epoch(int broker) {
    return image.broker(broker).orElseThrow().epoch();
  }

  /// Creates a topic of one partition. The first replica leads.
  void create(String topic, Integer... replicas) {
    run(
        Clusters.create(
            new CreateTopics.NewTopic(
                topic,
                -1,
                -1,
                List.of(new CreateTopics.ManualAssignment(0, List.of(replicas))),
                List.of())));
  }

  void delete(String topic) {
    run(new DeleteTopics(List.of(new DeleteTopics.TopicRef(topic, Uuid.ZERO))));
  }

  void fence(int broker) {
    run(Clusters.fence(image, broker));
  }

  void unfence(int broker) {
    run(Clusters.unfence(image, broker));
  }

  /// Registers broker 9, which does not advertise the feature of the archive.
  void addEarlierVersion() {
    RegisterBroker usual = Clusters.broker(9, "");
    run(
        new RegisterBroker(
            9,
            usual.incarnationId(),
            usual.endpoints(),
            usual.rack(),
            usual.logDirs(),
            new TreeMap<>(Map.of("other", new FeatureRange((short) 1, (short) 1))),
            -1));
  }

  Uuid id(String topic) {
    return image.topic(topic).orElseThrow().id();
  }

  Partition partition(String topic) {
    return Clusters.partition(image, topic, 0);
  }

  PartitionArchive archive(String topic) {
    return image.archive().of(id(topic), 0);
  }

  /// A change of partition 0 in its present leader epoch.
  PartitionArchiveRecord.Builder change(String topic) {
    return PartitionArchiveRecord.builder()
        .topicId(id(topic))
        .leaderEpoch(partition(topic).leaderEpoch());
  }

  /// The upload of a range of offsets by the present leader, in its object with this number.
  PartitionArchiveRecord upload(String topic, long from, long to, long number) {
    var object =
        PartitionArchiveRecord.StoredObject.builder()
            .archive(ARCHIVE)
            .writer(epoch(partition(topic).leader()))
            .number(number)
            .build();
    var extent =
        PartitionArchiveRecord.Extent.builder()
            .baseOffset(from)
            .endOffset(to)
            .stored(object)
            .build();
    return change(topic).extents(List.of(extent)).build();
  }

  ArchiveWriterRecord writer(int broker, long nextNumber) {
    return ArchiveWriterRecord.builder()
        .brokerId(broker)
        .brokerEpoch(epoch(broker))
        .nextNumber(nextNumber)
        .build();
  }

  /// The report of a complete round that began at this time, with the present metadata.
  ArchiveWriterRecord round(int broker, long startMs) {
    return writer(broker, startMs).toBuilder()
        .completeMs(startMs)
        .decidedMs(startMs)
        .seenOffset(image.offset())
        .build();
  }
}
