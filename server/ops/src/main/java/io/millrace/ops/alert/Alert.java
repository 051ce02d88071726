package io.millrace.ops.alert;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An alert of `docs/observability.md`. The urgent ones come first.
public enum Alert {
  NODE_DOWN(
      "Nodes that are down",
      "a-node-is-down",
      "Read the end of the node's log, and start it again. Remove one that will not return with 'millrace cluster remove ID'"),
  NO_ACTIVE_CONTROLLER(
      "There is no active controller",
      "there-is-no-active-controller",
      "Start the missing voters with their data. Until then no leader is elected, and no topic can change"),
  PARTITIONS_WITHOUT_LEADER(
      "Partitions without a leader",
      "a-partition-has-no-leader",
      "Start the brokers of their replicas, or repair their disks"),
  PRODUCERS_REFUSED(
      "Partitions that refuse producers",
      "not-enough-replicas",
      "Fewer replicas are in sync than min.insync.replicas. Bring their brokers back"),
  LOG_DIRECTORY_FAILED(
      "Log directories that have failed",
      "a-log-directory-has-failed",
      "Repair or replace the disk, and restart the node"),
  DISK_FULL_OR_HANGING(
      "Disks that take no records",
      "a-disk-is-full-or-hangs",
      "If it is full, shorten retention or enlarge it. If it hangs, read the kernel's log"),
  UPLOADS_FAIL(
      "The object store has problems",
      "uploads-fail",
      "Check its address and the brokers' credentials. Records stay on the disks meanwhile"),
  BACKUP_OLD(
      "The backup is old",
      "the-backup-is-old",
      "'millrace backup status' says what keeps records from the store"),
  MIRROR_PROBLEM(
      "Mirrors with problems",
      "a-mirror-is-behind",
      "'millrace mirror status' has the details. A halted topic waits for your decision"),
  REPLICAS_MISSING(
      "Partitions with replicas out of sync",
      "replicas-are-out-of-sync",
      "Start or repair their brokers. Stop another only if 'millrace cluster can-stop' agrees"),
  CERTIFICATE_EXPIRING(
      "Certificates that expire",
      "a-certificate-expires",
      "Rotate the key store, which needs no restart"),
  TRANSACTION_HOLDS_READERS_BACK(
      "Topics with a transaction that stays open",
      "a-transaction-stays-open",
      "End or restart its producer. Consumers with read_committed wait for it"),
  CONSUMER_LAG_HIGH(
      "Groups whose lag is high or growing",
      "a-group-lags",
      "The page of a group names the cause. Usually it needs more or faster consumers"),
  NOBODY_CONSUMES(
      "Groups that lag and have no members",
      "a-group-lags",
      "Start their consumers, or delete the groups that nobody needs"),
  MIRROR_BEHIND(
      "Mirrors that are behind",
      "a-mirror-is-behind",
      "Resume a paused mirror. Otherwise look at the link to the source, and at the source's quota for the mirror"),
  TABLE_BEHIND(
      "Tables that are behind or failing",
      "a-table-is-behind",
      "Mend the problem that the table names. Without one, raise table.cpu.percent");

  private final String title;
  private final String anchor;
  private final String remedy;

  Alert(String title, String anchor, String remedy) {
    this.title = title;
    this.anchor = anchor;
    this.remedy = remedy;
  }

  /// The name of its rule, such as `NodeDown`.
  public String id() {
    return Stream.of(name().split("_", -1))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.joining());
  }

  public String title() {
    return title;
  }

  public String remedy() {
    return remedy;
  }

  /// Whether records are unavailable or unprotected.
  public boolean isUrgent() {
    return compareTo(REPLICAS_MISSING) < 0;
  }

  /// The page and anchor of its runbook.
  public String docs() {
    return "docs/troubleshooting.md#" + anchor;
  }
}
