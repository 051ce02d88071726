package io.millrace.tiering.backup;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.TieringSettings;
import io.millrace.tiering.bucket.Buckets;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The work that one broker does for the whole cluster: it stores the manifests, and runs the
/// [Sweep]. That is the first broker whose uploads work. It does no harm if two believe to be it.
public final class Custodian {
  private static final Logger LOG = LoggerFactory.getLogger(Custodian.class);
  private static final Duration LONGEST_SWEEP_PAUSE = Duration.ofHours(6);

  /// The rounds after which a manifest is stored although the restorable time stands still, and
  /// that a sweep pauses for each page that it has listed.
  private static final int ROUNDS = 3;

  private final Clock clock;
  private final int brokerId;
  private final Catalog catalog;
  private final TieringSettings settings;
  private final Buckets buckets;
  private long savedCompleteMs = -1;
  private long savedAtNanos;
  private Deadline nextSweep;
  private long sweptPurge = -1;
  private volatile String manifestProblem = "";
  private volatile String sweepProblem = "";

  public Custodian(
      Clock clock, int brokerId, Catalog catalog, TieringSettings settings, Buckets buckets) {
    this.clock = clock;
    this.brokerId = brokerId;
    this.catalog = catalog;
    this.settings = settings;
    this.buckets = buckets;
    this.savedAtNanos = clock.nanos();
    this.nextSweep = clock.deadlineIn(Duration.ZERO);
  }

  /// What fails at this broker.
  public List<String> problems() {
    return Stream.of(manifestProblem, sweepProblem).filter(each -> !each.isEmpty()).toList();
  }

  private boolean isResponsible(ClusterImage image) {
    return image.archive().hasBegun()
        && image.archive().writers().values().stream()
            .filter(each -> each.completeMs() >= 0 && isRunning(each, image))
            .min(Comparator.comparing((ArchiveWriterRecord each) -> !each.problem().isEmpty()))
            .filter(
                each -> each.brokerId() == brokerId && each.brokerEpoch() == catalog.brokerEpoch())
            .isPresent();
  }

  static boolean isRunning(ArchiveWriterRecord writer, ClusterImage image) {
    return image
        .broker(writer.brokerId())
        .filter(each -> each.isActive() && each.epoch() == writer.brokerEpoch())
        .isPresent();
  }

  /// Stores a manifest if one is due. Returns when to look again.
  public Deadline save() throws InterruptedException {
    ClusterImage image = catalog.committed();
    Duration interval = settings.interval();
    ArchiveRecord state = image.archive().state();
    long sinceNanos = clock.nanos() - savedAtNanos;
    boolean isDue =
        sinceNanos
            >= (state.completeMs() != savedCompleteMs
                ? interval.toNanos() / 2
                : interval.toNanos() * ROUNDS);

    if (!settings.hasBackup() || !isResponsible(image)) {
      manifestProblem = "";
    } else if (isDue) {
      savedAtNanos = clock.nanos();
      try {
        long savedMs = Manifest.write(buckets.own(), image, clock.wallMs());
        savedCompleteMs = state.completeMs();
        catalog.commit(
            clock, List.of(ArchiveRecord.builder().id(state.id()).savedMs(savedMs).build()), false);
        manifestProblem = "";
      } catch (Catalog.Refused e) {
        LOG.info("The age of the backup is reported with the next manifest: {}", e.getMessage());
      } catch (IOException e) {
        manifestProblem =
            report(manifestProblem, "the backup's manifest cannot be stored: " + e.getMessage());
      }
    }
    return clock.deadlineIn(Duration.ofMillis(Math.clamp(interval.toMillis() / 50, 20, 1_000)));
  }

  /// Runs a sweep if one is due. Returns when to look again.
  public Deadline sweep() throws InterruptedException {
    ClusterImage image = catalog.committed();
    Duration interval = settings.interval();
    long purged = image.archive().state().purgedOffset();
    if (!isResponsible(image)) {
      sweepProblem = "";
    } else if (clock.isPast(nextSweep) || (purged != sweptPurge && Sweep.isPurged(image, purged))) {
      Sweep sweep = new Sweep(image, settings, clock.wallMs());
      try {
        sweptPurge = sweep.run(buckets.own()) ? purged : sweptPurge;
        sweepProblem = "";
      } catch (IOException e) {
        sweepProblem = report(sweepProblem, "deleted records stay in the store: " + e.getMessage());
      }
      nextSweep =
          clock
              .deadlineIn(interval.multipliedBy((long) ROUNDS * Math.max(1, sweep.pages())))
              .earlier(clock.deadlineIn(LONGEST_SWEEP_PAUSE));
    }
    return clock.deadlineIn(interval);
  }

  private static String report(String before, String problem) {
    if (before.isEmpty()) {
      LOG.error("Trying again later, because {}", problem);
    }
    return problem;
  }
}
