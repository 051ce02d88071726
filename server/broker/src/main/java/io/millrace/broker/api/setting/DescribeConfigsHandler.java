package io.millrace.broker.api.setting;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.settings.LogLevels;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsSynonym;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Describes the settings of topics, brokers, groups and client metrics subscriptions, and the log
/// levels of this broker. Sensitive values are omitted.
///
/// Versions: 1 has the source of a value and, on request, its synonyms; 3 adds the type and, on
/// request, the documentation; 4 is the first flexible one.
public final class DescribeConfigsHandler implements ApiHandler<DescribeConfigsRequest> {
  /// The encoded size of a setting or synonym, and the heap of its object, both without text.
  private static final int ENCODED_BYTES = 12;

  private static final int OBJECT_BYTES = 64;

  private final ClusterMetadata metadata;
  private final ConfigDescriber describer;
  private final long maxResponseBytes;
  private final Outcome tooLarge;

  /// Topics with the same settings share their description.
  private record TopicSettings(Map<String, String> own, @Nullable List<String> wanted) {}

  /// @param maxResponseBytes the heap that a response may take
  public DescribeConfigsHandler(
      ClusterMetadata metadata, ConfigDescriber describer, long maxResponseBytes) {
    this.maxResponseBytes = maxResponseBytes;
    this.metadata = metadata;
    this.describer = describer;
    this.tooLarge =
        invalid(
            "The response exceeds %d MB (--heap). Describe fewer resources at a time"
                .formatted(maxResponseBytes >> 20));
  }

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_CONFIGS;
  }

  @Override
  public Reply handle(DescribeConfigsRequest request, RequestContext context) {
    ClusterImage now = metadata.committed();
    List<DescribeConfigsResult> results = new ArrayList<>();
    Map<TopicSettings, List<DescribeConfigsResourceResult>> shared = new HashMap<>();
    long bytes = 0;
    // A small request that repeats a resource could otherwise fill the heap.
    for (DescribeConfigsResource resource : new LinkedHashSet<>(request.resources())) {
      Outcome outcome = bytes > maxResponseBytes ? tooLarge : check(now, resource);
      List<DescribeConfigsResourceResult> configs = List.of();
      if (outcome.isDone()) {
        TopicSettings key = sharedKey(now, resource);
        var known = key == null ? null : shared.get(key);
        configs = known != null ? known : configs(now, resource, request);
        if (key != null) {
          shared.put(key, configs);
        }
        bytes += sizeOf(configs, known != null ? ENCODED_BYTES : ENCODED_BYTES + OBJECT_BYTES);
      }
      results.add(
          DescribeConfigsResult.builder()
              .errorCode(outcome.error().code())
              .errorMessage(outcome.isDone() ? null : outcome.message())
              .resourceType(resource.resourceType())
              .resourceName(resource.resourceName())
              .configs(configs)
              .build());
    }
    return new Reply.Now(DescribeConfigsResponse.builder().results(results).build());
  }

  private static @Nullable TopicSettings sharedKey(
      ClusterImage now, DescribeConfigsResource resource) {
    return ConfigResource.Type.forId(resource.resourceType()) == ConfigResource.Type.TOPIC
        ? new TopicSettings(
            now.config(ConfigResource.topic(resource.resourceName())), resource.configurationKeys())
        : null;
  }

  private static long sizeOf(List<DescribeConfigsResourceResult> configs, int bytesEach) {
    long bytes = 0;
    for (DescribeConfigsResourceResult each : configs) {
      bytes +=
          bytesEach + length(each.name()) + length(each.value()) + length(each.documentation());
      for (DescribeConfigsSynonym synonym : each.synonyms()) {
        bytes += bytesEach + length(synonym.name()) + length(synonym.value());
      }
    }
    return bytes;
  }

  private static int length(@Nullable String text) {
    return text == null ? 0 : text.length();
  }

  private Outcome check(ClusterImage now, DescribeConfigsResource resource) {
    if (!ConfigResource.Type.isKnown(resource.resourceType())) {
      return invalid("There is no kind of resource with id " + resource.resourceType());
    }
    String name = resource.resourceName();
    return switch (ConfigResource.Type.forId(resource.resourceType())) {
      case TOPIC -> {
        if (TopicNames.validationError(name).isPresent()) {
          yield new Outcome(
              ErrorCode.INVALID_TOPIC_EXCEPTION, TopicNames.validationError(name).orElseThrow());
        }
        yield now.topic(name).isPresent()
            ? Outcome.DONE
            : new Outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "There is no topic '" + name + "'");
      }
      case BROKER -> name.isEmpty() || isThisBroker(name) ? Outcome.DONE : otherBroker(name);
      case BROKER_LOGGER -> isThisBroker(name) ? Outcome.DONE : otherBroker(name);
      case GROUP, CLIENT_METRICS ->
          name.isEmpty() ? invalid("The name of the resource must not be empty") : Outcome.DONE;
    };
  }

  private boolean isThisBroker(String name) {
    return name.equals(Integer.toString(describer.nodeId()));
  }

  private Outcome otherBroker(String name) {
    return invalid("This is broker " + describer.nodeId() + ", not '" + name + "'");
  }

  private static Outcome invalid(String message) {
    return new Outcome(ErrorCode.INVALID_REQUEST, message);
  }

  private List<DescribeConfigsResourceResult> configs(
      ClusterImage now, DescribeConfigsResource resource, DescribeConfigsRequest request) {
    @Nullable List<String> wanted = resource.configurationKeys();
    Set<String> names = wanted == null ? Set.of() : new HashSet<>(wanted);
    List<DescribeConfigsResourceResult> results = new ArrayList<>();
    for (DescribedConfig config : describe(now, resource)) {
      if (names.isEmpty() || names.contains(config.name())) {
        results.add(result(config, request));
      }
    }
    return results;
  }

  private List<DescribedConfig> describe(ClusterImage now, DescribeConfigsResource resource) {
    String name = resource.resourceName();
    return switch (ConfigResource.Type.forId(resource.resourceType())) {
      case TOPIC -> describer.topic(now, now.config(ConfigResource.topic(name)));
      case BROKER -> name.isEmpty() ? describer.allBrokers(now) : describer.broker(now);
      case BROKER_LOGGER -> logLevels();
      case GROUP -> describer.group(now, name);
      case CLIENT_METRICS -> describer.clientMetrics(now, name);
    };
  }

  private static List<DescribedConfig> logLevels() {
    List<DescribedConfig> described = new ArrayList<>();
    LogLevels levels = LogLevels.ofProcess();
    levels
        .levels()
        .forEach(
            (logger, level) -> {
              DescribedConfig.Synonym given =
                  new DescribedConfig.Synonym(logger, level, ConfigSource.DYNAMIC_BROKER_LOGGER);
              described.add(
                  new DescribedConfig(
                      logger,
                      Optional.empty(),
                      level,
                      false,
                      !levels.exists(logger),
                      List.of(given)));
            });
    return described;
  }

  private static DescribeConfigsResourceResult result(
      DescribedConfig config, DescribeConfigsRequest request) {
    return DescribeConfigsResourceResult.builder()
        .name(config.name())
        .value(config.value())
        .readOnly(config.isReadOnly())
        .configSource(config.source().id())
        .isSensitive(config.isSensitive())
        .synonyms(request.includeSynonyms() ? synonyms(config) : List.of())
        .configType(config.key().map(key -> key.type().id()).orElse((byte) 0))
        .documentation(
            request.includeDocumentation()
                ? config.key().map(ConfigDefinition::documentation).orElse(null)
                : null)
        .build();
  }

  private static List<DescribeConfigsSynonym> synonyms(DescribedConfig config) {
    return config.synonyms().stream()
        .map(
            each ->
                DescribeConfigsSynonym.builder()
                    .name(each.name())
                    .value(each.value())
                    .source(each.source().id())
                    .build())
        .toList();
  }
}
