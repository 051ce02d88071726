package io.millrace.listeners.metrics;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Followers;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ShareFetchResponse;
import java.io.IOException;
import java.util.Locale;
import java.util.Objects;

/// Counts and times the requests of one API.
final class ObservedHandler<Q extends ApiMessage> implements HandlerDecorator<Q> {
  private static final String OF_CONSUMERS = "FetchConsumer";
  private static final String OF_FOLLOWERS = "FetchFollower";

  private final ApiHandler<Q> handler;
  private final Observer observer;
  private final String name;

  ObservedHandler(ApiHandler<Q> handler, Observer observer) {
    this.handler = handler;
    this.observer = observer;
    this.name = nameOf(handler.api());
  }

  /// The name as Kafka's metrics have it: `ListOffsets` for `LIST_OFFSETS`.
  static String nameOf(ApiKey api) {
    StringBuilder name = new StringBuilder();
    for (String word : api.name().split("_", -1)) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }

  @Override
  public ApiHandler<Q> handler() {
    return handler;
  }

  @Override
  public Reply handle(Q request, RequestContext context) throws IOException, InterruptedException {
    boolean isOfFollower = request instanceof FetchRequest fetch && Followers.idOf(fetch) >= 0;
    String kind = isOfFollower ? OF_FOLLOWERS : api() == ApiKey.FETCH ? OF_CONSUMERS : name;

    long begin = observer.clock().nanos();
    Reply reply = handler.handle(request, context);
    observer.times().noteHandled(kind, begin, observer.clock().nanos());

    // Each further response of a stream counts from the one before.
    long[] since = {begin};
    return reply.map(
        response -> {
          long now = observer.clock().nanos();
          observer.times().noteAnswered(kind, since[0], now);
          since[0] = now;
          if (!isOfFollower && response instanceof FetchResponse fetched) {
            noteFetched(fetched);
          } else if (response instanceof ShareFetchResponse shared) {
            noteFetched(shared);
          }
          return response;
        });
  }

  private void noteFetched(FetchResponse response) {
    long all = 0;
    boolean hasFailed = response.errorCode() != ErrorCode.NONE.code();
    for (FetchResponse.FetchableTopicResponse topic : response.responses()) {
      long bytes = 0;
      boolean isRefused = false;
      for (FetchResponse.PartitionData partition : topic.partitions()) {
        RecordData records = partition.records();
        bytes += records == null ? 0 : records.sizeInBytes();
        isRefused |= partition.errorCode() != ErrorCode.NONE.code();
      }
      observer.traffic().of(topic.topic(), topic.topicId()).noteFetched(bytes, isRefused);
      all += bytes;
      hasFailed |= isRefused;
    }
    observer.traffic().all().noteFetched(all, hasFailed);
  }

  private void noteFetched(ShareFetchResponse response) {
    long all = 0;
    boolean hasFailed = response.errorCode() != ErrorCode.NONE.code();
    for (ShareFetchResponse.ShareFetchableTopicResponse topic : response.responses()) {
      long bytes =
          topic.partitions().stream()
              .map(ShareFetchResponse.PartitionData::records)
              .filter(Objects::nonNull)
              .mapToLong(RecordData::sizeInBytes)
              .sum();
      boolean isRefused =
          topic.partitions().stream().anyMatch(each -> each.errorCode() != ErrorCode.NONE.code());
      observer.traffic().of("", topic.topicId()).noteFetched(bytes, isRefused);
      all += bytes;
      hasFailed |= isRefused;
    }
    observer.traffic().all().noteFetched(all, hasFailed);
  }
}
