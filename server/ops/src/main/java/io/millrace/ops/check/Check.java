package io.millrace.ops.check;

import java.util.Locale;

/// An item of the checklist. Scripts rely on its [#id], which is also its heading in the manual.
public enum Check {
  BROKERS(
      Severity.CRITICAL,
      "Start the brokers that are down, or remove them with 'millrace cluster remove ID'. Run at least 3"),
  VOTERS(
      Severity.CRITICAL,
      "Run 3 or 5 voters. 'millrace cluster add-voter' adds a running controller"),
  REPLICAS(
      Severity.CRITICAL, "With at least 3 brokers, run 'millrace cluster replicate --factor 3'"),
  MIN_ISR(
      Severity.CRITICAL,
      "With 3 replicas, run 'millrace config set all min.insync.replicas=2', and 'millrace topic unset TOPIC min.insync.replicas' for a topic that has its own value"),
  INTERNAL_TOPICS(
      Severity.CRITICAL,
      "Run 'millrace cluster replicate --factor 3', then 'millrace topic set TOPIC min.insync.replicas=2'"),
  TOPIC_DEFAULTS(
      Severity.WARNING,
      "On all nodes, set the replication factors to 3 and min.insync.replicas to 2, and leave unclean.leader.election.enable off"),
  IN_SYNC(
      Severity.WARNING,
      "'millrace cluster status' names the replicas that lag. Start or repair their brokers"),
  UNCLEAN_ELECTION(
      Severity.CRITICAL, "Run 'millrace topic set TOPIC unclean.leader.election.enable=false'"),
  DURABILITY(
      Severity.WARNING,
      "Run 'millrace topic set TOPIC durability=fsync', unless a power loss may cost the topic's newest records"),
  RACKS(
      Severity.WARNING,
      "Spread the brokers over 3 racks or zones, and set broker.rack on each. 'millrace cluster balance' shows the moves that follow"),
  LEADERS(
      Severity.WARNING,
      "Keep auto.leader.rebalance.enable on, and run 'millrace cluster balance on'. On Apache Kafka, elect the preferred leaders or reassign partitions"),
  TLS(
      Severity.CRITICAL,
      "Give every listener that other machines reach the protocol SSL or SASL_SSL"),
  AUTHENTICATION(
      Severity.WARNING, "Use SASL_SSL, or SSL with ssl.client.auth=required, on every listener"),
  ACLS(
      Severity.CRITICAL,
      "Set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer and super.users on all nodes, and leave allow.everyone.if.no.acl.found off"),
  LOG_DIRECTORIES(
      Severity.CRITICAL,
      "Free or replace the disk. A directory that has failed stays offline until its broker restarts"),
  DISK_SPACE(Severity.WARNING, "Shorten retention, tier topics, enlarge the disks or add a broker"),
  HEAP(
      Severity.WARNING,
      "Raise --heap, and max.partitions.per.broker if it is set, or add a broker"),
  OPEN_FILES(
      Severity.WARNING,
      "Raise the open-file limit (ulimit -n) to 100000 or more, and log.max.open.files if it is set"),
  OBJECT_STORE(
      Severity.WARNING,
      "Set remote.storage.url on all nodes, and leave backup.enable on for brokers and topics"),
  BACKUP(Severity.CRITICAL, "'millrace backup status' says what keeps records from the store"),
  ALERTS(
      Severity.WARNING,
      "Scrape /metrics of all nodes, and load the rules of docs/observability.md"),
  RESTORE_REHEARSAL(
      Severity.WARNING, "Restore the backup into an empty cluster, and read from that cluster");

  /// What it means if a check fails.
  public enum Severity {
    /// One failure or one stranger can cost records or availability.
    CRITICAL,
    /// Worth changing, but a cluster may have its reasons.
    WARNING
  }

  private final Severity severity;
  private final String remedy;

  Check(Severity severity, String remedy) {
    this.severity = severity;
    this.remedy = remedy;
  }

  /// The stable name, such as `min-isr`.
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public Severity severity() {
    return severity;
  }

  public String remedy() {
    return remedy;
  }

  /// The page and anchor that explain the check.
  public String docs() {
    return "docs/production.md#" + id();
  }
}
