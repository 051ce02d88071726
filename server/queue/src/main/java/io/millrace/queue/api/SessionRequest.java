package io.millrace.queue.api;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.share.ShareMember;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.session.Outcome;
import io.millrace.queue.session.ShareSession;
import io.millrace.queue.session.ShareSessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The part that ShareFetch and ShareAcknowledge have in common: a request of a share session, with
/// acknowledgements that are applied at once, and stored before the response.
final class SessionRequest {
  /// How long a response waits for the share coordinator. Clients time out after 30 s.
  private static final Duration STORE_LIMIT = Duration.ofSeconds(15);

  /// How long the reading task of a connection waits itself, to save waking the writing task.
  private static final Duration BRIEF_LIMIT = Duration.ofMillis(50);

  private final ShareSession session;
  private final RequestContext context;
  private final ClusterImage image;
  private final Clock clock;
  private final Deadline deadline;
  private final Map<Uuid, Boolean> readable = new HashMap<>();
  private final Map<SharePartitionKey, Outcome> outcomes = new LinkedHashMap<>();
  private final List<Outcome> releases = new ArrayList<>();

  /// @param context sees the topics that the client may read
  SessionRequest(ShareSession session, RequestContext context, ClusterImage image, Clock clock) {
    this.session = session;
    this.context = context;
    this.image = image;
    this.clock = clock;
    this.deadline = clock.deadlineIn(STORE_LIMIT);
  }

  /// Returns the error for invalid ids; null if they are valid.
  static @Nullable Refusal checkIds(@Nullable String groupId, @Nullable String memberId) {
    if (groupId == null || groupId.isEmpty()) {
      return new Refusal(ErrorCode.INVALID_REQUEST, "The group id must not be empty.");
    }
    return memberId != null && ShareMember.isValidId(memberId)
        ? null
        : new Refusal(ErrorCode.INVALID_REQUEST, ShareMember.INVALID_ID);
  }

  ShareSession session() {
    return session;
  }

  /// Returns the error for a partition that the client may not read; null if it may.
  @Nullable Refusal authorize(SharePartitionKey key) {
    Topic topic = image.topic(key.topicId()).orElse(null);
    if (topic == null) {
      return OffsetChanges.refusal(ErrorCode.UNKNOWN_TOPIC_ID);
    }
    return readable.computeIfAbsent(key.topicId(), _ -> context.sees().test(topic.name()))
        ? null
        : OffsetChanges.refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  void acknowledge(Map<SharePartitionKey, AcknowledgementBatches> all) {
    all.forEach(
        (key, batches) -> {
          Refusal denied = authorize(key);
          outcomes.put(
              key, denied == null ? batches.applyTo(session, key) : Outcome.refused(denied));
        });
  }

  /// Closes the session. The response waits until its records are available to others.
  void close(ShareSessions sessions) {
    releases.addAll(sessions.close(session));
  }

  boolean isStored() {
    return outcomes.values().stream().allMatch(Outcome::isReady)
        && releases.stream().allMatch(Outcome::isReady);
  }

  /// Waits for a moment. Returns [#isStored].
  boolean awaitBriefly() throws InterruptedException {
    await(clock.deadlineIn(BRIEF_LIMIT));
    return isStored();
  }

  /// Waits for the acknowledgements. Returns each partition with its error, or with `NONE`.
  Map<SharePartitionKey, Refusal> await() throws InterruptedException {
    return await(deadline);
  }

  private Map<SharePartitionKey, Refusal> await(Deadline until) throws InterruptedException {
    Map<SharePartitionKey, Refusal> results = new LinkedHashMap<>();
    for (Map.Entry<SharePartitionKey, Outcome> each : outcomes.entrySet()) {
      results.put(
          each.getKey(), Objects.requireNonNullElse(each.getValue().await(until), NO_ERROR));
    }
    for (Outcome release : releases) {
      // The records are released sooner or later, whatever the outcome.
      var _ = release.await(until);
    }
    return results;
  }

  /// The result of a partition without an error.
  static final Refusal NO_ERROR = new Refusal(ErrorCode.NONE, "");

  /// The message for a response; null without an error.
  static @Nullable String messageOf(Refusal result) {
    return result.error() == ErrorCode.NONE ? null : result.message();
  }
}
