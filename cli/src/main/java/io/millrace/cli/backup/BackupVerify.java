package io.millrace.cli.backup;

import io.millrace.cli.cluster.AdminCommand;
import io.millrace.cli.stored.VerifyTable;
import io.millrace.host.jdk.JdkHost;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.protocol.message.RestoreClusterResponse.RestoredOffset;
import io.millrace.schema.text.Printable;
import io.millrace.tiering.restore.Backup;
import io.millrace.tiering.restore.Findings;
import io.millrace.tiering.restore.RestorePlan;
import io.millrace.tiering.restore.Verification;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace backup verify`
@Command(
    name = "verify",
    description =
        "Says whether a restore would work: plans one, and checks that the store has its objects. With --from it needs no cluster; without, it checks the backup of the running one. Reads the store with this machine's credentials. Exits with 1 if records that were backed up are lost.",
    mixinStandardHelpOptions = true)
final class BackupVerify extends AdminCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Mixin private final BackupOptions options = new BackupOptions();

  @Option(
      names = "--data",
      description = "Also downloads all records, and verifies their checksums.")
  private boolean readsAll;

  private boolean works;

  @Override
  protected void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    Backup.Choice choice = options.hasAddress() ? options.choice() : ofCluster(client);
    try (Backup backup =
        Backup.open(new JdkHost((_, failure) -> failure.printStackTrace()), choice, Uuid.ZERO)) {
      RestorePlan plan = RestorePlan.of(backup, backup.oldDefaults());
      Verification.run(backup, plan, readsAll);
      Findings findings = backup.findings();
      out.printf(
          "archive %s: %s%n",
          backup.id(), BackupOptions.upTo(backup.restoredMs(), findings.isPartial()));
      out.printf(
          "%s, %s, %s, offsets of %s%n",
          BackupOptions.count(plan.topics().size(), "topic"),
          BackupOptions.count(plan.partitions().count(), "partition"),
          VerifyTable.size(plan.bytes()),
          BackupOptions.count(
              plan.offsets().stream().map(RestoredOffset::groupId).distinct().count(), "group"));
      findings.lines().forEach(each -> out.println(Printable.message(each)));
      works = !findings.hasLosses() && backup.restoredMs() >= 0;
      out.println(
          !works
              ? "a restore would lack records"
              : findings.isPartial()
                  ? "a restore would work, with the gaps above"
                  : readsAll
                      ? "a restore would work: all checksums are right"
                      : "a restore would work: all objects are there (--data also reads them)");
    }
  }

  private Backup.Choice ofCluster(ClusterOperations client) throws IOException {
    DescribeArchiveResponse store =
        client
            .backup()
            .describe(TIMEOUT)
            .filter(DescribeArchiveResponse::isBackupEnabled)
            .orElseThrow(
                () ->
                    new IOException(
                        "this cluster has no backup: set remote.storage.url on all its nodes, or name a backup with --from"));
    if (store.archiveId().isZero()) {
      throw new IOException("the backup has not begun. 'millrace backup status' says why");
    }
    return options.choiceAt(store.url(), store.archiveId());
  }

  @Override
  protected boolean asksCluster() {
    return !options.hasAddress();
  }

  @Override
  protected int exitCode() {
    return works ? 0 : BackupCommand.FAILED;
  }
}
