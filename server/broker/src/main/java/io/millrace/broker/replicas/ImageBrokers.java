package io.millrace.broker.replicas;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.replication.BrokerView;
import io.millrace.replication.FetchReader;
import io.millrace.replication.PartitionKey;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The brokers of the cluster in the committed image, and whether that may be out of date.
final class ImageBrokers implements BrokerView {
  private final ClusterMetadata metadata;
  private final BooleanSupplier inTouch;
  private final EpochQuestions questions;

  ImageBrokers(ClusterMetadata metadata, BooleanSupplier inTouch, EpochQuestions questions) {
    this.questions = questions;
    this.metadata = metadata;
    this.inTouch = inTouch;
  }

  @Override
  public long epoch(int brokerId) {
    return metadata.committed().broker(brokerId).map(Broker::epoch).orElse(-1L);
  }

  @Override
  public boolean isEligible(PartitionKey partition, int brokerId, long brokerEpoch) {
    ClusterImage current = metadata.committed();
    Optional<Topic> topic = current.topic(partition.topicId());
    Uuid directory =
        topic
            .map(found -> found.partition(partition.partition()))
            .map(placement -> placement.directory(brokerId))
            .orElse(Uuid.ZERO);
    return current.isActive(brokerId, directory)
        && !current
            .impairment(brokerId, directory, topic.map(Topic::name).orElse(""))
            .stallsCommits()
        && (brokerEpoch < 0 || epoch(brokerId) == brokerEpoch);
  }

  @Override
  public boolean isRegistered(FetchReader follower) {
    return BrokerView.super.isRegistered(follower)
        && (follower.incarnation() < 0
            || metadata
                .committed()
                .broker(follower.replicaId())
                .filter(
                    each -> FetchReader.fingerprint(each.incarnationId()) == follower.incarnation())
                .isPresent());
  }

  @Override
  public Optional<String> rack(int brokerId) {
    return metadata.committed().broker(brokerId).flatMap(Broker::rack);
  }

  @Override
  public boolean hasControllerContact() {
    return inTouch.getAsBoolean();
  }

  @Override
  public boolean confirmsEpoch(int brokerId, TopicPartition partition, int leaderEpoch)
      throws InterruptedException {
    return questions.confirms(brokerId, partition, leaderEpoch);
  }
}
