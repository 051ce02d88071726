package io.millrace.broker.api.setting;

import io.millrace.broker.api.setting.NodeSecurityChecks.Change;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.AlterConfigsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Runs [NodeSecurityChecks] before the handlers of AlterConfigs and IncrementalAlterConfigs.
final class CheckedSettings {
  private static final byte SET = 0;
  private static final byte DELETE = 1;

  private CheckedSettings() {}

  static Route<AlterConfigsRequest> whole(
      Route<AlterConfigsRequest> route, NodeSecurityChecks checks) {
    return route.wrap(handler -> new Whole(handler, checks));
  }

  static Route<IncrementalAlterConfigsRequest> incremental(
      Route<IncrementalAlterConfigsRequest> route, NodeSecurityChecks checks) {
    return route.wrap(handler -> new Incremental(handler, checks));
  }

  private static <T> List<T> joined(List<T> one, List<T> other) {
    return Stream.concat(one.stream(), other.stream()).toList();
  }

  private record Whole(ApiHandler<AlterConfigsRequest> handler, NodeSecurityChecks checks)
      implements HandlerDecorator<AlterConfigsRequest> {
    @Override
    public Reply handle(AlterConfigsRequest request, RequestContext context)
        throws IOException, InterruptedException {
      List<AlterConfigsRequest.AlterConfigsResource> passed = new ArrayList<>();
      List<AlterConfigsResponse.AlterConfigsResourceResponse> refused = new ArrayList<>();
      for (var asked : request.resources()) {
        var resource =
            asked.toBuilder()
                .configs(
                    asked.configs().stream()
                        .filter(
                            each ->
                                !checks.isRepetition(
                                    asked.resourceType(),
                                    asked.resourceName(),
                                    each.name(),
                                    each.value()))
                        .toList())
                .build();
        TreeMap<String, String> values = new TreeMap<>();
        for (var setting : resource.configs()) {
          Optional.ofNullable(setting.value())
              .ifPresent(value -> values.put(setting.name(), value));
        }
        checks
            .validate(
                new Change(
                    resource.resourceType(), resource.resourceName(), values, Optional.empty()),
                request.validateOnly())
            .ifPresentOrElse(
                why ->
                    refused.add(
                        AlterConfigsResponse.AlterConfigsResourceResponse.builder()
                            .resourceType(resource.resourceType())
                            .resourceName(resource.resourceName())
                            .errorCode(ErrorCode.INVALID_CONFIG.code())
                            .errorMessage(why)
                            .build()),
                () -> passed.add(resource));
      }
      return handler
          .handle(request.toBuilder().resources(passed).build(), context)
          .map(response -> with((AlterConfigsResponse) response, refused));
    }

    private static ApiMessage with(
        AlterConfigsResponse response,
        List<AlterConfigsResponse.AlterConfigsResourceResponse> refused) {
      return response.toBuilder().responses(joined(response.responses(), refused)).build();
    }
  }

  private record Incremental(
      ApiHandler<IncrementalAlterConfigsRequest> handler, NodeSecurityChecks checks)
      implements HandlerDecorator<IncrementalAlterConfigsRequest> {
    @Override
    public Reply handle(IncrementalAlterConfigsRequest request, RequestContext context)
        throws IOException, InterruptedException {
      List<IncrementalAlterConfigsRequest.AlterConfigsResource> passed = new ArrayList<>();
      List<IncrementalAlterConfigsResponse.AlterConfigsResourceResponse> refused =
          new ArrayList<>();
      for (var asked : request.resources()) {
        var resource =
            asked.toBuilder()
                .configs(
                    asked.configs().stream()
                        .filter(
                            each ->
                                each.configOperation() != SET
                                    || !checks.isRepetition(
                                        asked.resourceType(),
                                        asked.resourceName(),
                                        each.name(),
                                        each.value()))
                        .toList())
                .build();
        checks
            .validate(change(resource), request.validateOnly())
            .ifPresentOrElse(
                why ->
                    refused.add(
                        IncrementalAlterConfigsResponse.AlterConfigsResourceResponse.builder()
                            .resourceType(resource.resourceType())
                            .resourceName(resource.resourceName())
                            .errorCode(ErrorCode.INVALID_CONFIG.code())
                            .errorMessage(why)
                            .build()),
                () -> passed.add(resource));
      }
      return handler
          .handle(request.toBuilder().resources(passed).build(), context)
          .map(response -> with((IncrementalAlterConfigsResponse) response, refused));
    }

    private static Change change(IncrementalAlterConfigsRequest.AlterConfigsResource resource) {
      TreeMap<String, String> values = new TreeMap<>();
      TreeSet<String> removed = new TreeSet<>();
      for (var setting : resource.configs()) {
        String value = setting.value();
        if (setting.configOperation() == DELETE) {
          removed.add(setting.name());
        } else if (setting.configOperation() == SET && value != null) {
          values.put(setting.name(), value);
        }
      }
      return new Change(
          resource.resourceType(), resource.resourceName(), values, Optional.of(removed));
    }

    private static ApiMessage with(
        IncrementalAlterConfigsResponse response,
        List<IncrementalAlterConfigsResponse.AlterConfigsResourceResponse> refused) {
      return response.toBuilder().responses(joined(response.responses(), refused)).build();
    }
  }
}
