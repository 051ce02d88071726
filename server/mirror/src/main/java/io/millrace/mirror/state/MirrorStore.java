package io.millrace.mirror.state;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.broker.api.ControllerLink;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Deadline;
import io.millrace.host.Entropy;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.WriteMirrorRequest;
import io.millrace.protocol.message.WriteMirrorResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads mirrors from this broker's metadata, and changes them through the controller.
public record MirrorStore(ControllerLink link, Entropy entropy) {
  private static final Logger LOG = LoggerFactory.getLogger(MirrorStore.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  public ClusterImage image() {
    return link.metadata().committed();
  }

  public MirrorRecord mirror(String name) throws Refusal {
    return find(image(), name);
  }

  static MirrorRecord find(ClusterImage image, String name) throws Refusal {
    MirrorRecord mirror = image.mirrors().byName().get(name);
    if (mirror == null) {
      throw new Refusal("there is no mirror '%s'. 'millrace mirror status' lists them", name);
    }
    return mirror;
  }

  /// The topics of a mirror that are not deleted, ordered by name.
  public List<MirroredTopicRecord> topics(String mirror, Predicate<MirrorState> states) {
    ClusterImage image = image();
    return image.mirrors().topics().values().stream()
        .filter(
            each ->
                each.mirror().equals(mirror)
                    && states.test(MirrorState.of(each))
                    && image.topic(each.topicId()).isPresent())
        .sorted(Comparator.comparing(MirroredTopicRecord::name))
        .toList();
  }

  /// The partitions of topics, in order.
  public static List<TopicPartition> partitions(List<MirroredTopicRecord> topics) {
    return topics.stream()
        .flatMap(
            topic ->
                IntStream.range(0, topic.partitions().size())
                    .mapToObj(index -> new TopicPartition(topic.name(), index)))
        .toList();
  }

  public static MirroredTopicRecord in(MirrorState state, MirroredTopicRecord topic) {
    return topic.toBuilder().state(state.code()).reason("").build();
  }

  /// Changes the state of topics, and returns their new records.
  @CanIgnoreReturnValue
  public List<MirroredTopicRecord> move(List<MirroredTopicRecord> topics, MirrorState state)
      throws IOException, InterruptedException {
    long version = write(topics.stream().map(each -> in(state, each)).toList());
    List<MirroredTopicRecord> moved = new ArrayList<>();
    for (MirroredTopicRecord each : topics) {
      MirroredTopicRecord now = image().mirrors().topics().get(each.topicId());
      if (now == null || now.version() != version) {
        throw Refusal.conflict("topic '" + each.name() + "'");
      }
      moved.add(now);
    }
    return moved;
  }

  public void halt(MirroredTopicRecord topic, String reason)
      throws IOException, InterruptedException {
    write(List.of(topic.toBuilder().state(MirrorState.HALTED.code()).reason(reason).build()));
    LOG.error("Mirror '{}' has halted topic '{}': {}", topic.mirror(), topic.name(), reason);
  }

  /// Makes the changes of a [ChangeMirrors], and returns their version once this broker sees them.
  /// After a [Refusal] nothing has changed; after another exception that is unknown.
  @CanIgnoreReturnValue
  public long write(List<? extends MetadataRecord> changes)
      throws IOException, InterruptedException {
    long version = entropy.nextLong() | 1;
    if (changes.isEmpty()) {
      return version;
    }
    var request =
        WriteMirrorRequest.builder()
            .version(version)
            .changes(
                changes.stream()
                    .map(
                        each ->
                            WriteMirrorRequest.MirrorChange.builder()
                                .frame(RecordFrame.frame(each))
                                .build())
                    .toList())
            .build();
    Deadline deadline = link.clock().deadlineIn(TIMEOUT);
    WriteMirrorResponse response;
    try {
      response =
          (WriteMirrorResponse)
              link.channel().send(ApiKey.WRITE_MIRROR, (short) 0, request, deadline);
    } catch (ControllerUnavailableException e) {
      throw new IOException("the controller does not answer: " + e.getMessage(), e);
    }
    ErrorCode error = ErrorCode.forCode(response.errorCode());
    if (error.isRetriable()) {
      throw new IOException("the controller answers " + error);
    }
    Refusal.unlessDone(new Outcome(error, String.valueOf(response.errorMessage())));
    if (!link.metadata()
        .awaitInForce(image -> image.offset() >= response.metadataOffset(), deadline)) {
      throw new IOException("the change is made, but this broker has not applied it yet");
    }
    return version;
  }
}
