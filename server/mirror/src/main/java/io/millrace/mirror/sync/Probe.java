package io.millrace.mirror.sync;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProbeMirrorRequest;
import io.millrace.protocol.message.ProbeMirrorResponse;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state of a mirror's partitions, as their leaders report it.
///
/// @param ofSteward what the [Steward] reports
public record Probe(
    Map<TopicPartition, ProbedPartition> partitions, ProbeMirrorResponse ofSteward) {
  private static final Logger LOG = LoggerFactory.getLogger(Probe.class);

  /// Asks all brokers. Their answers reflect all metadata that this broker has. Partitions whose
  /// leader does not answer are missing.
  public static Probe of(MirrorServices services, String mirror) throws InterruptedException {
    return withCuts(services, mirror, -1);
  }

  /// Likewise, with the cuts for a failover.
  public static Probe withCuts(MirrorServices services, String mirror, long settledMs)
      throws InterruptedException {
    ClusterImage image = services.image();
    var request =
        ProbeMirrorRequest.builder()
            .name(mirror)
            .metadataOffset(image.offset())
            .settledMs(settledMs)
            .build();
    Map<TopicPartition, ProbedPartition> partitions = new TreeMap<>();
    ProbeMirrorResponse ofSteward = ProbeMirrorResponse.builder().build();
    List<String> problems = new ArrayList<>();
    for (Broker broker : image.brokers().values()) {
      try {
        if (!broker.fenced()) {
          var response =
              services
                  .local()
                  .call(broker.id(), ApiKey.PROBE_MIRROR, 0, request, ProbeMirrorResponse.class);
          if (response.errorCode() != ErrorCode.NONE.code()) {
            throw new IOException(response.errorMessage());
          }
          response.partitions().forEach(each -> addIfCurrent(image, each, partitions));
          problems.addAll(response.problems());
          ofSteward = broker.id() == Steward.broker(image) ? response : ofSteward;
        }
      } catch (IOException e) {
        LOG.debug("Cannot probe broker {}", broker.id(), e);
        problems.add(
            "Broker %d does not report its partitions: %s".formatted(broker.id(), e.getMessage()));
      }
    }
    return new Probe(partitions, ofSteward.toBuilder().problems(problems).build());
  }

  private static void addIfCurrent(
      ClusterImage image, ProbedPartition probed, Map<TopicPartition, ProbedPartition> partitions) {
    MirroredTopicRecord topic = image.mirrors().topics().get(probed.topicId());
    if (topic != null
        && image
            .topic(probed.topicId())
            .map(each -> each.partition(probed.partition()))
            .filter(each -> each.leaderEpoch() == probed.leaderEpoch())
            .isPresent()) {
      partitions.put(new TopicPartition(topic.name(), probed.partition()), probed);
    }
  }

  public ProbedPartition get(TopicPartition name) throws IOException {
    ProbedPartition found = partitions.get(name);
    if (found == null) {
      throw new IOException(
          (name
                  + " has no leader in this cluster that answers. "
                  + String.join(". ", ofSteward.problems()))
              .strip());
    }
    return found;
  }
}
