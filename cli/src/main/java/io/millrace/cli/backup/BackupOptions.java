package io.millrace.cli.backup;

import io.millrace.host.StoreAddress;
import io.millrace.ops.text.Times;
import io.millrace.protocol.Uuid;
import io.millrace.schema.text.Printable;
import io.millrace.tiering.restore.Backup;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options that choose a backup, and a part of it.
final class BackupOptions {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--from",
      paramLabel = "URL",
      description = "The remote.storage.url of the cluster that was backed up.")
  private @Nullable String from;

  @Option(
      names = "--archive",
      paramLabel = "ID",
      description = "The backup, if several clusters have used that address.")
  private @Nullable String archive;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description =
          "Only this topic, with its settings and the offsets of its groups. May be repeated.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Only the records up to then, such as 2026-03-01T09:30 or -2h.")
  private @Nullable String until;

  boolean hasAddress() {
    return from != null;
  }

  /// The backup that the options name.
  Backup.Choice choice() {
    if (from == null) {
      throw usageError("Missing required option: '--from=URL'");
    }
    return choiceAt(from, Uuid.ZERO);
  }

  /// The same at another address.
  ///
  /// @param usual the archive if the options name none
  Backup.Choice choiceAt(String url, Uuid usual) {
    if (archive != null && !archive.matches("[\\w-]{22}")) {
      throw usageError(
          "--archive: '" + Printable.text(archive) + "' is no id, which has 22 letters and digits");
    }
    try {
      return new Backup.Choice(
          StoreAddress.parse(url),
          archive == null ? usual : Uuid.parse(archive),
          new TreeSet<>(topics),
          untilMs());
    } catch (IllegalArgumentException e) {
      throw usageError("--from: " + e.getMessage());
    }
  }

  private long untilMs() {
    if (until == null) {
      return -1;
    }
    return Times.parse(until, Instant.now(), ZoneId.systemDefault())
        .map(Instant::toEpochMilli)
        .filter(ms -> ms >= 0)
        .orElseThrow(
            () ->
                usageError(
                    "--until: '"
                        + Printable.text(String.valueOf(until))
                        + "' is no time, such as 2026-03-01T09:30 or -2h"));
  }

  private CommandLine.ParameterException usageError(String message) {
    return new CommandLine.ParameterException(spec.commandLine(), message);
  }

  /// Describes the time up to which a backup restores everything.
  static String upTo(long restoredMs, boolean isPartial) {
    return restoredMs < 0
        ? "incomplete"
        : "%s up to %s (%d s ago)"
            .formatted(
                isPartial ? "incomplete, with the gaps below," : "complete",
                Instant.ofEpochMilli(restoredMs),
                Math.max(0, System.currentTimeMillis() - restoredMs) / 1000);
  }

  static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
