package io.millrace.ops.cluster;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.MetadataResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The brokers that serve and some topics, as one broker knows them. Lists that must work while a
/// broker is silent start here, because the client's own calls retry until all have answered.
///
/// @param brokers their addresses, by ID
/// @param topics in order of name
public record Inventory(
    Client client, SortedMap<Integer, Net.Endpoint> brokers, List<TopicView> topics) {
  /// How long a list waits for a broker.
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /// A question to one broker.
  public interface BrokerQuestion<T> {
    T ask(Broker broker) throws IOException;
  }

  /// A broker that is being asked.
  public record Broker(Client client, int id, Net.Endpoint address) {
    /// Sends a request once.
    public <R extends ApiMessage> R send(ApiKey api, int newest, ApiMessage request, Class<R> type)
        throws IOException {
      return type.cast(
          Machinery.of(client)
              .once(address, VersionedRequest.of(api, newest, request), client.in(PATIENCE)));
    }
  }

  /// Returns the brokers and all topics that the user may describe.
  public static Inventory of(Client client) throws IOException {
    MetadataResponse metadata = ClusterOperations.of(client).metadata(false);
    return new Inventory(
        client,
        addresses(metadata),
        metadata.topics().stream()
            .filter(topic -> !topic.partitions().isEmpty())
            .map(TopicView::of)
            .sorted(Comparator.comparing(TopicView::name))
            .toList());
  }

  /// Returns the brokers with these topics.
  public static Inventory of(Client client, List<TopicView> topics) throws IOException {
    return new Inventory(client, addresses(ClusterOperations.of(client).brokers()), topics);
  }

  private static SortedMap<Integer, Net.Endpoint> addresses(MetadataResponse metadata) {
    SortedMap<Integer, Net.Endpoint> addresses = new TreeMap<>();
    metadata
        .brokers()
        .forEach(each -> addresses.put(each.nodeId(), new Net.Endpoint(each.host(), each.port())));
    return addresses;
  }

  /// Asks all brokers at once, and returns their answers by ID.
  ///
  /// @param what names the subject in the reason for a failure, before "of broker 1"
  public <T> SortedMap<Integer, Seen<T>> askAll(String what, BrokerQuestion<T> question) {
    SortedMap<Integer, Pending<T>> pending = new TreeMap<>();
    brokers.forEach(
        (id, address) ->
            pending.put(
                id,
                new Pending<>(
                    what + " of broker " + id,
                    () -> question.ask(new Broker(client, id, address)))));
    // A question may take several requests, each of which has its own timeout.
    Deadline deadline = client.in(PATIENCE.multipliedBy(3));
    SortedMap<Integer, Seen<T>> answers = new TreeMap<>();
    pending.forEach((id, each) -> answers.put(id, each.await(deadline)));
    return answers;
  }
}
