package io.millrace.tiering.node;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SkipLostRecordsRequest;
import io.millrace.protocol.message.SkipLostRecordsResponse;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.upload.Losses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Lets readers skip the records that the store has lost, in the partitions that this broker leads.
/// An API of Millrace's own.
public record SkipLostRecordsHandler(Losses losses) implements ApiHandler<SkipLostRecordsRequest> {
  private static final int MAX_RANGES = 10_000;

  @Override
  public ApiKey api() {
    return ApiKey.SKIP_LOST_RECORDS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error, error.message()));
  }

  @Override
  public Reply handle(SkipLostRecordsRequest request, RequestContext context) {
    Set<String> topics = new TreeSet<>(request.topics());
    boolean isDryRun = request.isDryRun();
    return new Reply.Later(() -> skip(topics, isDryRun));
  }

  private ApiMessage skip(Set<String> topics, boolean isDryRun) throws InterruptedException {
    try {
      List<String> all = losses.skip(topics, isDryRun);
      List<String> shown = new ArrayList<>(all.subList(0, Math.min(all.size(), MAX_RANGES)));
      if (all.size() > MAX_RANGES) {
        shown.add("and %d more ranges".formatted(all.size() - MAX_RANGES));
      }
      return SkipLostRecordsResponse.builder().ranges(shown).build();
    } catch (Catalog.Refused e) {
      return failed(e.error(), e.getMessage());
    } catch (IOException e) {
      return failed(ErrorCode.KAFKA_STORAGE_ERROR, e.getMessage());
    }
  }

  private static ApiMessage failed(ErrorCode error, @Nullable String message) {
    return SkipLostRecordsResponse.builder().errorCode(error.code()).errorMessage(message).build();
  }
}
