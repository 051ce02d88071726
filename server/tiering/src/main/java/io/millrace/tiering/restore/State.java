package io.millrace.tiering.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.tiering.backup.Manifest;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.IOException;
import java.util.List;

/// A manifest that was read.
record State(Manifest manifest, ClusterImage image) {
  /// Reads the first manifest that is intact.
  static State firstOf(List<Manifest> manifests, Bucket bucket, Findings findings)
      throws IOException, InterruptedException {
    for (int i = 0; ; i++) {
      try {
        return new State(manifests.get(i), manifests.get(i).read(bucket));
      } catch (IOException e) {
        if (e instanceof StoreFailure || i == manifests.size() - 1) {
          throw e;
        }
        findings.note("Another state of the backup is used, because " + e.getMessage());
      }
    }
  }

  long writtenMs() {
    return manifest.name().writtenMs();
  }
}
