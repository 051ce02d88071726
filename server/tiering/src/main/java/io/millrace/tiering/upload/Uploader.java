package io.millrace.tiering.upload;

import io.millrace.host.Deadline;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.replication.LedPartition;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.bucket.Pace;
import io.millrace.tiering.bucket.StoreFailure;
import io.millrace.tiering.bucket.Window;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the jobs of one round, in batches, and commits them. A partition whose job fails is left
/// out for the rest of the round, while a failure of the store or the controller ends the round.
final class Uploader {
  private static final Logger LOG = LoggerFactory.getLogger(Uploader.class);
  private static final int INDEXES_AHEAD = 32;

  private final UploadContext context;
  private final Reports reports;
  private final Rewrites rewrites;
  private final Pace pace;
  private final Window window;
  private final Set<LedPartition> failed = new HashSet<>();
  private String problem = "";

  /// A job, and the partition that it is for.
  record Upload(LedPartition led, Job job) {
    PartitionArchive archiveIn(Archive catalog) {
      return Leadership.of(led).archiveIn(catalog);
    }
  }

  Uploader(UploadContext context, Reports reports, Rewrites rewrites, Pace pace, Window window) {
    this.context = context;
    this.reports = reports;
    this.rewrites = rewrites;
    this.pace = pace;
    this.window = window;
  }

  /// Whether a partition may get another job.
  boolean accepts(LedPartition led) {
    return !led.isClosed() && !failed.contains(led);
  }

  /// Why new records of a partition could not be uploaded; empty if that has not happened.
  String problem() {
    return problem;
  }

  /// Runs jobs, of which each is for another partition. Returns whether there was any.
  ///
  /// @param catalog has the extents that the jobs read; the newest may have dropped them
  /// @param end after that, no further job is begun, except for the first
  boolean run(List<Upload> uploads, Archive catalog, Deadline end)
      throws IOException, InterruptedException {
    for (int done = 0; done < uploads.size() && (done == 0 || !context.clock().isPast(end)); ) {
      done += runBatch(uploads.subList(done, uploads.size()), catalog, end);
    }
    return !uploads.isEmpty();
  }

  /// Moves extents of deleted topics, as far as they fit into one batch.
  void moveDeleted() throws IOException, InterruptedException {
    try (UploadBatch batch =
        new UploadBatch(context, reports, pace, window, rewrites::confirmDamage)) {
      rewrites.moveDeleted(batch);
      reports.commit(batch.finish());
    }
  }

  /// Returns how many of the jobs it has dealt with.
  private int runBatch(List<Upload> uploads, Archive catalog, Deadline end)
      throws IOException, InterruptedException {
    List<Upload> written = new ArrayList<>();
    int count = 0;
    try (UploadBatch batch =
        new UploadBatch(context, reports, pace, window, rewrites::confirmDamage)) {
      for (int ahead = 0;
          count < uploads.size() && !batch.isFull() && (count == 0 || !context.clock().isPast(end));
          count++) {
        for (; ahead < Math.min(uploads.size(), count + INDEXES_AHEAD); ahead++) {
          Upload later = uploads.get(ahead);
          UploadBatch.extentBefore(later.job, later.archiveIn(catalog))
              .ifPresent(context.downloads()::prefetchIndex);
        }
        if (tryAdd(batch, uploads.get(count), catalog)) {
          written.add(uploads.get(count));
        }
      }
      reports.commit(batch.finish());
    }
    for (Upload each : written) {
      rewrites.noteDone(each.led, each.job);
      // The controller has left it out if another broker leads by now.
      if (each.archiveIn(context.archive()).equals(each.archiveIn(catalog))) {
        failed.add(each.led);
      } else if (each.job.source() == Job.Source.FILL) {
        rewrites.fills().noteDone(each.led.log());
        LOG.info(
            "Uploaded restored records of {} between the offsets {} and {}",
            each.led.name(),
            each.job.from(),
            each.job.to() - 1);
      }
    }
    return count;
  }

  private boolean tryAdd(UploadBatch batch, Upload upload, Archive catalog)
      throws IOException, InterruptedException {
    LedPartition led = upload.led;
    Job job = upload.job;
    try {
      if (job.source() == Job.Source.COMPACTED) {
        new LogLosses(context).beforeReplacement(led, job);
      }
      batch.add(led, job, upload.archiveIn(catalog));
      return true;
    } catch (StoreFailure | Catalog.Refused e) {
      throw e;
    } catch (IOException e) {
      String reason =
          "%s cannot be uploaded from offset %d: %s"
              .formatted(led.name(), job.from(), e.getMessage());
      failed.add(led);
      if (job.source() == Job.Source.APPEND) {
        problem = led.isClosed() ? problem : reason;
      } else if (!rewrites.noteFailed(led, job)) {
        LOG.warn("An extent stays as it is for now: {}", reason);
      }
      return false;
    }
  }
}
