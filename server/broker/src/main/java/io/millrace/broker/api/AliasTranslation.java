package io.millrace.broker.api;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Followers;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Topics;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.FetchRequest;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;

/// Translates between the topic ids that clients know and the stored ones ([TopicAliases]), before
/// ACLs are checked. APIs between nodes have stored ids. UndeleteTopic and PurgeTopic accept both.
public final class AliasTranslation {
  /// The response repeats the ids of the request, so both need the same aliases.
  private static final Set<ApiKey> REPEATING =
      EnumSet.of(
          ApiKey.PRODUCE,
          ApiKey.FETCH,
          ApiKey.SHARE_FETCH,
          ApiKey.SHARE_ACKNOWLEDGE,
          ApiKey.OFFSET_COMMIT,
          ApiKey.OFFSET_FETCH,
          ApiKey.TXN_OFFSET_COMMIT,
          ApiKey.DELETE_TOPICS,
          ApiKey.DESCRIBE_QUEUE,
          ApiKey.REDRIVE_RECORDS);

  /// The response tells ids, possibly from newer metadata than the request has found.
  private static final Set<ApiKey> TELLING =
      EnumSet.of(
          ApiKey.METADATA,
          ApiKey.DESCRIBE_TOPIC_PARTITIONS,
          ApiKey.CONSUMER_GROUP_HEARTBEAT,
          ApiKey.CONSUMER_GROUP_DESCRIBE,
          ApiKey.SHARE_GROUP_HEARTBEAT,
          ApiKey.SHARE_GROUP_DESCRIBE,
          ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
          ApiKey.ALTER_SHARE_GROUP_OFFSETS,
          ApiKey.DELETE_SHARE_GROUP_OFFSETS,
          ApiKey.DESCRIBE_MIRRORS,
          ApiKey.LIST_DELETED_TOPICS);

  private final CommittedMetadata metadata;
  private final LatestMetadata latest;

  public AliasTranslation(ControllerLink link) {
    this.metadata = link.metadata();
    this.latest = new LatestMetadata(link);
  }

  /// Whether clients send or receive aliases in this API.
  public static boolean covers(ApiKey api) {
    return REPEATING.contains(api) || TELLING.contains(api);
  }

  @SuppressWarnings("unchecked") // a request keeps its class
  public ApiHandler<?> over(ApiHandler<?> handler) {
    return covers(handler.api())
        ? new Translating((ApiHandler<ApiMessage>) handler, TELLING.contains(handler.api()))
        : handler;
  }

  private TopicAliases aliases() {
    return metadata.committed().topics().aliases();
  }

  /// The controller would not recognize an alias that this broker does not know yet.
  private void catchUpFor(DeleteTopicsRequest request) throws InterruptedException {
    Topics known = metadata.committed().topics();
    if (request.topics().stream()
        .map(topic -> known.aliases().resolve(topic.topicId()))
        .anyMatch(id -> !id.isZero() && !known.isKept(id))) {
      latest.await();
    }
  }

  private final class Translating implements HandlerDecorator<ApiMessage> {
    private final ApiHandler<ApiMessage> handler;
    private final boolean isTelling;

    Translating(ApiHandler<ApiMessage> handler, boolean isTelling) {
      this.handler = handler;
      this.isTelling = isTelling;
    }

    @Override
    public ApiHandler<ApiMessage> handler() {
      return handler;
    }

    @Override
    public Reply handle(ApiMessage request, RequestContext context)
        throws IOException, InterruptedException {
      if (request instanceof DeleteTopicsRequest deletion) {
        catchUpFor(deletion);
      }
      TopicAliases before = aliases();
      if ((before.isEmpty() && !isTelling)
          || (request instanceof FetchRequest fetch && Followers.idOf(fetch) >= 0)) {
        return handler.handle(request, context);
      }
      return handler
          .handle(before.swap(request), context)
          .map(response -> (isTelling ? aliases() : before).swap(response));
    }
  }
}
