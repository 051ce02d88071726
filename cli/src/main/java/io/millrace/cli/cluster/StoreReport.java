package io.millrace.cli.cluster;

import io.millrace.cli.stored.VerifyTable;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;

/// Prints the state of a cluster's object store and backup.
public final class StoreReport {
  private StoreReport() {}

  public static void print(DescribeArchiveResponse store, PrintWriter out) {
    if (!store.url().isEmpty()) {
      out.printf(
          "store %s: %s%s%s%n",
          Printable.text(store.url()),
          VerifyTable.size(store.bytes()),
          store.archiveId().isZero() ? "" : " in archive " + store.archiveId(),
          store.pendingBytes() == 0
              ? ""
              : ", " + VerifyTable.size(store.pendingBytes()) + " waiting on local disks");
      out.println("backup: " + backup(store));
    }
    if (store.borrowedBytes() > 0) {
      out.printf(
          "%s are still being copied from the archive that this cluster continues: keep that%n",
          VerifyTable.size(store.borrowedBytes()));
    }
    store.problems().forEach(each -> out.println("PROBLEM: " + Printable.message(each)));
  }

  private static String backup(DescribeArchiveResponse store) {
    if (!store.isBackupEnabled()) {
      return "off";
    }
    if (store.restorableAgeMs() < 0) {
      return "not complete yet";
    }
    return "restores %s up to %d s ago%s"
        .formatted(
            store.lostExtents() > 0 ? "what the store has not lost" : "everything",
            Math.ceilDiv(store.restorableAgeMs(), 1000),
            store.partialTopics() == 0
                ? ""
                : ", except the new records of %d topic%s whose uploads are turned off"
                    .formatted(store.partialTopics(), store.partialTopics() == 1 ? "" : "s"));
  }
}
