package io.millrace.config;

import io.millrace.http.HttpLimits;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;

/// How the heap and the file descriptors of a node are divided among the things that clients can
/// create. The shares add up to more than the heap. They are hardly ever used together, which
/// leaves space for requests and for the garbage collector.
///
/// @param producerBytes `producer.state.max.bytes`: producer state in all partitions
/// @param segmentBytes sealed segments
/// @param partitions `max.partitions.per.broker`
/// @param connectionBytes the heap for connections
/// @param tableBytes `table.buffer.bytes`: the files of tables that are being written
public record Budgets(
    Coordinators coordinators,
    long producerBytes,
    long segmentBytes,
    int partitions,
    Descriptors descriptors,
    long connectionBytes,
    DirectMemory directMemory,
    long tableBytes) {

  /// The heap that a partition replica with a few segments takes, its metadata included.
  static final int PARTITION_BYTES = 5 << 10;

  /// A failed disk or a restart may change all partitions of a broker in one entry of the quorum's
  /// log, which holds about 130,000 changes.
  private static final int MAX_QUORUM_PARTITIONS = 120_000;

  /// More would not make the writes to segments cheaper.
  private static final long MAX_WRITE_BUFFER_BYTES = 128 << 20;

  private static final long MAX_TABLE_BYTES = 256 << 20;

  /// The heap that an idle connection takes.
  public static final int CONNECTION_BYTES = 8 << 10;

  public static final int TLS_CONNECTION_BYTES = 64 << 10;

  /// The heap of an HTTP connection with TLS, while its client does not read a streamed response.
  private static final int HTTP_CONNECTION_BYTES = 120 << 10;

  /// The heap for groups, transactions and schemas.
  ///
  /// @param groupBytes `group.state.max.bytes`: groups, their members and offsets
  /// @param transactionBytes `transaction.state.max.bytes`: transactional ids
  /// @param shareBytes `share.state.max.bytes`: share sessions and unfinished records
  /// @param schemaBytes `schema.registry.max.bytes`: the schemas of the registry
  public record Coordinators(
      long groupBytes, long transactionBytes, long shareBytes, long schemaBytes) {}

  /// The memory outside the heap that the JVM allows for buffers.
  public record DirectMemory(long bytes) {
    /// The read buffer that every connection has.
    public static final int READ_BUFFER_BYTES = 8 << 10;

    /// The share of records that wait for their segments.
    public long writeBufferBytes() {
      return Math.min(bytes / 4, MAX_WRITE_BUFFER_BYTES);
    }

    /// How many connections may have their read buffers here.
    public int connections() {
      return Math.clamp(bytes / 4 / READ_BUFFER_BYTES, 1, Integer.MAX_VALUE);
    }
  }

  /// The file descriptors of a node.
  ///
  /// @param shared the descriptors for connections and segment files. The rest is a reserve for the
  ///   JVM, for files that are open for a moment, and for connections of other nodes
  /// @param maxOpenFiles `log.max.open.files`
  public record Descriptors(int shared, int maxOpenFiles) {
    static Descriptors of(Config config, int limit) {
      int shared = Math.max(limit / 4, limit - Math.clamp(limit / 8, 224, 4096));
      return new Descriptors(shared, config.find(BrokerKeys.LOG_MAX_OPEN_FILES).orElse(shared));
    }

    /// How many segment files may be open alongside this many connections.
    public int openFiles(int connections) {
      return Math.min(maxOpenFiles, shared - connections);
    }

    /// Connections leave an eighth of the descriptors for files, but no more than a busy node
    /// needs.
    public int maxConnections() {
      return shared - Math.min(shared / 8, 1024);
    }
  }

  static Budgets of(Config config, Machine machine) {
    long heap = machine.heapBytes();
    Descriptors descriptors = Descriptors.of(config, machine.descriptors());
    boolean isInQuorum =
        !config.get(BrokerKeys.CONTROLLER_QUORUM_VOTERS).isEmpty()
            || !config.get(BrokerKeys.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS).isEmpty();
    return new Budgets(
        new Coordinators(
            config.find(BrokerKeys.GROUP_STATE_MAX_BYTES).orElse(heap / 4),
            config.find(BrokerKeys.TRANSACTION_STATE_MAX_BYTES).orElse(heap / 16),
            config.find(BrokerKeys.SHARE_STATE_MAX_BYTES).orElse(heap / 4),
            config.find(BrokerKeys.SCHEMA_REGISTRY_MAX_BYTES).orElse(heap / 8)),
        config.find(BrokerKeys.PRODUCER_STATE_MAX_BYTES).orElse(heap / 8),
        heap / 8,
        config
            .find(BrokerKeys.MAX_PARTITIONS_PER_BROKER)
            .orElse(
                (int)
                    Math.min(
                        heap * 3 / 10 / PARTITION_BYTES,
                        isInQuorum ? MAX_QUORUM_PARTITIONS : Integer.MAX_VALUE)),
        descriptors,
        heap / 8,
        new DirectMemory(machine.bufferBytes()),
        config.find(BrokerKeys.TABLE_BUFFER_BYTES).orElse(Math.min(heap / 12, MAX_TABLE_BYTES)));
  }

  /// The limits of the HTTP server. Bodies are parsed in memory, which takes several times their
  /// size.
  public HttpLimits http(Config config) {
    int connections = config.get(BrokerKeys.HTTP_MAX_CONNECTIONS);
    if (!config.isGiven(BrokerKeys.HTTP_MAX_CONNECTIONS)) {
      connections = Math.clamp(2 * connectionBytes / HTTP_CONNECTION_BYTES, 64, connections);
    }
    return new HttpLimits(
        Math.min(connections, Math.max(64, descriptors.shared / 8)),
        config.isGiven(BrokerKeys.HTTP_MAX_REQUEST_BYTES)
            ? config.get(BrokerKeys.HTTP_MAX_REQUEST_BYTES)
            : (int) Math.min(config.get(BrokerKeys.HTTP_MAX_REQUEST_BYTES), connectionBytes / 2),
        connectionBytes / 4,
        config.get(BrokerKeys.HTTP_MAX_REQUEST_RATE));
  }

  /// The maximum number of client connections without TLS that the memory and the descriptors
  /// allow.
  public int connections() {
    return (int)
        Math.min(
            Math.min(descriptors.maxConnections(), directMemory.connections()),
            connectionBytes / CONNECTION_BYTES);
  }
}
