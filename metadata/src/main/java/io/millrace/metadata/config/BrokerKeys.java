package io.millrace.metadata.config;

import static io.millrace.metadata.config.ConfigKey.bool;
import static io.millrace.metadata.config.ConfigKey.decimal;
import static io.millrace.metadata.config.ConfigKey.integer;
import static io.millrace.metadata.config.ConfigKey.list;
import static io.millrace.metadata.config.ConfigKey.millis;
import static io.millrace.metadata.config.ConfigKey.minutes;
import static io.millrace.metadata.config.ConfigKey.number;
import static io.millrace.metadata.config.ConfigKey.seconds;
import static io.millrace.metadata.config.ConfigKey.text;

import java.time.Duration;
import java.util.List;

/// The settings of a broker that the code reads.
public final class BrokerKeys {
  public static final ConfigKey<Boolean> ACCEPT_OLDER_METADATA = bool("accept.older.metadata");
  public static final ConfigKey<String> ACCESS_AUDIT_TOPIC = text("access.audit.topic");
  public static final ConfigKey<List<String>> ADVERTISED_LISTENERS = list("advertised.listeners");
  public static final ConfigKey<Boolean> ALLOW_EVERYONE_IF_NO_ACL_FOUND =
      bool("allow.everyone.if.no.acl.found");
  public static final ConfigKey<String> AUTHORIZER_CLASS_NAME = text("authorizer.class.name");
  public static final ConfigKey<Boolean> AUTO_CREATE_TOPICS_ENABLE =
      bool("auto.create.topics.enable");
  public static final ConfigKey<Boolean> AUTO_LEADER_REBALANCE_ENABLE =
      bool("auto.leader.rebalance.enable");
  public static final ConfigKey<Duration> BROKER_HEARTBEAT_INTERVAL_MS =
      millis("broker.heartbeat.interval.ms");
  public static final ConfigKey<Integer> BROKER_ID = integer("broker.id");
  public static final ConfigKey<String> BROKER_RACK = text("broker.rack");
  public static final ConfigKey<Duration> BROKER_SESSION_TIMEOUT_MS =
      millis("broker.session.timeout.ms");
  public static final ConfigKey<String> CLUSTER_ID = text("cluster.id");
  public static final ConfigKey<List<String>> CONFIG_PROVIDERS = list("config.providers");
  public static final ConfigKey<Long> CONNECTIONS_MAX_IDLE_MS = number("connections.max.idle.ms");
  public static final ConfigKey<Long> CONNECTIONS_MAX_REAUTH_MS =
      number("connections.max.reauth.ms");
  public static final ConfigKey<Duration> CONNECTION_FAILED_AUTHENTICATION_DELAY_MS =
      millis("connection.failed.authentication.delay.ms");
  public static final ConfigKey<Boolean> CONTROLLED_SHUTDOWN_ENABLE =
      bool("controlled.shutdown.enable");
  public static final ConfigKey<List<String>> CONTROLLER_LISTENER_NAMES =
      list("controller.listener.names");
  public static final ConfigKey<List<String>> CONTROLLER_QUORUM_BOOTSTRAP_SERVERS =
      list("controller.quorum.bootstrap.servers");
  public static final ConfigKey<Duration> CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS =
      millis("controller.quorum.election.timeout.ms");
  public static final ConfigKey<List<String>> CONTROLLER_QUORUM_VOTERS =
      list("controller.quorum.voters");
  public static final ConfigKey<Integer> DEFAULT_REPLICATION_FACTOR =
      integer("default.replication.factor");
  public static final ConfigKey<Long> DELEGATION_TOKEN_EXPIRY_TIME_MS =
      number("delegation.token.expiry.time.ms");
  public static final ConfigKey<Long> DELEGATION_TOKEN_MAX_LIFETIME_MS =
      number("delegation.token.max.lifetime.ms");
  public static final ConfigKey<String> DELEGATION_TOKEN_SECRET_KEY =
      text("delegation.token.secret.key");
  public static final ConfigKey<Boolean> DELETE_TOPIC_ENABLE = bool("delete.topic.enable");
  public static final ConfigKey<Long> DISK_RESERVE_BYTES = number("disk.reserve.bytes");
  public static final ConfigKey<Duration> DISK_STALL_TIMEOUT_MS = millis("disk.stall.timeout.ms");
  public static final ConfigKey<Integer> FETCH_MAX_BYTES = integer("fetch.max.bytes");
  public static final ConfigKey<Long> FOLLOWER_REPLICATION_THROTTLED_RATE =
      number("follower.replication.throttled.rate");
  public static final ConfigKey<Integer> GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS =
      integer("group.consumer.assignment.interval.ms");
  public static final ConfigKey<List<String>> GROUP_CONSUMER_ASSIGNORS =
      list("group.consumer.assignors");
  public static final ConfigKey<Integer> GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS =
      integer("group.consumer.max.assignment.interval.ms");
  public static final ConfigKey<Integer> GROUP_CONSUMER_MAX_HEARTBEAT_INTERVAL_MS =
      integer("group.consumer.max.heartbeat.interval.ms");
  public static final ConfigKey<Integer> GROUP_CONSUMER_MAX_SESSION_TIMEOUT_MS =
      integer("group.consumer.max.session.timeout.ms");
  public static final ConfigKey<Integer> GROUP_CONSUMER_MAX_SIZE =
      integer("group.consumer.max.size");
  public static final ConfigKey<String> GROUP_CONSUMER_MIGRATION_POLICY =
      text("group.consumer.migration.policy");
  public static final ConfigKey<Integer> GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS =
      integer("group.consumer.min.assignment.interval.ms");
  public static final ConfigKey<Integer> GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS =
      integer("group.consumer.min.heartbeat.interval.ms");
  public static final ConfigKey<Integer> GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS =
      integer("group.consumer.min.session.timeout.ms");
  public static final ConfigKey<Integer> GROUP_CONSUMER_REGEX_REFRESH_INTERVAL_MS =
      integer("group.consumer.regex.refresh.interval.ms");
  public static final ConfigKey<List<String>> GROUP_COORDINATOR_REBALANCE_PROTOCOLS =
      list("group.coordinator.rebalance.protocols");
  public static final ConfigKey<Integer> GROUP_INITIAL_REBALANCE_DELAY_MS =
      integer("group.initial.rebalance.delay.ms");
  public static final ConfigKey<Integer> GROUP_MAX_SESSION_TIMEOUT_MS =
      integer("group.max.session.timeout.ms");
  public static final ConfigKey<Integer> GROUP_MAX_SIZE = integer("group.max.size");
  public static final ConfigKey<Integer> GROUP_MIN_SESSION_TIMEOUT_MS =
      integer("group.min.session.timeout.ms");
  public static final ConfigKey<Long> GROUP_STATE_MAX_BYTES = number("group.state.max.bytes");
  public static final ConfigKey<List<String>> HTTP_LISTENERS = list("http.listeners");
  public static final ConfigKey<String> INITIAL_ADMINISTRATOR = text("initial.administrator");
  public static final ConfigKey<String> INTER_BROKER_LISTENER_NAME =
      text("inter.broker.listener.name");
  public static final ConfigKey<Duration> LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS =
      seconds("leader.imbalance.check.interval.seconds");
  public static final ConfigKey<Long> LEADER_REPLICATION_THROTTLED_RATE =
      number("leader.replication.throttled.rate");
  public static final ConfigKey<List<String>> LISTENERS = list("listeners");
  public static final ConfigKey<String> LISTENER_SECURITY_PROTOCOL_MAP =
      text("listener.security.protocol.map");
  public static final ConfigKey<Duration> LOG_CLEANER_BACKOFF_MS = millis("log.cleaner.backoff.ms");
  public static final ConfigKey<Long> LOG_CLEANER_DEDUPE_BUFFER_SIZE =
      number("log.cleaner.dedupe.buffer.size");
  public static final ConfigKey<Boolean> LOG_CLEANER_ENABLE = bool("log.cleaner.enable");
  public static final ConfigKey<Double> LOG_CLEANER_IO_MAX_BYTES_PER_SECOND =
      decimal("log.cleaner.io.max.bytes.per.second");
  public static final ConfigKey<List<String>> LOG_DIR = list("log.dir");
  public static final ConfigKey<List<String>> LOG_DIRS = list("log.dirs");
  public static final ConfigKey<String> LOG_DURABILITY = text("log.durability");
  public static final ConfigKey<Integer> LOG_JOURNAL_BYTES = integer("log.journal.bytes");
  public static final ConfigKey<Integer> LOG_MAX_OPEN_FILES = integer("log.max.open.files");
  public static final ConfigKey<Duration> LOG_RETENTION_CHECK_INTERVAL_MS =
      millis("log.retention.check.interval.ms");
  public static final ConfigKey<Long> LOG_RETENTION_MS = number("log.retention.ms");
  public static final ConfigKey<Duration> LOG_SCRUB_INTERVAL_MS = millis("log.scrub.interval.ms");
  public static final ConfigKey<Long> LOG_SCRUB_IO_MAX_BYTES_PER_SECOND =
      number("log.scrub.io.max.bytes.per.second");
  public static final ConfigKey<Integer> MAX_CONNECTIONS = integer("max.connections");
  public static final ConfigKey<Integer> MAX_CONNECTIONS_PER_IP = integer("max.connections.per.ip");
  public static final ConfigKey<String> MAX_CONNECTIONS_PER_IP_OVERRIDES =
      text("max.connections.per.ip.overrides");
  public static final ConfigKey<Integer> MAX_CONNECTION_CREATION_RATE =
      integer("max.connection.creation.rate");
  public static final ConfigKey<Integer> MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS =
      integer("max.incremental.fetch.session.cache.slots");
  public static final ConfigKey<Integer> MAX_PARTITIONS_PER_BROKER =
      integer("max.partitions.per.broker");
  public static final ConfigKey<Integer> MAX_REQUEST_PARTITION_SIZE_LIMIT =
      integer("max.request.partition.size.limit");
  public static final ConfigKey<String> METADATA_LOG_DIR = text("metadata.log.dir");
  public static final ConfigKey<Long> METADATA_LOG_MAX_RECORD_BYTES_BETWEEN_SNAPSHOTS =
      number("metadata.log.max.record.bytes.between.snapshots");
  public static final ConfigKey<Integer> METRICS_MAX_SERIES = integer("metrics.max.series");
  public static final ConfigKey<String> METRICS_NAMES = text("metrics.names");
  public static final ConfigKey<Integer> MIN_INSYNC_REPLICAS = integer("min.insync.replicas");
  public static final ConfigKey<Integer> NODE_ID = integer("node.id");
  public static final ConfigKey<Integer> NUM_PARTITIONS = integer("num.partitions");
  public static final ConfigKey<Duration> OFFSETS_RETENTION_CHECK_INTERVAL_MS =
      millis("offsets.retention.check.interval.ms");
  public static final ConfigKey<Duration> OFFSETS_RETENTION_MINUTES =
      minutes("offsets.retention.minutes");
  public static final ConfigKey<Integer> OFFSETS_TOPIC_NUM_PARTITIONS =
      integer("offsets.topic.num.partitions");
  public static final ConfigKey<Integer> OFFSETS_TOPIC_REPLICATION_FACTOR =
      integer("offsets.topic.replication.factor");
  public static final ConfigKey<Integer> OFFSETS_TOPIC_SEGMENT_BYTES =
      integer("offsets.topic.segment.bytes");
  public static final ConfigKey<Integer> OFFSET_METADATA_MAX_BYTES =
      integer("offset.metadata.max.bytes");
  public static final ConfigKey<String> OTEL_EXPORTER_OTLP_ENDPOINT =
      text("otel.exporter.otlp.endpoint");
  public static final ConfigKey<String> OTEL_EXPORTER_OTLP_HEADERS =
      text("otel.exporter.otlp.headers");
  public static final ConfigKey<Duration> OTEL_METRIC_EXPORT_INTERVAL =
      millis("otel.metric.export.interval");
  public static final ConfigKey<List<String>> PROCESS_ROLES = list("process.roles");
  public static final ConfigKey<Duration> PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS =
      millis("producer.id.expiration.check.interval.ms");
  public static final ConfigKey<Duration> PRODUCER_ID_EXPIRATION_MS =
      millis("producer.id.expiration.ms");
  public static final ConfigKey<Long> PRODUCER_STATE_MAX_BYTES = number("producer.state.max.bytes");
  public static final ConfigKey<Long> QUEUED_MAX_REQUEST_BYTES = number("queued.max.request.bytes");
  public static final ConfigKey<Long> REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND =
      number("replica.alter.log.dirs.io.max.bytes.per.second");
  public static final ConfigKey<Duration> REPLICA_FETCH_BACKOFF_MS =
      millis("replica.fetch.backoff.ms");
  public static final ConfigKey<Integer> REPLICA_FETCH_MAX_BYTES =
      integer("replica.fetch.max.bytes");
  public static final ConfigKey<Integer> REPLICA_FETCH_MIN_BYTES =
      integer("replica.fetch.min.bytes");
  public static final ConfigKey<Integer> REPLICA_FETCH_RESPONSE_MAX_BYTES =
      integer("replica.fetch.response.max.bytes");
  public static final ConfigKey<Duration> REPLICA_FETCH_WAIT_MAX_MS =
      millis("replica.fetch.wait.max.ms");
  public static final ConfigKey<Duration> REPLICA_LAG_TIME_MAX_MS =
      millis("replica.lag.time.max.ms");
  public static final ConfigKey<String> REPLICA_SELECTOR_CLASS = text("replica.selector.class");
  public static final ConfigKey<List<String>> SASL_ENABLED_MECHANISMS =
      list("sasl.enabled.mechanisms");
  public static final ConfigKey<String> SASL_JAAS_CONFIG = text("sasl.jaas.config");
  public static final ConfigKey<String> SASL_MECHANISM_CONTROLLER_PROTOCOL =
      text("sasl.mechanism.controller.protocol");
  public static final ConfigKey<String> SASL_MECHANISM_INTER_BROKER_PROTOCOL =
      text("sasl.mechanism.inter.broker.protocol");
  public static final ConfigKey<Boolean> SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE =
      bool("sasl.oauthbearer.allow.unverified.audience");
  public static final ConfigKey<Boolean> SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER =
      bool("sasl.oauthbearer.allow.unverified.issuer");
  public static final ConfigKey<Integer> SASL_OAUTHBEARER_CLOCK_SKEW_SECONDS =
      integer("sasl.oauthbearer.clock.skew.seconds");
  public static final ConfigKey<List<String>> SASL_OAUTHBEARER_EXPECTED_AUDIENCE =
      list("sasl.oauthbearer.expected.audience");
  public static final ConfigKey<String> SASL_OAUTHBEARER_EXPECTED_ISSUER =
      text("sasl.oauthbearer.expected.issuer");
  public static final ConfigKey<Duration> SASL_OAUTHBEARER_JWKS_ENDPOINT_REFRESH_MS =
      millis("sasl.oauthbearer.jwks.endpoint.refresh.ms");
  public static final ConfigKey<Duration> SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MAX_MS =
      millis("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms");
  public static final ConfigKey<Duration> SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MS =
      millis("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms");
  public static final ConfigKey<String> SASL_OAUTHBEARER_JWKS_ENDPOINT_URL =
      text("sasl.oauthbearer.jwks.endpoint.url");
  public static final ConfigKey<String> SASL_OAUTHBEARER_SUB_CLAIM_NAME =
      text("sasl.oauthbearer.sub.claim.name");
  public static final ConfigKey<Integer> SASL_SERVER_MAX_RECEIVE_SIZE =
      integer("sasl.server.max.receive.size");
  public static final ConfigKey<String> SECURITY_INTER_BROKER_PROTOCOL =
      text("security.inter.broker.protocol");
  public static final ConfigKey<Integer> SOCKET_LISTEN_BACKLOG_SIZE =
      integer("socket.listen.backlog.size");
  public static final ConfigKey<Integer> SOCKET_REQUEST_MAX_BYTES =
      integer("socket.request.max.bytes");
  public static final ConfigKey<Boolean> SSL_ALLOW_DN_CHANGES = bool("ssl.allow.dn.changes");
  public static final ConfigKey<Boolean> SSL_ALLOW_SAN_CHANGES = bool("ssl.allow.san.changes");
  public static final ConfigKey<List<String>> SSL_CIPHER_SUITES = list("ssl.cipher.suites");
  public static final ConfigKey<String> SSL_CLIENT_AUTH = text("ssl.client.auth");
  public static final ConfigKey<List<String>> SSL_ENABLED_PROTOCOLS = list("ssl.enabled.protocols");
  public static final ConfigKey<String> SSL_ENDPOINT_IDENTIFICATION_ALGORITHM =
      text("ssl.endpoint.identification.algorithm");
  public static final ConfigKey<String> SSL_KEYSTORE_CERTIFICATE_CHAIN =
      text("ssl.keystore.certificate.chain");
  public static final ConfigKey<String> SSL_KEYSTORE_KEY = text("ssl.keystore.key");
  public static final ConfigKey<String> SSL_KEYSTORE_LOCATION = text("ssl.keystore.location");
  public static final ConfigKey<String> SSL_KEYSTORE_PASSWORD = text("ssl.keystore.password");
  public static final ConfigKey<String> SSL_KEYSTORE_TYPE = text("ssl.keystore.type");
  public static final ConfigKey<String> SSL_KEY_PASSWORD = text("ssl.key.password");
  public static final ConfigKey<String> SSL_PRINCIPAL_MAPPING_RULES =
      text("ssl.principal.mapping.rules");
  public static final ConfigKey<String> SSL_TRUSTSTORE_CERTIFICATES =
      text("ssl.truststore.certificates");
  public static final ConfigKey<String> SSL_TRUSTSTORE_LOCATION = text("ssl.truststore.location");
  public static final ConfigKey<String> SSL_TRUSTSTORE_PASSWORD = text("ssl.truststore.password");
  public static final ConfigKey<String> SSL_TRUSTSTORE_TYPE = text("ssl.truststore.type");
  public static final ConfigKey<String> SUPER_USERS = text("super.users");
  public static final ConfigKey<Integer> TELEMETRY_MAX_BYTES = integer("telemetry.max.bytes");
  public static final ConfigKey<Duration> TRANSACTIONAL_ID_EXPIRATION_MS =
      millis("transactional.id.expiration.ms");
  public static final ConfigKey<Duration> TRANSACTION_MAX_TIMEOUT_MS =
      millis("transaction.max.timeout.ms");
  public static final ConfigKey<Boolean> TRANSACTION_PARTITION_VERIFICATION_ENABLE =
      bool("transaction.partition.verification.enable");
  public static final ConfigKey<Duration>
      TRANSACTION_REMOVE_EXPIRED_TRANSACTION_CLEANUP_INTERVAL_MS =
          millis("transaction.remove.expired.transaction.cleanup.interval.ms");
  public static final ConfigKey<Integer> TRANSACTION_STATE_LOG_MIN_ISR =
      integer("transaction.state.log.min.isr");
  public static final ConfigKey<Integer> TRANSACTION_STATE_LOG_NUM_PARTITIONS =
      integer("transaction.state.log.num.partitions");
  public static final ConfigKey<Integer> TRANSACTION_STATE_LOG_REPLICATION_FACTOR =
      integer("transaction.state.log.replication.factor");
  public static final ConfigKey<Integer> TRANSACTION_STATE_LOG_SEGMENT_BYTES =
      integer("transaction.state.log.segment.bytes");
  public static final ConfigKey<Long> TRANSACTION_STATE_MAX_BYTES =
      number("transaction.state.max.bytes");
  public static final ConfigKey<Duration> UNCLEAN_LEADER_ELECTION_INTERVAL_MS =
      millis("unclean.leader.election.interval.ms");

  private BrokerKeys() {}
}
