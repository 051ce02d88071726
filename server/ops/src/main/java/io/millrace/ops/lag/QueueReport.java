package io.millrace.ops.lag;

import io.millrace.client.admin.GroupDescription;
import io.millrace.client.admin.QueueStatus;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.text.JsonLine;
import io.millrace.schema.text.Printable;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The lag of a share group, and what holds it up.
public record QueueReport(GroupDescription group, QueueLag lag) {
  /// Something that the operator should know.
  ///
  /// @param what safe to print, except for the names of clients and the broker's messages
  /// @param cure empty if there is nothing to do
  public record Finding(String what, String cure) {}

  /// Returns the findings about the group, and then those about each partition.
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    if (group.members().isEmpty() && lag.records() > 0) {
      findings.add(new Finding("the group has no members", "start a consumer"));
    }
    lag.partitions().forEach((partition, each) -> findings.addAll(findings(partition, each)));
    return findings;
  }

  private List<Finding> findings(TopicPartition partition, QueueLag.Partition waiting) {
    QueueStatus status = waiting.status();
    List<Finding> findings = new ArrayList<>();
    BiConsumer<String, String> add =
        (what, cure) -> findings.add(new Finding(partition + ": " + what, cure));
    if (status.problem() != null) {
      add.accept(status.problem(), "");
    } else if (waiting.records() == GroupLags.UNKNOWN) {
      add.accept("it has no leader, so the lag is unknown", "");
    } else if (status.startOffset() < 0) {
      add.accept("the group has no start offset yet; share.auto.offset.reset decides it", "");
    }
    QueueStatus.Blocker blocker = status.blocker();
    if (blocker != null) {
      add.accept(describe(blocker), "");
    }
    if (status.fullLimit() != null) {
      add.accept(
          "further records wait, because the limit " + status.fullLimit() + " is reached",
          status.fullLimit().equals(GroupKeys.SHARE_PARTITION_MAX_RECORD_LOCKS.name())
              ? "raise that setting, or set share.window=unfinished if one old record fills the window"
              : "raise that setting, or finish the records that fill it");
    }
    if (status.expired() > 0) {
      add.accept(
          "%,d records were deleted before the group finished them".formatted(status.expired()),
          "unless that was intended, raise the retention of the topic, turn off its compaction, or add consumers");
    }
    QueueStatus.Counts counts = status.counts();
    if (counts != null && counts.waitingForDeadLetterTopic() > 0 && status.problem() == null) {
      add.accept(
          "%,d records wait to be written to the dead-letter topic"
              .formatted(counts.waitingForDeadLetterTopic()),
          "");
    }
    if (status.nextDue() != null) {
      add.accept("the next scheduled record or retry is due at " + seconds(status.nextDue()), "");
    }
    return findings;
  }

  private String describe(QueueStatus.Blocker blocker) {
    ByteBuffer key = blocker.key();
    String record = "offset %d %s".formatted(blocker.offset(), state(blocker));
    if (blocker.recordsBehind() > 0) {
      return "%s holds up %,d record%s: %s"
          .formatted(
              key == null ? "one key" : "key " + Printable.quoted(key),
              blocker.recordsBehind(),
              blocker.recordsBehind() == 1 ? "" : "s",
              record);
    }
    return "the oldest delivered record%s is unfinished: %s"
        .formatted(key == null ? "" : ", with key " + Printable.quoted(key) + ",", record);
  }

  private String state(QueueStatus.Blocker blocker) {
    String until = blocker.until() == null ? "" : " until " + seconds(blocker.until());
    int count = blocker.deliveryCount();
    String deliveries = "%d deliver%s".formatted(count, count == 1 ? "y" : "ies");
    return switch (blocker.state()) {
      case "acquired" ->
          "is held by %s%s, in delivery %d".formatted(holder(blocker.memberId()), until, count);
      case "ready" -> "waits for a free consumer, after " + deliveries;
      case "waiting_for_retry" -> "waits for its retry%s, after %s".formatted(until, deliveries);
      case "waiting_for_dead_letter_topic" ->
          "waits for the dead-letter topic, after " + deliveries;
      default -> "is " + blocker.state().replace('_', ' ');
    };
  }

  private String holder(@Nullable String memberId) {
    return group.members().stream()
        .filter(member -> member.id().equals(memberId))
        .map(member -> member.clientId() + member.host())
        .findFirst()
        .orElse(memberId == null ? "a member" : "member " + memberId);
  }

  private static Instant seconds(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS);
  }

  /// Returns an object for each partition. Facts that the cluster has not reported are left out.
  public List<JsonLine> json() {
    List<JsonLine> lines = new ArrayList<>();
    lag.partitions().forEach((partition, each) -> lines.add(json(partition, each)));
    return lines;
  }

  private JsonLine json(TopicPartition partition, QueueLag.Partition waiting) {
    QueueStatus status = waiting.status();
    JsonLine line =
        new JsonLine()
            .put("group", group.id())
            .put("partition", partition.toString())
            .put("behind", waiting.records())
            .put("seconds", waiting.seconds())
            .put("type", "share")
            .put("start", status.startOffset());
    QueueStatus.Counts counts = status.counts();
    if (counts != null) {
      line.put("unread", counts.unread())
          .put("ready", counts.ready())
          .put("acquired", counts.acquired())
          .put("waitingForKey", counts.waitingForKey())
          .put("waitingForRetry", counts.waitingForRetry())
          .put("scheduled", counts.scheduled())
          .put("waitingForDeadLetterTopic", counts.waitingForDeadLetterTopic());
    }
    if (counts != null || status.expired() > 0) {
      line.put("expired", status.expired());
    }
    putIfKnown(line, "nextDue", status.nextDue());
    putIfKnown(line, "fullLimit", status.fullLimit());
    putIfKnown(line, "problem", status.problem());
    QueueStatus.Blocker blocker = status.blocker();
    if (blocker != null) {
      JsonLine record =
          new JsonLine()
              .put("offset", blocker.offset())
              .put("key", blocker.key())
              .put("state", blocker.state())
              .put("deliveryCount", blocker.deliveryCount())
              .put("recordsBehind", blocker.recordsBehind());
      putIfKnown(record, "member", blocker.memberId());
      putIfKnown(record, "until", blocker.until());
      line.raw("blocker", record.toString());
    }
    return line;
  }

  private static void putIfKnown(JsonLine line, String name, @Nullable Object value) {
    if (value != null) {
      line.put(name, value.toString());
    }
  }
}
