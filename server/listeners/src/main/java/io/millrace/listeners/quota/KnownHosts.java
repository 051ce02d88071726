package io.millrace.listeners.quota;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Rejects a quota for an `ip` that is neither an address nor a resolvable host, because it would
/// never apply. Such a quota can still be removed.
record KnownHosts(ApiHandler<AlterClientQuotasRequest> handler, QuotaAddresses addresses)
    implements HandlerDecorator<AlterClientQuotasRequest> {
  @Override
  public Reply handle(AlterClientQuotasRequest request, RequestContext context)
      throws IOException, InterruptedException {
    List<AlterClientQuotasRequest.EntryData> passed = new ArrayList<>();
    List<AlterClientQuotasResponse.EntryData> refused = new ArrayList<>();
    for (AlterClientQuotasRequest.EntryData entry : request.entries()) {
      unknownHost(entry)
          .ifPresentOrElse(name -> refused.add(refusal(name)), () -> passed.add(entry));
    }
    return handler
        .handle(request.toBuilder().entries(passed).build(), context)
        .map(
            response -> {
              AlterClientQuotasResponse altered = (AlterClientQuotasResponse) response;
              return altered.toBuilder()
                  .entries(Stream.concat(altered.entries().stream(), refused.stream()).toList())
                  .build();
            });
  }

  private Optional<String> unknownHost(AlterClientQuotasRequest.EntryData entry) {
    if (entry.entity().size() != 1
        || !entry.entity().getFirst().entityType().equals("ip")
        || entry.ops().stream().allMatch(AlterClientQuotasRequest.OpData::remove)) {
      return Optional.empty();
    }
    return Optional.ofNullable(entry.entity().getFirst().entityName())
        .filter(name -> !name.isEmpty() && (name.contains("/") || !addresses.exists(name)));
  }

  private static AlterClientQuotasResponse.EntryData refusal(String name) {
    return AlterClientQuotasResponse.EntryData.builder()
        .errorCode(ErrorCode.INVALID_REQUEST.code())
        .errorMessage(
            "'" + name + "' is neither an IP address nor a host that the broker can look up")
        .entity(
            List.of(
                AlterClientQuotasResponse.EntityData.builder()
                    .entityType("ip")
                    .entityName(name)
                    .build()))
        .build();
  }
}
