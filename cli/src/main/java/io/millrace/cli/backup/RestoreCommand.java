package io.millrace.cli.backup;

import io.millrace.cli.cluster.AdminCommand;
import io.millrace.cli.stored.VerifyTable;
import io.millrace.cli.text.Summary;
import io.millrace.client.error.ClientException;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.schema.text.Printable;
import io.millrace.tiering.restore.Backup;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace restore`
@Command(name = "restore", description = Summary.RESTORE, mixinStandardHelpOptions = true)
public final class RestoreCommand extends AdminCommand {
  private static final int COMMIT_ATTEMPTS = 60;

  @Mixin private final BackupOptions options = new BackupOptions();

  private boolean hasFailed;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    Backup.Choice choice = options.choice();
    out.println("Restoring. If this ends before it says that clients may connect, run it again.");
    out.flush();
    RestoreClusterResponse restored =
        client
            .backup()
            .restore(
                RestoreClusterRequest.builder()
                    .url(choice.address().toString())
                    .archiveId(choice.archive())
                    .topics(List.copyOf(choice.topics()))
                    .untilMs(choice.untilMs())
                    .build());
    out.printf(
        "archive %s: %s%n",
        restored.archiveId(), BackupOptions.upTo(restored.restoredMs(), restored.isPartial()));
    out.printf(
        "restored %s with %s and %s%n",
        BackupOptions.count(restored.topics(), "topic"),
        BackupOptions.count(restored.partitions(), "partition"),
        VerifyTable.size(restored.bytes()));
    restored.notes().forEach(each -> out.println(Printable.message(each)));
    out.flush();
    SortedMap<String, String> groups = commit(client, restored, out);
    List<String> failures = groups.values().stream().filter(each -> !each.isEmpty()).toList();
    out.printf(
        "restored the offsets of %s%n",
        BackupOptions.count(groups.size() - failures.size(), "group"));
    failures.forEach(each -> out.println("PROBLEM: " + Printable.message(each)));
    hasFailed = !failures.isEmpty() || restored.hasLosses();
    if (restored.hasLosses()) {
      out.println(
          "Everything else is restored. If the objects turn up, restore again into an empty cluster.");
    }
    out.println(
        !failures.isEmpty()
            ? "Stop the members of these groups, or use a user who may read them, and run this command again."
            : "Clients may connect. Keep the backup until 'millrace backup status' no longer asks for that.");
  }

  /// The logs of the coordinators are opened after those of all restored partitions.
  private static SortedMap<String, String> commit(
      ClusterOperations client, RestoreClusterResponse restored, PrintWriter out) {
    for (int attempt = 1; ; attempt++) {
      try {
        return client.backup().commit(restored.offsets());
      } catch (ClientException.TimedOut e) {
        if (attempt == COMMIT_ATTEMPTS) {
          throw e;
        }
        out.println("trying again: " + Printable.message(e.getMessage()));
        out.flush();
      }
    }
  }

  @Override
  protected int exitCode() {
    return hasFailed ? BackupCommand.FAILED : 0;
  }
}
