package io.millrace.broker.api.topic;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.Controllers;
import io.millrace.broker.api.LocalController;
import io.millrace.broker.api.TopicIds;
import io.millrace.broker.api.setting.ConfigDescriber;
import io.millrace.cluster.topics.AutomaticTopics;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsRequest;
import java.util.List;

/// The APIs that describe, create, grow and delete topics.
public final class TopicRoutes {
  private final LocalController local;
  private final TopicGuards guards;
  private final Route<CreateTopicsRequest> create;
  private final Route<DeleteTopicsRequest> delete;
  private final Route<CreatePartitionsRequest> grow;

  /// @param autoCreate whether a Metadata request creates missing topics
  public TopicRoutes(LocalController local, ConfigDescriber describer, boolean autoCreate) {
    this.local = local;
    guards = new TopicGuards(new TopicIds(local.metadata()), autoCreate);
    create =
        new Route<>(
            new CreateTopicsHandler(local.runtime(), local.clock(), describer), guards::create);
    delete = new Route<>(new DeleteTopicsHandler(local.runtime(), local.clock()), guards::delete);
    grow =
        new Route<>(
            new CreatePartitionsHandler(local.runtime(), local.clock()), guards::createPartitions);
  }

  public List<Route<?>> atController() {
    return List.of(create, delete, grow);
  }

  public List<Route<?>> forwarded(ControllerLink link) {
    return List.of(
        link.forward(create, CreateTopicsRequest::timeoutMs, TopicVisibility::isCreated),
        link.forward(delete, DeleteTopicsRequest::timeoutMs, new TopicVisibility.Deleted()),
        link.forward(grow, CreatePartitionsRequest::timeoutMs, TopicVisibility::isGrown));
  }

  /// The routes that a broker serves from its own metadata.
  public List<Route<?>> atBroker(
      Controllers controllers, AutomaticTopics topics, int maxPartitions) {
    return List.of(
        new Route<>(
            new MetadataHandler(local.clusterId(), local.metadata(), controllers, topics),
            guards::metadata),
        new Route<>(
            new DescribeTopicPartitionsHandler(local.metadata(), maxPartitions),
            guards::describePartitions));
  }
}
