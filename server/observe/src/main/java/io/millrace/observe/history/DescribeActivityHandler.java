package io.millrace.observe.history;

import io.millrace.broker.BrokerServices;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.metrics.RecentProducers;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeActivityRequest;
import io.millrace.protocol.message.DescribeActivityResponse;
import io.millrace.protocol.message.DescribeActivityResponse.GroupActivity;
import io.millrace.protocol.message.DescribeActivityResponse.ListenerCertificate;
import io.millrace.protocol.message.DescribeActivityResponse.RecentProducer;
import io.millrace.protocol.message.DescribeActivityResponse.TopicActivity;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Reports what topics and groups have lately done at this broker, for the lists and the alerts of
/// the console. It leaves out what the user may not see. An API of Millrace's own.
///
/// @param sampler empty if this broker takes no samples
public record DescribeActivityHandler(BrokerServices broker, Optional<Sampler> sampler)
    implements ApiHandler<DescribeActivityRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_ACTIVITY;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(DescribeActivityResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(DescribeActivityRequest request, RequestContext context) {
    Optional<Permissions> rights = broker.authorizer().map(acls -> acls.of(context.caller()));
    boolean seesCluster = rights.map(own -> own.allowsOnCluster(Operation.DESCRIBE)).orElse(true);
    Activity activity = sampler.map(Sampler::activity).orElse(Activity.NONE);
    ClusterImage image = broker.metadata().committed();
    boolean isAll = request.topic().isEmpty();
    List<TopicActivity> topics = new ArrayList<>();
    for (String name : isAll ? image.topics().names() : List.of(request.topic())) {
      Optional<Topic> topic = image.topic(name);
      if (topic.isPresent() && allows(rights, Operation.DESCRIBE, ResourceType.TOPIC, name)) {
        TopicActivity.Builder described =
            describe(name, activity)
                .storeBytes(seesCluster ? storeBytes(image, topic.get()) : List.of());
        // Kafka's DescribeProducers needs READ too.
        if (!isAll && allows(rights, Operation.READ, ResourceType.TOPIC, name)) {
          addProducers(topic.get(), described);
        }
        if (!described.build().equals(TopicActivity.builder().name(name).build())) {
          topics.add(described.build());
        }
      }
    }
    return new Reply.Now(
        DescribeActivityResponse.builder()
            .isSampled(sampler.isPresent())
            .isPartial(activity.isPartial())
            .topics(topics)
            .groups(isAll ? groups(activity, rights) : List.of())
            .certificates(isAll && seesCluster ? certificates() : List.of())
            .build());
  }

  private static boolean allows(
      Optional<Permissions> rights, Operation operation, ResourceType type, String name) {
    return rights.map(own -> own.allows(operation, type, name)).orElse(true);
  }

  private static TopicActivity.Builder describe(String topic, Activity activity) {
    return TopicActivity.builder()
        .name(topic)
        .bytesIn(activity.rate(topic, "bytes-in"))
        .recordsIn(activity.rate(topic, "records-in"))
        .bytesOut(activity.rate(topic, "bytes-out"))
        .openTransactionMs(activity.openTransactionsMs().getOrDefault(topic, 0L));
  }

  /// The store has other topics only as a backup, which is no part of their size.
  private static List<Long> storeBytes(ClusterImage image, Topic topic) {
    if (image.archive().of(topic.id()).values().stream().noneMatch(PartitionArchive::isTiered)) {
      return List.of();
    }
    return IntStream.range(0, topic.partitionCount())
        .mapToObj(index -> image.archive().of(topic.id(), index).bytes())
        .toList();
  }

  private void addProducers(Topic topic, TopicActivity.Builder described) {
    RecentProducers producers =
        broker.observer().traffic().of(topic.name(), topic.id()).producers();
    described
        .hasMoreProducers(producers.hasMore(broker.observer().clock().wallMs()))
        .producers(
            producers.all().stream()
                .map(
                    each ->
                        RecentProducer.builder()
                            .user(each.sender().user())
                            .clientId(each.sender().clientId())
                            .host(each.sender().host())
                            .lastMs(each.lastMs())
                            .records(each.records())
                            .build())
                .toList());
  }

  private static List<GroupActivity> groups(Activity activity, Optional<Permissions> rights) {
    return activity.groups().entrySet().stream()
        .filter(each -> allows(rights, Operation.DESCRIBE, ResourceType.GROUP, each.getKey()))
        .map(each -> describe(each.getKey(), each.getValue()))
        .toList();
  }

  private static GroupActivity describe(String id, Activity.Group group) {
    GroupSamples.Sample now = group.now();
    return GroupActivity.builder()
        .name(id)
        .lag(now.lag)
        .lagMs(now.seconds < 0 ? -1 : Math.round(now.seconds * 1000))
        .recordsOut(now.isQueue ? -1 : group.consumed().mean())
        .isGrowing(group.isGrowing())
        .isUnattended(group.isUnattended())
        .build();
  }

  private List<ListenerCertificate> certificates() {
    return broker.certificateEnds().entrySet().stream()
        .map(
            each ->
                ListenerCertificate.builder()
                    .listener(each.getKey())
                    .endMs(each.getValue().toEpochMilli())
                    .build())
        .toList();
  }
}
