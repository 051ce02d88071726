package io.millrace.client;

import io.millrace.client.cluster.ClusterSettings;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.FetchSettings;
import io.millrace.client.internal.Durations;
import io.millrace.client.internal.observe.Observers;
import io.millrace.client.internal.produce.ProduceSettings;
import io.millrace.client.internal.record.CodecLibraries;
import io.millrace.client.observe.ClientListener;
import io.millrace.client.observe.Tracer;
import io.millrace.client.produce.Acks;
import io.millrace.host.Net;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.security.ClientSecurity;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.Scram;
import io.millrace.security.tls.TlsSettings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A client's settings. The defaults suit most applications.
public final class ClientSettings {
  private final List<Net.Endpoint> bootstrap;
  private String clientId = "millrace";
  private String rack = "";
  private Duration requestTimeout = Duration.ofSeconds(30);
  private Duration deliveryTimeout = Duration.ofMinutes(2);
  private boolean createsTopics = true;
  private Acks acks = Acks.ALL;
  private Compression compression = Compression.NONE;
  private int batchBytes = 128 << 10;
  private long bufferBytes = 32L << 20;
  private boolean committedOnly = true;
  private ClientSecurity security = ClientSecurity.NONE;
  private Duration discoveryInterval = ClusterSettings.DISCOVERY_INTERVAL;
  private boolean logsEvents = true;
  private boolean pushesMetrics = true;
  private @Nullable ClientListener listener;
  private @Nullable Tracer tracer;

  private ClientSettings(List<Net.Endpoint> bootstrap) {
    this.bootstrap = bootstrap;
  }

  /// Returns the default settings for a cluster.
  ///
  /// @param bootstrap the bootstrap servers, such as `host1:9092,host2:9092`
  public static ClientSettings of(String bootstrap) {
    return new ClientSettings(Net.Endpoint.parseAll(bootstrap));
  }

  /// Sets the client id, which identifies this application in the brokers' logs, metrics and
  /// quotas.
  public ClientSettings clientId(String id) {
    clientId = id;
    return this;
  }

  /// Sets the rack that this application runs in. If the cluster is configured for follower
  /// fetching, the client reads from replicas in that rack instead of the leader.
  public ClientSettings rack(String name) {
    rack = name;
    return this;
  }

  /// Sets how long to wait for a response before the broker is considered unreachable.
  public ClientSettings requestTimeout(Duration limit) {
    requestTimeout = limit;
    return this;
  }

  /// Sets the maximum time from sending a record to its acknowledgement, including all retries.
  public ClientSettings deliveryTimeout(Duration limit) {
    deliveryTimeout = Durations.bounded(limit);
    return this;
  }

  /// Sets whether the first use of a topic creates it, provided the cluster allows automatic topic
  /// creation. A deleted topic is recreated by a new send or a new reader, but not by retries or by
  /// readers that were already running.
  public ClientSettings createTopics(boolean isAllowed) {
    createsTopics = isAllowed;
    return this;
  }

  /// Sets which replicas must have a record before it is acknowledged. With anything but `ALL`,
  /// records can be lost, duplicated or reordered.
  public ClientSettings acks(Acks who) {
    acks = who;
    return this;
  }

  /// Sets the compression codec for batches. Codecs other than gzip need their library on the class
  /// path.
  ///
  /// @throws ClientException.Refused if the library is missing
  public ClientSettings compression(Compression codec) {
    try {
      codec.compress(ByteBuffer.allocate(1), codec.defaultLevel());
    } catch (InvalidBatchException | LinkageError e) {
      throw CodecLibraries.missing("batches cannot be compressed with", codec);
    }
    compression = codec;
    return this;
  }

  /// Sets the size limit of a batch of records for one partition. Larger batches mean less work for
  /// the client and the brokers.
  public ClientSettings batchBytes(int size) {
    batchBytes = size;
    return this;
  }

  /// Sets the size of the send buffer, and the approximate limit for prefetched records. Each
  /// partition can buffer one batch even when the buffer is full, so that partitions do not block
  /// each other.
  public ClientSettings bufferBytes(long size) {
    bufferBytes = size;
    return this;
  }

  /// Sets whether readers see only committed records, and none of open or aborted transactions
  /// (Kafka's `read_committed`).
  public ClientSettings committedOnly(boolean value) {
    committedOnly = value;
    return this;
  }

  /// Encrypts all connections with TLS. The brokers' certificates must come from a certificate
  /// authority that the JDK trusts.
  public ClientSettings tls() {
    return tls(TlsSettings.client());
  }

  /// Encrypts all connections with TLS, using specific certificate authorities or a client
  /// certificate (mTLS).
  public ClientSettings tls(TlsSettings how) {
    security = new ClientSecurity(Optional.of(how), security.credentials());
    return this;
  }

  /// Authenticates with SASL SCRAM-SHA-512, which does not send the password.
  public ClientSettings login(String user, String password) {
    return login(Credentials.scram(Scram.SHA_512, user, password));
  }

  /// Authenticates with other SASL credentials.
  public ClientSettings login(Credentials how) {
    security = new ClientSecurity(security.tls(), Optional.of(how));
    return this;
  }

  /// Configures encryption and authentication from Kafka client properties, such as
  /// `security.protocol` and `sasl.jaas.config`.
  public ClientSettings security(ClientSecurity how) {
    security = how;
    return this;
  }

  /// Sets how often the client checks for new partitions of the topics it follows, and for new
  /// topics that match a pattern.
  public ClientSettings discoveryInterval(Duration interval) {
    if (!interval.isPositive()) {
      throw new IllegalArgumentException("discoveryInterval " + interval + " is not positive");
    }
    discoveryInterval = interval;
    return this;
  }

  /// Sets a listener that receives every client event, such as retries, handler failures and
  /// rebalances.
  public ClientSettings listener(ClientListener receiver) {
    listener = receiver;
    return this;
  }

  /// Sets whether events are logged to the `System.Logger` named `io.millrace.client`. Turn this
  /// off if your [#listener] reports them.
  public ClientSettings logEvents(boolean value) {
    logsEvents = value;
    return this;
  }

  /// Sets a tracer, which is called around each send and each handler call.
  public ClientSettings tracer(Tracer hooks) {
    tracer = hooks;
    return this;
  }

  /// Sets whether the client pushes its metrics to a cluster that requests them (KIP-714).
  public ClientSettings pushMetrics(boolean value) {
    pushesMetrics = value;
    return this;
  }

  boolean pushesMetrics() {
    return pushesMetrics;
  }

  ClusterSettings cluster() {
    return new ClusterSettings(
        bootstrap,
        clientId,
        requestTimeout,
        createsTopics,
        security,
        discoveryInterval,
        new Observers(logsEvents, listener, tracer));
  }

  ProduceSettings produce() {
    return new ProduceSettings(acks, compression, batchBytes, bufferBytes, deliveryTimeout);
  }

  FetchSettings fetch() {
    return new FetchSettings(committedOnly, bufferBytes, rack);
  }
}
