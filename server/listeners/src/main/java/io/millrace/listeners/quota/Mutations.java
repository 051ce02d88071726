package io.millrace.listeners.quota;

import io.millrace.config.TopicDefaults;
import io.millrace.listeners.request.TopicRefusals;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Counts the partitions that topic requests create or delete (KIP-599).
final class Mutations {
  /// The controller refuses to create more with one request.
  private static final int MAX_PARTITIONS = 10_000;

  private final CommittedMetadata metadata;
  private final boolean areTopicsAutomatic;

  /// The partition count of the last topic that used the controller's default, since its
  /// `num.partitions` may differ from this node's.
  private volatile int defaultPartitions;

  Mutations(CommittedMetadata metadata, TopicDefaults defaults) {
    this.metadata = metadata;
    this.areTopicsAutomatic = defaults.autoCreate();
    this.defaultPartitions = Math.max(1, defaults.partitions());
  }

  /// Whether the request changes partitions, in a version that cannot return
  /// THROTTLING_QUOTA_EXCEEDED.
  static boolean lacksError(ApiMessage request, short version) {
    return switch (request) {
      case CreateTopicsRequest create -> version < 6 && !create.validateOnly();
      case DeleteTopicsRequest _ -> version < 5;
      case CreatePartitionsRequest more -> version < 3 && !more.validateOnly();
      default -> false;
    };
  }

