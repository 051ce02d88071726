package io.millrace.mirror.remote;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.cluster.Node;
import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.SupportedVersions;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.security.ClientSecurity;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The source of a mirror. Its addresses may come to point at another cluster, even at this one, so
/// it checks the cluster id.
public final class Source implements Brokers, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(Source.class);
  private static final int MAX_RESPONSE_BYTES = 256 << 20;
  private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(5);
  private static final MetadataRequest NO_TOPICS =
      MetadataRequest.builder().topics(List.of()).build();

  private final MirrorRecord mirror;
  private final CommittedMetadata metadata;
  private final Clock clock;
  private final List<Net.Endpoint> bootstrap;
  private final ConnectionPool pool;
  private volatile @Nullable ClusterView view;
  private volatile Deadline staleAt = Deadline.NEVER;

  public Source(Node node, CommittedMetadata metadata, MirrorRecord mirror) throws IOException {
    this.metadata = metadata;
    this.mirror = mirror;
    this.clock = node.host().clock();
    try {
      this.bootstrap = Net.Endpoint.parseAll(mirror.bootstrap());
    } catch (IllegalArgumentException e) {
      throw new IOException("the address of the source: " + e.getMessage(), e);
    }
    ClientSecurity security = new SourceSettings(node, mirror).security();
    this.pool =
        new ConnectionPool(
            security.protect(node.host(), LOG::warn),
            "millrace-mirror-" + mirror.name(),
            MAX_RESPONSE_BYTES,
            security.credentials());
  }

  /// Whether it connects as `other` says.
  boolean isFor(MirrorRecord other) {
    return mirror.bootstrap().equals(other.bootstrap())
        && mirror.clusterId().equals(other.clusterId())
        && mirror.settings().equals(other.settings());
  }

  @Override
  public ClusterView view() throws IOException {
    ClusterView known = view;
    return known != null && !clock.isPast(staleAt) ? known : refresh();
  }

  @CanIgnoreReturnValue
  @Override
  public ClusterView refresh() throws IOException {
    Set<Net.Endpoint> addresses = new LinkedHashSet<>();
    ClusterView known = view;
    if (known != null) {
      // The brokers take turns, because one that is cut off from its controller keeps old metadata.
      addresses.addAll(known.brokers().tailMap(known.responder() + 1).values());
      addresses.addAll(known.brokers().values());
    }
    addresses.addAll(bootstrap);
    String problem = "it has no address";
    for (Net.Endpoint address : addresses) {
      try {
        Deadline deadline = clock.deadlineIn(METADATA_TIMEOUT);
        short version =
            pool.versions(address, deadline).newest(ApiKey.METADATA, ClusterView.VERSION);
        ApiMessage response =
            call(address, ApiKey.METADATA, version, ClusterView.REQUEST, deadline);
        ClusterView fresh =
            ClusterView.of(
                identified(response),
                each -> each.host().equals(address.host()) && each.port() == address.port());
        staleAt = clock.deadlineIn(METADATA_TIMEOUT);
        view = fresh;
        return fresh;
      } catch (IOException e) {
        problem = address + ": " + e.getMessage();
      }
    }
    throw new IOException("the source cannot be reached. " + problem);
  }

  private MetadataResponse identified(ApiMessage response) throws IOException {
    MetadataResponse found = (MetadataResponse) response;
    if (!mirror.clusterId().isEmpty() && !mirror.clusterId().equals(found.clusterId())) {
      throw new IOException(
          "this is cluster %s, not %s. If the source has a new address, run 'millrace mirror add' again with it. Another cluster needs a mirror of another name"
              .formatted(found.clusterId(), mirror.clusterId()));
    }
    return found;
  }

  /// Exchanges the topic ids of a request or response. A source that has copied a renamed topic
  /// from here knows it by its alias.
  public ApiMessage translate(ApiMessage message) {
    return metadata.committed().topics().aliases().swap(message);
  }

  /// Opens a connection for the caller, which has to [#translate] the messages.
  ///
  /// @param isForFetches whether each response is valid only until the next request
  public ApiConnection connect(int broker, boolean isForFetches) throws IOException {
    return connect(address(broker), isForFetches);
  }

  private ApiConnection connect(Net.Endpoint address, boolean isForFetches) throws IOException {
    Deadline deadline = clock.deadlineIn(METADATA_TIMEOUT);
    ApiConnection connection =
        isForFetches
            ? pool.connectWithOneBuffer(address, deadline)
            : pool.connect(address, deadline);
    try {
      var _ =
          identified(
              connection.call(
                  VersionedRequest.of(ApiKey.METADATA, ClusterView.VERSION, NO_TOPICS), deadline));
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  private Net.Endpoint address(int broker) throws IOException {
    Net.Endpoint address = view().brokers().get(broker);
    if (address == null) {
      address = refresh().brokers().get(broker);
    }
    if (address == null) {
      throw new IOException("the source has no broker " + broker + " in service");
    }
    return address;
  }

  @Override
  public int version(int broker, ApiKey api, int newest) throws IOException {
    SupportedVersions versions = pool.versions(address(broker), clock.deadlineIn(TIMEOUT));
    return versions.has(api) ? versions.newest(api, newest) : -1;
  }

  @Override
  public ApiMessage send(int broker, ApiKey api, short version, ApiMessage request)
      throws IOException {
    return call(address(broker), api, version, request, clock.deadlineIn(TIMEOUT));
  }

  private ApiMessage call(
      Net.Endpoint address, ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    boolean wasConnected = pool.isConnectedTo(address);
    try {
      return translate(pool.call(address, api, version, translate(request), deadline));
    } catch (IOException e) {
      if (!wasConnected || clock.isPast(deadline)) {
        throw e;
      }
      // Only a request shows that an idle connection has died with a restart of its broker.
      LOG.info(
          "Mirror '{}' retries {} on a new connection: {}", mirror.name(), api, e.getMessage());
      try (ApiConnection fresh = connect(address, false)) {
        return translate(fresh.call(api, version, translate(request), deadline));
      }
    }
  }

  @Override
  public void close() {
    pool.close();
  }

  @Override
  public String toString() {
    return "the source";
  }
}
