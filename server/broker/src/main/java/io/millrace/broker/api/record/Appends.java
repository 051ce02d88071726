package io.millrace.broker.api.record;

import io.millrace.host.Deadline;
import io.millrace.listeners.metrics.RecentProducers;
import io.millrace.listeners.metrics.Traffic;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The outcomes of one produce request, by topic in the order of the request.
final class Appends {
  private final List<ProduceRequest.TopicProduceData> topics;
  private final List<List<Append>> byTopic;

  private final boolean isAll;
  private final Traffic traffic;
  private final RecentProducers.Sender sender;
  private final long arrivedMs;
  private final List<Append> unfinished = new ArrayList<>(0);

  /// Whether the last of them has a listener.
  private boolean isWatched;

  /// @param isAll whether the request has `acks=all`
  /// @param arrivedMs the time of the request
  Appends(
      int topicCount,
      boolean isAll,
      Traffic traffic,
      RecentProducers.Sender sender,
      long arrivedMs) {
    this.sender = sender;
    this.arrivedMs = arrivedMs;
    this.isAll = isAll;
    this.traffic = traffic;
    topics = new ArrayList<>(topicCount);
    byTopic = new ArrayList<>(topicCount);
  }

  void add(ProduceRequest.TopicProduceData topic, List<Append> appends) {
    // The records are released after the request; only the topic name is still needed.
    topics.add(topic);
    byTopic.add(appends);
    unfinished.addAll(appends);
  }

  /// The measured heap of a waiting request.
  long heapBytes() {
    long count = 0;
    for (int i = 0; i < byTopic.size(); i++) {
      count += byTopic.get(i).size();
    }
    return 600 + 200 * count;
  }

  Optional<Append> firstFailed() {
    for (List<Append> appends : byTopic) {
      for (Append append : appends) {
        if (append.error() != ErrorCode.NONE) {
          return Optional.of(append);
        }
      }
    }
    return Optional.empty();
  }

  boolean areDone() {
    return lastUnfinished() == null;
  }

  /// Like [#areDone]. If they are not, `listener` is called when the last unfinished append is
  /// committed. Its round is usually the last of the request, so one call is enough.
  boolean areDoneOrNotify(Runnable listener) {
    for (Append last = lastUnfinished(); last != null; last = lastUnfinished()) {
      if (isWatched || last.tryNotify(listener)) {
        isWatched = true;
        return false;
      }
    }
    return true;
  }

  /// Whether the listener may never be called.
  boolean areStuck() {
    Append last = unfinished.isEmpty() ? null : unfinished.getLast();
    return last != null && last.isStuck(isAll);
  }

  private @Nullable Append lastUnfinished() {
    while (!unfinished.isEmpty() && unfinished.getLast().isDone(isAll)) {
      unfinished.removeLast();
      isWatched = false;
    }
    return unfinished.isEmpty() ? null : unfinished.getLast();
  }

  ApiMessage await(Deadline deadline) throws InterruptedException {
    if (areDone()) {
      return response();
    }
    for (List<Append> appends : byTopic) {
      for (int i = 0; i < appends.size(); i++) {
        appends.set(i, appends.get(i).await(isAll, deadline));
      }
    }
    return response();
  }

  ApiMessage response() {
    List<ProduceResponse.TopicProduceResponse> responses = new ArrayList<>(topics.size());
    for (int i = 0; i < topics.size(); i++) {
      List<Append> appends = byTopic.get(i);
      if (!isAll) {
        appends.replaceAll(Append::written);
      }
      List<ProduceResponse.PartitionProduceResponse> partitions = new ArrayList<>(appends.size());
      for (Append append : appends) {
        partitions.add(append.response());
      }
      responses.add(
          ProduceResponse.TopicProduceResponse.builder()
              .name(topics.get(i).name())
              .topicId(topics.get(i).topicId())
              .partitionResponses(partitions)
              .build());
    }
    count();
    return ProduceResponse.builder().responses(responses).build();
  }

  /// Adds the outcomes to the metrics. They are final by now.
  void count() {
    long allBytes = 0;
    long allMessages = 0;
    boolean hasAnyFailed = false;
    for (int i = 0; i < topics.size(); i++) {
      long bytes = 0;
      long messages = 0;
      boolean hasFailed = false;
      for (Append append : byTopic.get(i)) {
        bytes += append.bytes();
        messages += append.messages();
        hasFailed |= append.error() != ErrorCode.NONE;
      }
      Traffic.Counts counts = traffic.of(topics.get(i).name(), topics.get(i).topicId());
      counts.noteProduced(bytes, messages, hasFailed);
      if (messages > 0) {
        counts.producers().note(sender, messages, arrivedMs);
      }
      allBytes += bytes;
      allMessages += messages;
      hasAnyFailed |= hasFailed;
    }
    traffic.all().noteProduced(allBytes, allMessages, hasAnyFailed);
  }
}
