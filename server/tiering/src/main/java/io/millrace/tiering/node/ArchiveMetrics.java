package io.millrace.tiering.node;

import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.tiering.bucket.Traffic;
import io.millrace.tiering.upload.Archiver;
import io.millrace.tiering.upload.UploadContext;
import java.io.IOException;
import java.util.Locale;

/// The metrics of a broker that has an object store. None of them asks the store, so they go on
/// while it is away.
public record ArchiveMetrics(UploadContext context, Archiver archiver, Traffic traffic)
    implements MetricSource {
  private static final String PREFIX = "millrace_store_";

  @Override
  public void writeTo(Exposition page) throws IOException {
    Archive archive = context.catalog().committed().archive();
    page.gauge(PREFIX + "failing", "1 if the last round of uploads has failed.");
    page.sample(archiver.problem().isEmpty() ? 0 : 1);
    page.gauge(
        PREFIX + "pending_bytes",
        "Estimated size of the records that this broker has yet to upload.");
    page.sample(archiver.pendingBytes());
    page.gauge(PREFIX + "bytes", "Size of the records that the whole cluster has in the store.");
    page.sample(archive.partitions().mapToLong(PartitionArchive::bytes).sum());
    page.gauge(PREFIX + "extents", "Extents in the catalog. The limit is remote.log.max.extents.");
    page.sample(archive.extents());
    page.gauge(
        PREFIX + "lost_extents",
        "Extents of this broker's partitions that are missing or damaged in the store.");
    page.sample(archiver.losses().count());
    page.gauge(PREFIX + "cache_bytes", "Heap of downloaded records and indexes.");
    page.sample(context.downloads().cachedBytes());
    page.counter(PREFIX + "requests_total", "Requests to the store.");
    for (Traffic.Request request : Traffic.Request.values()) {
      Labels labels = Labels.of("request", request.name().toLowerCase(Locale.ROOT));
      page.sample(labels.and("result", "ok"), traffic.succeeded(request));
      page.sample(labels.and("result", "failed"), traffic.failed(request));
    }
    page.counter(PREFIX + "uploaded_bytes_total", "Bytes that were written to the store.");
    page.sample(traffic.bytes(Traffic.Request.PUT));
    page.counter(PREFIX + "downloaded_bytes_total", "Bytes that were read from the store.");
    page.sample(traffic.bytes(Traffic.Request.GET));
    if (context.settings().hasBackup()) {
      long savedMs = archive.state().savedMs();
      page.gauge(
          "millrace_backup_age_seconds",
          "Age of the point up to which the backup restores everything. Infinite if there is none yet.");
      page.sample(
          Labels.NONE,
          savedMs < 0
              ? Double.POSITIVE_INFINITY
              : Math.max(0, context.host().clock().wallMs() - savedMs) / 1000.0);
    }
  }
}