  /// Returns the partitions that a request is expected to create or delete, by topic, in its order.
  /// Topics that it will not change are left out.
  Map<String, Integer> expected(ApiMessage request) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    switch (request) {
      case CreateTopicsRequest create when !create.validateOnly() ->
          create.topics().forEach(topic -> counts.put(topic.name(), toCreate(topic)));
      case CreatePartitionsRequest more when !more.validateOnly() ->
          more.topics().forEach(topic -> counts.put(topic.name(), toAdd(topic)));
      case DeleteTopicsRequest delete -> {
        delete.topicNames().forEach(name -> counts.put(name, count(name)));
        delete.topics().stream().map(this::nameOf).forEach(name -> counts.put(name, count(name)));
      }
      case MetadataRequest asked when areTopicsAutomatic && asked.allowAutoTopicCreation() -> {
        for (var topic :
            Objects.requireNonNullElse(
                asked.topics(), List.<MetadataRequest.MetadataRequestTopic>of())) {
          String name = topic.name();
          if (name != null && isNew(name) && !TopicNames.isInternal(name)) {
            counts.put(name, defaultPartitions);
          }
        }
      }
      default -> {}
    }
    counts.values().removeIf(count -> count <= 0);
    return counts;
  }

  private boolean isNew(String name) {
    return count(name) == 0 && TopicNames.validationError(name).isEmpty();
  }

  private int toCreate(CreateTopicsRequest.CreatableTopic topic) {
    int count = topic.assignments().isEmpty() ? topic.numPartitions() : topic.assignments().size();
    if (!isNew(topic.name()) || count > MAX_PARTITIONS) {
      return 0;
    }
    return count == -1 ? defaultPartitions : count;
  }

  private int toAdd(CreatePartitionsRequest.CreatePartitionsTopic topic) {
    int before = count(topic.name());
    long added = (long) topic.count() - before;
    return before == 0 || added < 0 || added > MAX_PARTITIONS ? 0 : (int) added;
  }

  /// Empty for an unknown id.
  private String nameOf(DeleteTopicsRequest.DeleteTopicState topic) {
    String name = topic.name();
    return name != null
        ? name
        : metadata.committed().topic(topic.topicId()).map(Topic::name).orElse("");
  }

  private int count(String topic) {
    return metadata.committed().topic(topic).map(Topic::partitionCount).orElse(0);
  }

  /// Returns the partitions that were created or deleted, according to the response.
  ///
  /// @param expected the partition counts of the topics that were passed on to the controller
  long done(ApiMessage request, ApiMessage response, Map<String, Integer> expected) {
    return switch (response) {
      case CreateTopicsResponse created ->
          created((CreateTopicsRequest) request, created, expected);
      case CreatePartitionsResponse grown ->
          grown.results().stream()
              .filter(each -> mayBeDone(each.errorCode()))
              .mapToLong(each -> expected.getOrDefault(each.name(), 0))
              .sum();
      case DeleteTopicsResponse deleted ->
          deleted.responses().stream()
              .filter(each -> mayBeDone(each.errorCode()))
              .mapToLong(
                  each -> expected.getOrDefault(Objects.requireNonNullElse(each.name(), ""), 0))
              .sum();
      default -> throw new IllegalArgumentException("a response that changes no partitions");
    };
  }

  /// Returns the total partition count of the named topics that exist by now.
  long createdOnFirstUse(Set<String> names) {
    return names.stream().mapToLong(name -> noteDefault(count(name))).sum();
  }

  private long created(
      CreateTopicsRequest request, CreateTopicsResponse response, Map<String, Integer> expected) {
    Set<String> ofDefaultSize =
        request.topics().stream()
            .filter(topic -> topic.numPartitions() == -1 && topic.assignments().isEmpty())
            .map(CreateTopicsRequest.CreatableTopic::name)
            .collect(Collectors.toSet());
    long sum = 0;
    for (CreateTopicsResponse.CreatableTopicResult topic : response.topics()) {
      if (mayBeDone(topic.errorCode()) && !request.validateOnly()) {
        int count = Math.max(topic.numPartitions(), count(topic.name()));
        if (ofDefaultSize.contains(topic.name())) {
          noteDefault(count);
        }
        sum += count > 0 ? count : expected.getOrDefault(topic.name(), 0);
      }
    }
    return sum;
  }

  private int noteDefault(int partitions) {
    if (partitions > 0) {
      defaultPartitions = partitions;
    }
    return partitions;
  }

  private static boolean mayBeDone(short error) {
    return error == ErrorCode.NONE.code() || error == ErrorCode.REQUEST_TIMED_OUT.code();
  }

  /// Returns the request with only the topics whose names pass the test.
  ApiMessage only(ApiMessage request, Predicate<String> names) {
    return switch (request) {
      case CreateTopicsRequest create ->
          create.toBuilder()
              .topics(create.topics().stream().filter(topic -> names.test(topic.name())).toList())
              .build();
      case CreatePartitionsRequest more ->
          more.toBuilder()
              .topics(more.topics().stream().filter(topic -> names.test(topic.name())).toList())
              .build();
      case DeleteTopicsRequest delete ->
          delete.toBuilder()
              .topicNames(delete.topicNames().stream().filter(names).toList())
              .topics(delete.topics().stream().filter(topic -> names.test(nameOf(topic))).toList())
              .build();
      default -> throw new IllegalArgumentException("a request that changes no partitions");
    };
  }

  /// Returns the response that rejects all topics of a request.
  static ApiMessage refusal(ApiMessage request, ErrorCode error) {
    return switch (request) {
      case CreateTopicsRequest create ->
          CreateTopicsResponse.builder()
              .topics(
                  create.topics().stream().map(topic -> TopicRefusals.of(topic, error)).toList())
              .build();
      case CreatePartitionsRequest more ->
          CreatePartitionsResponse.builder()
              .results(more.topics().stream().map(topic -> TopicRefusals.of(topic, error)).toList())
              .build();
      case DeleteTopicsRequest delete ->
          DeleteTopicsResponse.builder()
              .responses(
                  joined(
                      delete.topicNames().stream()
                          .map(name -> TopicRefusals.ofDeletion(name, Uuid.ZERO, error))
                          .toList(),
                      delete.topics().stream()
                          .map(
                              topic ->
                                  TopicRefusals.ofDeletion(topic.name(), topic.topicId(), error))
                          .toList()))
              .build();
      default -> throw new IllegalArgumentException("a request that changes no partitions");
    };
  }

  /// Merges the topics of two responses of the same API.
  static ApiMessage joined(ApiMessage one, ApiMessage other) {
    return switch (one) {
      case CreateTopicsResponse created ->
          created.toBuilder()
              .topics(joined(created.topics(), ((CreateTopicsResponse) other).topics()))
              .build();
      case CreatePartitionsResponse grown ->
          grown.toBuilder()
              .results(joined(grown.results(), ((CreatePartitionsResponse) other).results()))
              .build();
      case DeleteTopicsResponse deleted ->
          deleted.toBuilder()
              .responses(joined(deleted.responses(), ((DeleteTopicsResponse) other).responses()))
              .build();
      default -> throw new IllegalArgumentException("a response that changes no partitions");
    };
  }

  private static <T> List<T> joined(List<T> one, List<T> other) {
    return Stream.concat(one.stream(), other.stream()).toList();
  }
}
