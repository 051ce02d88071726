package io.millrace.queue.api;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.queue.partition.Delivery;
import io.millrace.queue.session.ShareFetch;
import io.millrace.queue.window.Acquired;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/// The response to a ShareFetch. It waits for its acknowledgements first, because they may free the
/// next records.
final class PendingShareFetch implements Reply.Answer {
  /// The approximate size of a partition's entry in a response, without its records.
  private static final int PARTITION_OVERHEAD_BYTES = 40;

  private final SessionRequest request;
  private final ShareFetch fetch;
  private final Deadline deadline;
  private final Collection<SharePartitionKey> named;
  private final RequestContext context;
  private final CommittedMetadata metadata;

  /// Whether [#await] or [#abandon] has taken over the records of [#awaitBriefly].
  private final AtomicBoolean isTaken = new AtomicBoolean();

  /// @param named the partitions that the response lists even without records
  PendingShareFetch(
      SessionRequest request,
      ShareFetch fetch,
      Deadline deadline,
      Collection<SharePartitionKey> named,
      RequestContext context,
      CommittedMetadata metadata) {
    this.request = request;
    this.fetch = fetch;
    this.deadline = deadline;
    this.named = named;
    this.context = context;
    this.metadata = metadata;
  }

  @Override
  public boolean awaitBriefly() throws InterruptedException {
    return request.awaitBriefly() && fetch.poll();
  }

  @Override
  public ApiMessage await() throws InterruptedException {
    if (!isTaken.compareAndSet(false, true)) {
      return ShareFetchResponse.builder().build();
    }
    try {
      Map<SharePartitionKey, Refusal> acknowledged = request.await();
      fetch.await(deadline);
      return response(acknowledged, withinQuota(fetch.results()));
    } catch (InterruptedException | RuntimeException | Error e) {
      discard();
      throw e;
    }
  }

  @Override
  public void abandon() {
    fetch.abandon();
    if (isTaken.compareAndSet(false, true)) {
      discard();
    }
  }

  /// Takes back records that the client will not get, so that their delivery does not count.
  private void discard() {
    fetch
        .results()
        .values()
        .removeIf(
            delivery -> {
              delivery.undo().run();
              delivery.batches().close();
              return delivery.failure() == null;
            });
  }

  private Map<SharePartitionKey, Delivery> withinQuota(
      Map<SharePartitionKey, Delivery> deliveries) {
    long bytes = 0;
    for (Delivery delivery : deliveries.values()) {
      bytes += PARTITION_OVERHEAD_BYTES + delivery.batches().sizeInBytes();
    }
    if (!context.usage().takeFetched(bytes)) {
      discard();
    }
    return deliveries;
  }

  private ApiMessage response(
      Map<SharePartitionKey, Refusal> acknowledged, Map<SharePartitionKey, Delivery> deliveries) {
    Set<SharePartitionKey> listed = new LinkedHashSet<>(deliveries.keySet());
    listed.addAll(acknowledged.keySet());
    listed.addAll(named);
    LeaderHints hints = new LeaderHints(metadata.committed(), context.listener());
    return ShareFetchResponse.builder()
        .acquisitionLockTimeoutMs((int) request.session().lockDuration().toMillis())
        .responses(
            ByTopic.list(
                listed,
                SharePartitionKey::topicId,
                key ->
                    partition(
                        key,
                        deliveries.getOrDefault(key, Delivery.NONE),
                        acknowledged.getOrDefault(key, SessionRequest.NO_ERROR),
                        hints),
                (topic, parts) ->
                    new ShareFetchResponse.ShareFetchableTopicResponse(topic, parts, List.of())))
        .nodeEndpoints(hints.nodes(ShareFetchResponse.NodeEndpoint::new))
        .build();
  }

  private static ShareFetchResponse.PartitionData partition(
      SharePartitionKey key, Delivery delivery, Refusal acknowledged, LeaderHints hints) {
    Refusal fetched = Objects.requireNonNullElse(delivery.failure(), SessionRequest.NO_ERROR);
    List<ShareFetchResponse.AcquiredRecords> acquired = new ArrayList<>(delivery.acquired().size());
    for (Acquired range : delivery.acquired()) {
      acquired.add(
          new ShareFetchResponse.AcquiredRecords(
              range.first(), range.last(), range.deliveryCount(), List.of()));
    }
    return ShareFetchResponse.PartitionData.builder()
        .partitionIndex(key.partition())
        .errorCode(fetched.error().code())
        .errorMessage(SessionRequest.messageOf(fetched))
        .acknowledgeErrorCode(acknowledged.error().code())
        .acknowledgeErrorMessage(SessionRequest.messageOf(acknowledged))
        .currentLeader(
            hints.leaderOf(key, fetched.error(), ShareFetchResponse.LeaderIdAndEpoch::new))
        .records(delivery.batches())
        .acquiredRecords(acquired)
        .build();
  }
}
