package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.error.ClientException;
import io.millrace.connection.SupportedVersions;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListDeletedTopicsRequest;
import io.millrace.protocol.message.ListDeletedTopicsResponse;
import io.millrace.protocol.message.PurgeTopicRequest;
import io.millrace.protocol.message.PurgeTopicResponse;
import io.millrace.protocol.message.UndeleteTopicRequest;
import io.millrace.protocol.message.UndeleteTopicResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The requests about deleted topics, which only Millrace has.
record TrashRequests(Cluster cluster) {
  private static final String UNSUPPORTED =
      "the cluster runs Kafka or an earlier version of Millrace, and keeps no deleted topics";

  /// The version of UndeleteTopic since which a renamed topic gets a new id.
  private static final int NEW_IDS = 1;

  /// Whether the cluster keeps deleted topics. Kafka and earlier versions do not.
  boolean isSupported() {
    return cluster.versions().has(ApiKey.LIST_DELETED_TOPICS);
  }

  /// The deleted topics, the oldest first.
  ///
  /// @param name null for all
  List<DeletedTopic> list(@Nullable String name) {
    return list(ListDeletedTopicsRequest.builder().name(name).build());
  }

  List<DeletedTopic> listLatest() {
    return list(ListDeletedTopicsRequest.builder().needsLatest(true).build());
  }

  private List<DeletedTopic> list(ListDeletedTopicsRequest request) {
    if (!isSupported()) {
      return List.of();
    }
    return ask(request).topics().stream()
        .map(
            topic ->
                new DeletedTopic(
                    topic.name(),
                    topic.topicId(),
                    topic.partitions(),
                    Instant.ofEpochMilli(topic.deletedMs()),
                    Instant.ofEpochMilli(topic.expiresMs())))
        .toList();
  }

  Optional<String> whyNothingIsKept() {
    // No topic has an empty name.
    return isSupported()
        ? Optional.ofNullable(
            ask(ListDeletedTopicsRequest.builder().name("").build()).notKeptReason())
        : Optional.of(UNSUPPORTED);
  }

  private ListDeletedTopicsResponse ask(ListDeletedTopicsRequest request) {
    String what = "listing deleted topics";
    ListDeletedTopicsResponse response =
        cluster.atAny(
            what,
            VersionedRequest.of(ApiKey.LIST_DELETED_TOPICS, 0, request),
            ListDeletedTopicsResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
    return response;
  }

  /// The one deleted topic with this name.
  DeletedTopic only(String name) {
    String what = "undeleting topic '" + name + "'";
    if (!isSupported()) {
      throw ClientException.Refused.because(what, ErrorCode.UNSUPPORTED_VERSION, UNSUPPORTED);
    }
    List<DeletedTopic> found = list(name);
    if (found.isEmpty()) {
      throw ClientException.Refused.because(
          what,
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "no deleted topic has this name. It may have expired, been purged, or been deleted while a node ran an earlier version");
    }
    if (found.size() > 1) {
      throw ClientException.Refused.because(
          what,
          ErrorCode.INVALID_REQUEST,
          "several deleted topics have this name. Choose one by its id: "
              + found.stream()
                  .map(topic -> topic.id() + " (deleted " + topic.deletedAt() + ")")
                  .collect(Collectors.joining(", ")));
    }
    return found.get(0);
  }

  void undelete(DeletedTopic topic, String name) {
    String what = "undeleting topic '" + topic.name() + "'";
    UndeleteTopicRequest request =
        UndeleteTopicRequest.builder().name(topic.name()).topicId(topic.id()).newName(name).build();
    VersionedRequest versioned = VersionedRequest.of(ApiKey.UNDELETE_TOPIC, NEW_IDS, request);
    Function<UndeleteTopicResponse, ErrorCode> error = each -> ErrorCode.forCode(each.errorCode());
    Optional<Node> broker = name.equals(topic.name()) ? Optional.empty() : brokerForRename();
    UndeleteTopicResponse response =
        broker.isPresent()
            ? cluster.at(broker.get().id(), what, versioned, UndeleteTopicResponse.class, error)
            : cluster.atAny(what, versioned, UndeleteTopicResponse.class, error);
    ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
    cluster.metadata().noteCreated(name, topic.id());
  }

  /// Returns an upgraded broker if only some are. That one refuses a rename during the upgrade; an
  /// earlier one would leave the topic its id, by which clients of the former name can reach it.
  private Optional<Node> brokerForRename() {
    Collection<Node> brokers = cluster.nodes();
    List<Node> upgraded = brokers.stream().filter(this::givesNewIds).toList();
    return upgraded.size() == brokers.size() ? Optional.empty() : upgraded.stream().findFirst();
  }

  private boolean givesNewIds(Node broker) {
    try {
      SupportedVersions versions =
          cluster.pool().versions(broker.endpoint(), cluster.requestDeadline());
      return versions.newest(ApiKey.UNDELETE_TOPIC, NEW_IDS) == NEW_IDS;
    } catch (IOException e) {
      return false; // It could not take the request either.
    }
  }

  /// Purges a topic that was seen. If it is gone by now, that is as good.
  void purge(String name, Uuid id, boolean onlyIfDeleted) {
    String what = "purging topic '" + name + "'";
    PurgeTopicResponse response =
        cluster.atAny(
            what,
            VersionedRequest.of(
                ApiKey.PURGE_TOPIC,
                0,
                PurgeTopicRequest.builder()
                    .name(name)
                    .topicId(id)
                    .onlyIfDeleted(onlyIfDeleted)
                    .build()),
            PurgeTopicResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    if (response.errorCode() != ErrorCode.UNKNOWN_TOPIC_ID.code()) {
      ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
    }
    cluster.metadata().noteDeleted(name, id);
  }
}
