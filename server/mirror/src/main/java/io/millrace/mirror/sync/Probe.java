package io.millrace.mirror.sync;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.Steps;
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
import java.util.concurrent.ConcurrentSkipListMap;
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
    List<Integer> brokers =
        image.brokers().values().stream().filter(each -> !each.fenced()).map(Broker::id).toList();
    Map<Integer, ProbeMirrorResponse> responses = new ConcurrentSkipListMap<>();
    try {
      // At the same time, because producers may wait for the result.
      Steps.forEach(
          services.host().tasks(),
          brokers,
          true,
          id -> responses.put(id, ask(services, id, request)));
    } catch (IOException e) {
      throw new IllegalStateException("a probe has failed unexpectedly", e);
    }
    Map<TopicPartition, ProbedPartition> partitions = new TreeMap<>();
    List<String> problems = new ArrayList<>();
    for (ProbeMirrorResponse response : responses.values()) {
      response.partitions().forEach(each -> addIfCurrent(image, each, partitions));
      problems.addAll(response.problems());
    }
    ProbeMirrorResponse ofSteward =
        responses.getOrDefault(Steward.broker(image), ProbeMirrorResponse.builder().build());
    return new Probe(partitions, ofSteward.toBuilder().problems(problems).build());
  }

  /// Returns a failure as a response with only that problem.
  private static ProbeMirrorResponse ask(
      MirrorServices services, int broker, ProbeMirrorRequest request) throws InterruptedException {
    try {
      var response =
          services.local().call(broker, ApiKey.PROBE_MIRROR, 0, request, ProbeMirrorResponse.class);
      if (response.errorCode() != ErrorCode.NONE.code()) {
        throw new IOException(response.errorMessage());
      }
      return response;
    } catch (IOException e) {
      LOG.debug("Cannot probe broker {}", broker, e);
      return ProbeMirrorResponse.builder()
          .problems(
              List.of(
                  "Broker %d does not report its partitions: %s".formatted(broker, e.getMessage())))
          .build();
    }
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
