package io.millrace.cluster.topics;

import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.config.TopicDefaults;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the controller to create topics on first use, with the broker's defaults.
///
/// The client gets its response once the topic exists. Kafka returns an error first, and the client
/// has to retry.
public final class ControllerTopics implements AutomaticTopics {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerTopics.class);

  private final TopicRequests requests;
  private final TopicDefaults defaults;

  public ControllerTopics(TopicRequests requests, TopicDefaults defaults) {
    this.requests = requests;
    this.defaults = defaults;
  }

  @Override
  public Map<String, ErrorCode> create(List<String> names) throws InterruptedException {
    Map<String, ErrorCode> errors = new TreeMap<>();
    List<CreatableTopic> wanted = new ArrayList<>();
    for (String name : names) {
      if (TopicNames.validationError(name).isPresent()) {
        errors.put(name, ErrorCode.INVALID_TOPIC_EXCEPTION);
      } else if (!defaults.autoCreate() || TopicNames.isInternal(name)) {
        // The coordinators create internal topics.
        errors.put(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      } else {
        wanted.add(
            CreatableTopic.builder()
                .name(name)
                .numPartitions(defaults.partitions())
                .replicationFactor(defaults.replicationFactor())
                .build());
      }
    }
    if (!wanted.isEmpty()) {
      create(wanted, errors);
    }
    return errors;
  }

  private void create(List<CreatableTopic> wanted, Map<String, ErrorCode> errors)
      throws InterruptedException {
    try {
      for (CreatableTopicResult topic : requests.create(wanted)) {
        ErrorCode error = ErrorCode.forCode(topic.errorCode());
        if (error == ErrorCode.NONE) {
          LOG.info("Created topic {} because a client asked for it", topic.name());
        } else if (error != ErrorCode.TOPIC_ALREADY_EXISTS) {
          LOG.info("Cannot create topic {}: {}", topic.name(), topic.errorMessage());
          errors.put(topic.name(), error);
        }
      }
    } catch (ControllerUnavailableException e) {
      // The client retries, as for any topic whose leader is not known yet.
      LOG.warn("Cannot create topics now: {}", e.getMessage());
      wanted.forEach(topic -> errors.put(topic.name(), ErrorCode.LEADER_NOT_AVAILABLE));
    }
  }
}
