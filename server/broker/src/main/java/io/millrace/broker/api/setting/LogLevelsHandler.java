package io.millrace.broker.api.setting;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.settings.LogLevels;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes the log levels of this node (KIP-412), which belong to its process and are not stored.
/// Delegates all other settings of an IncrementalAlterConfigs request.
final class LogLevelsHandler implements ApiHandler<IncrementalAlterConfigsRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(LogLevelsHandler.class);
  private static final List<String> LEVELS =
      List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL");
  private static final byte SET = 0;
  private static final byte DELETE = 1;

  private final int nodeId;
  private final LogLevels levels;
  private final ApiHandler<IncrementalAlterConfigsRequest> others;

  /// @param others changes the settings in the metadata
  LogLevelsHandler(
      int nodeId, LogLevels levels, ApiHandler<IncrementalAlterConfigsRequest> others) {
    this.nodeId = nodeId;
    this.levels = levels;
    this.others = others;
  }

  @Override
  public ApiKey api() {
    return others.api();
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return others.failure(error, version);
  }

  @Override
  public Reply handle(IncrementalAlterConfigsRequest request, RequestContext context)
      throws IOException, InterruptedException {
    List<AlterConfigsResource> rest = new ArrayList<>();
    List<AlterConfigsResourceResponse> done = new ArrayList<>();
    for (AlterConfigsResource resource : request.resources()) {
      if (resource.resourceType() == ConfigResource.Type.BROKER_LOGGER.id()) {
        done.add(response(resource, change(resource, request.validateOnly())));
      } else {
        rest.add(resource);
      }
    }
    if (done.isEmpty()) {
      return others.handle(request, context);
    }
    if (rest.isEmpty()) {
      return new Reply.Now(IncrementalAlterConfigsResponse.builder().responses(done).build());
    }
    return others
        .handle(request.toBuilder().resources(rest).build(), context)
        .map(response -> joined(done, response));
  }

  private static ApiMessage joined(List<AlterConfigsResourceResponse> done, ApiMessage others) {
    if (!(others instanceof IncrementalAlterConfigsResponse response)) {
      return others;
    }
    List<AlterConfigsResourceResponse> all = new ArrayList<>(done);
    all.addAll(response.responses());
    return response.toBuilder().responses(all).build();
  }

  private Outcome change(AlterConfigsResource resource, boolean validateOnly) {
    if (!resource.resourceName().equals(Integer.toString(nodeId))) {
      return invalidRequest("This is node " + nodeId + ", not '" + resource.resourceName() + "'");
    }
    if (!levels.exists(LogLevels.ROOT)) {
      return invalidRequest("Log levels cannot change while this node runs");
    }
    Set<String> names = new HashSet<>();
    for (AlterableConfig config : resource.configs()) {
      Outcome outcome = check(config);
      if (outcome.isDone() && !names.add(config.name())) {
        outcome = invalidRequest("The request changes " + config.name() + " more than once");
      }
      if (!outcome.isDone()) {
        return outcome;
      }
    }
    if (!validateOnly) {
      resource.configs().forEach(this::apply);
    }
    return Outcome.DONE;
  }

  private Outcome check(AlterableConfig config) {
    boolean isDeletion = config.configOperation() == DELETE;
    if (!isDeletion && config.configOperation() != SET) {
      return invalidRequest("A log level can be set (0) or deleted (1), and nothing else");
    }
    if (!levels.exists(config.name())) {
      return new Outcome(
          ErrorCode.INVALID_CONFIG, "There is no logger '" + config.name() + "' to be changed");
    }
    if (isDeletion && config.name().equals(LogLevels.ROOT)) {
      return invalidRequest("The root logger needs a level: set another one");
    }
    String level = config.value();
    return isDeletion || (level != null && LEVELS.contains(level))
        ? Outcome.DONE
        : new Outcome(
            ErrorCode.INVALID_CONFIG,
            "'" + level + "' is not a log level: use one of " + String.join(", ", LEVELS));
  }

  private void apply(AlterableConfig config) {
    String level = config.value();
    if (config.configOperation() == DELETE || level == null) {
      levels.unset(config.name());
      LOG.warn("Logger {} has no level of its own any more", config.name());
    } else {
      levels.set(config.name(), level);
      LOG.warn("Logger {} has the level {} from now on", config.name(), level);
    }
  }

  private static Outcome invalidRequest(String message) {
    return new Outcome(ErrorCode.INVALID_REQUEST, message);
  }

  private static AlterConfigsResourceResponse response(
      AlterConfigsResource resource, Outcome outcome) {
    return AlterConfigsResourceResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .resourceType(resource.resourceType())
        .resourceName(resource.resourceName())
        .build();
  }
}
