package io.millrace.client;

import io.millrace.client.cluster.ClusterSettings;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.FetchSettings;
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

/// The settings of a client. Each has a value that suits most programs.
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

  /// Settings for a cluster.
  ///
  /// @param bootstrap addresses of some of its nodes, such as `host1:9092,host2:9092`
  public static ClientSettings of(String bootstrap) {
    return new ClientSettings(Net.Endpoint.parseAll(bootstrap));
  }

  /// What nodes call this program in their logs, metrics and quotas.
  public ClientSettings clientId(String id) {
    clientId = id;
    return this;
  }

  /// Where this program runs. Replicas there are read in place of the leader if the cluster is set
  /// up for it.
  public ClientSettings rack(String name) {
    rack = name;
    return this;
  }

  /// How long a node may take to answer before it counts as gone.
  public ClientSettings requestTimeout(Duration limit) {
    requestTimeout = limit;
    return this;
  }

  /// How long a record may take until it is acknowledged, with all that is tried for it.
  public ClientSettings deliveryTimeout(Duration limit) {
    deliveryTimeout = limit;
    return this;
  }

  /// Whether the first use of a topic may create it, if the cluster allows that. One that was
  /// deleted comes back when a record is sent to it or somebody begins to read it, and not for
  /// those who have used it before and go on.
  public ClientSettings createTopics(boolean isAllowed) {
    createsTopics = isAllowed;
    return this;
  }

  /// Who has to have a record before it counts as sent. Anything but `ALL` can lose records, and
  /// may have them twice or in another order.
  public ClientSettings acks(Acks who) {
    acks = who;
    return this;
  }

  /// How batches are compressed. Codecs other than gzip need their library on the class path.
  ///
  /// @throws ClientException.Refused if it is not there
  public ClientSettings compression(Compression codec) {
    try {
      codec.compress(ByteBuffer.allocate(1), codec.defaultLevel());
    } catch (InvalidBatchException | LinkageError e) {
      throw CodecLibraries.missing("batches cannot be compressed with", codec);
    }
    compression = codec;
    return this;
  }

  /// Up to which size records for a partition share a batch. Larger ones take less work for all.
  public ClientSettings batchBytes(int size) {
    batchBytes = size;
    return this;
  }

  /// How much may wait to be sent, and about how much is read ahead. Each partition may have a
  /// batch waiting in any case, so that none is held up by others.
  public ClientSettings bufferBytes(long size) {
    bufferBytes = size;
    return this;
  }

  /// Whether readers leave out what belongs to open and aborted transactions.
  public ClientSettings committedOnly(boolean value) {
    committedOnly = value;
    return this;
  }

  /// Encrypts all connections. The nodes need certificates of an authority that the JDK trusts.
  public ClientSettings tls() {
    return tls(TlsSettings.client());
  }

  /// Encrypts all connections, with certain authorities or a certificate of this program.
  public ClientSettings tls(TlsSettings how) {
    security = new ClientSecurity(Optional.of(how), security.credentials());
    return this;
  }

  /// Logs in with a password, which is proven and not sent (SCRAM-SHA-512).
  public ClientSettings login(String user, String password) {
    return login(Credentials.scram(Scram.SHA_512, user, password));
  }

  /// Logs in another way.
  public ClientSettings login(Credentials how) {
    security = new ClientSecurity(security.tls(), Optional.of(how));
    return this;
  }

  /// Protects connections as settings of Kafka's clients say, such as `security.protocol` and
  /// `sasl.jaas.config`.
  public ClientSettings security(ClientSecurity how) {
    security = how;
    return this;
  }

  /// How often to look for new partitions of topics that are followed, and for new topics that
  /// match a pattern.
  public ClientSettings discoveryInterval(Duration interval) {
    if (!interval.isPositive()) {
      throw new IllegalArgumentException("discoveryInterval " + interval + " is not positive");
    }
    discoveryInterval = interval;
    return this;
  }

  /// Receives every event of the client, such as retries, failed handlers and rebalances.
  public ClientSettings listener(ClientListener receiver) {
    listener = receiver;
    return this;
  }

  /// Whether events are logged to the `System.Logger` named `io.millrace.client`. A program that
  /// reports them in its [#listener] turns that off.
  public ClientSettings logEvents(boolean value) {
    logsEvents = value;
    return this;
  }

  /// Is called around each send and each call of a handler.
  public ClientSettings tracer(Tracer hooks) {
    tracer = hooks;
    return this;
  }

  /// Whether the client pushes its metrics to a cluster that asks for them (KIP-714).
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
