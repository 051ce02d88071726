package io.millrace.mirror.remote;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.api.AliasTranslation;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.MetadataResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// This cluster, reached with the rights of a node.
public final class LocalBrokers implements Brokers {
  private final BrokerServices broker;
  private volatile @Nullable Seen seen;

  private record Seen(ClusterImage image, ClusterView view) {}

  public LocalBrokers(BrokerServices broker) {
    this.broker = broker;
  }

  @Override
  public ClusterView view() throws IOException, InterruptedException {
    Seen last = seen;
    return last != null && last.image.hasSameLayoutAs(broker.metadata().committed())
        ? last.view
        : refresh();
  }

  @Override
  public ClusterView refresh() throws IOException, InterruptedException {
    ClusterImage image = broker.metadata().inForce();
    int self = broker.node().id();
    ClusterView view =
        ClusterView.of(
            call(
                self,
                ApiKey.METADATA,
                ClusterView.VERSION,
                ClusterView.REQUEST,
                MetadataResponse.class),
            each -> each.nodeId() == self);
    seen = new Seen(image, view);
    return view;
  }

  @Override
  public int version(int id, ApiKey api, int newest) {
    return newest;
  }

  @Override
  public ApiMessage send(int id, ApiKey api, short version, ApiMessage request)
      throws IOException, InterruptedException {
    // The mirror works with stored ids, but is served like a client.
    TopicAliases aliases =
        AliasTranslation.covers(api)
            ? broker.metadata().committed().topics().aliases()
            : TopicAliases.NONE;
    Deadline deadline = broker.node().host().clock().deadlineIn(TIMEOUT);
    return aliases.swap(broker.brokers().send(id, api, version, aliases.swap(request), deadline));
  }

  @Override
  public String toString() {
    return "this cluster";
  }
}
