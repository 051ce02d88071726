package io.millrace.cli.stored;

import io.millrace.protocol.TopicPartition;
import io.millrace.schema.text.JsonLine;
import io.millrace.storage.offline.LogInspection;
import io.millrace.storage.offline.LogReport;
import io.millrace.storage.recovery.Defect;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;

/// One line for the directory and one for each partition, for scripts. Their field `type` tells
/// them apart.
record VerifyLines(PrintWriter out) implements VerifyReport {
  @Override
  public void directory(Path path, LogInspection.State state) {
    out.println(
        new JsonLine()
            .put("type", "directory")
            .put("path", path.toString())
            .put("writtenBy", state.isKafkas() ? "kafka" : "millrace")
            .put("node", state.nodeId())
            .put("cluster", state.clusterId())
            .put("closedInOrder", state.wasClosed())
            .put("journal", state.hasJournal())
            .put("problems", state.problems().stream().map(JsonLine::quoted).toList()));
  }

  @Override
  public boolean partition(LogReport log) {
    LogReport.Content content = log.content();
    out.println(
        partition(log.partition(), log.isDamaged())
            .put("topicId", log.topicId().toString())
            .put("startOffset", log.startOffset())
            .put("endOffset", log.endOffset())
            .put("segments", content.segments())
            .put("batches", content.batches())
            .put("records", content.records())
            .put("bytes", content.sizeInBytes())
            .put("firstTimestamp", content.firstTimestamp())
            .put("lastTimestamp", content.lastTimestamp())
            .put(
                "epochs",
                log.epochs().entrySet().stream()
                    .map(
                        epoch ->
                            new JsonLine()
                                .put("epoch", epoch.getKey())
                                .put("startOffset", epoch.getValue())
                                .toString())
                    .toList())
            .put("defects", log.defects().stream().map(VerifyLines::of).toList())
            .put("afterStart", RecoveryCase.textOf(log.cases())));
    return log.isDamaged();
  }

  private static JsonLine partition(TopicPartition partition, boolean isDamaged) {
    return new JsonLine()
        .put("type", "partition")
        .put("topic", partition.topic())
        .put("partition", partition.partition())
        .put("damaged", isDamaged);
  }

  private static String of(Defect defect) {
    return new JsonLine()
        .put("effect", defect.effect().name().toLowerCase(Locale.ROOT))
        .put("fromOffset", defect.fromOffset())
        .put("toOffset", defect.toOffset())
        .put("file", defect.file())
        .put("position", defect.position())
        .toString();
  }

  @Override
  public void metadata(TopicPartition partition, MetadataCheck log) {
    out.println(
        partition(partition, !log.problem().isEmpty())
            .put("endOffset", log.endOffset())
            .put("records", log.records())
            .put("afterStart", log.problem()));
  }

  @Override
  public void unreadable(TopicPartition partition, String why) {
    out.println(partition(partition, true).put("error", why));
  }

  @Override
  public void end() {}
}
