package io.millrace.broker.api.controller;

import io.millrace.cluster.metadata.MetadataFeed;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import java.util.Optional;

/// Sends the metadata log to a node that follows it without storing it. Every node that stores the
/// log serves this, leader or not.
public final class FollowMetadataHandler implements ApiHandler<FollowMetadataRequest> {
  private final MetadataFeed feed;

  public FollowMetadataHandler(MetadataFeed feed) {
    this.feed = feed;
  }

  @Override
  public ApiKey api() {
    return ApiKey.FOLLOW_METADATA;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(FollowMetadataResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(FollowMetadataRequest request, RequestContext context) {
    // This takes a second at most, so it need not be cancelled when the connection closes.
    return new Reply.Later(() -> feed.answer(request));
  }
}
