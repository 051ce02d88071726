package io.millrace.tiering.backup;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.controller.archive.StateChange;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.TieringSettings;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.bucket.Keys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The work that one broker does for the whole cluster: it stores the manifests, and runs the
/// [Sweep]. That is the first broker whose uploads work. It does no harm if two believe to be it.
public final class BackupMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(BackupMaintenance.class);
  private static final Duration LONGEST_SWEEP_PAUSE = Duration.ofHours(6);

  /// The rounds after which a manifest is stored although the restorable time stands still, and
  /// that a sweep pauses for each page that it has listed.
  private static final int ROUNDS = 3;

  /// The tickets that a process takes before it deletes anything. Another history that is running
  /// has seen them by then, and has asked for its objects to be kept.
  private static final int TICKETS_BEFORE_SWEEP = 3;

  private final Ownership ownership;
  private final ManifestWriter writer = new ManifestWriter();
  private final AtomicInteger tickets = new AtomicInteger();
  private Deadline nextRenewal;
  private Optional<Manifest.Name> sweptTo = Optional.empty();
  private final Clock clock;
  private final int brokerId;
  private final Catalog catalog;
  private final TieringSettings settings;
  private final Buckets buckets;
  private long savedCompleteMs = -1;
  private long savedAtNanos;
  private Deadline nextSweep;
  private long sweptPurge = -1;

  /// The key of a manifest that no listing has shown yet; empty if there is none.
  private String unlisted = "";

  /// The manifests of the last listing. The next one has nearly the same.
  private volatile Map<String, Manifest.Name> lastNames = Map.of();

  /// Stops the sweep, which would keep nothing for the manifests that it cannot see.
  private volatile boolean hasIncompleteListings;

  private volatile String manifestProblem = "";
  private volatile String sweepProblem = "";

  public BackupMaintenance(Ownership ownership, TieringSettings settings) {
    this.ownership = ownership;
    this.clock = ownership.host().clock();
    this.brokerId = ownership.brokerId();
    this.catalog = ownership.catalog();
    this.settings = settings;
    this.buckets = ownership.buckets();
    this.nextRenewal = clock.deadlineIn(Duration.ZERO);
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

    if (!isResponsible(image) || !(settings.hasBackup() || ownership.isInForce())) {
      manifestProblem = "";
    } else if (isDue) {
      savedAtNanos = clock.nanos();
      try {
        saveNow();
        savedCompleteMs = state.completeMs();
        manifestProblem = "";
      } catch (Catalog.Refused e) {
        LOG.info(
            "The next manifest is stored later, because the controller has not committed it: {}",
            e.getMessage());
      } catch (IOException e) {
        manifestProblem =
            report(manifestProblem, "the backup's manifest cannot be stored: " + e.getMessage());
      }
    }
    return clock.deadlineIn(Duration.ofMillis(Math.clamp(interval.toMillis() / 50, 20, 1_000)));
  }

  private Optional<ManifestListing> prove() throws IOException, InterruptedException {
    Optional<ManifestListing> listing = ownership.prove(lastNames);
    lastNames = listing.map(ManifestListing::names).orElse(Map.of());
    return listing;
  }

  private void saveNow() throws IOException, InterruptedException {
    // Read before the proof, so that the ticket is refused if another has come between.
    ArchiveRecord state = catalog.committed().archive().state();
    Optional<ManifestListing> listing = prove().filter(each -> each.archive().equals(state.id()));
    if (listing.isEmpty()) {
      return;
    }
    if (unlisted.startsWith(Keys.manifests(state.id()))) {
      var _ = confirmListed(listing.get());
    }
    Ticket ticket =
        ownership.isInForce()
            ? ownership.take(state, TopicDefaults.of(settings.broker().get()))
            : Ticket.NONE;
    ClusterImage image = catalog.committed();
    if (!image.archive().state().id().equals(state.id())) {
      return;
    } else if (settings.hasBackup()) {
      Manifest.Name name =
          writer.write(buckets.own(), listing.get(), image, ticket, clock.wallMs());
      unlisted = name.key(state.id());
      if (!confirmListed(ManifestListing.of(buckets.own(), state.id(), lastNames))) {
        return;
      }
      catalog.commit(
          clock,
          List.of(StateChange.saved(state.id(), ticket.sequence(), name.restorableMs())),
          false);
    } else {
      buckets.own().put(ManifestListing.ticketKey(state.id(), ticket), ByteBuffer.allocate(1));
    }
    tickets.incrementAndGet();
    if (clock.isPast(nextRenewal)) {
      ownership.renewLeases();
      nextRenewal = clock.deadlineIn(ManifestListing.READER_LEASE.dividedBy(6));
    }
  }

  /// Returns whether a listing has the last manifest, since a restore finds it in no other way.
  /// Throws if the store has that manifest and does not list it.
  private boolean confirmListed(ManifestListing listing) throws IOException, InterruptedException {
    String key = unlisted;
    boolean isListed = listing.has(key);
    hasIncompleteListings = !isListed && buckets.own().has(key);
    if (hasIncompleteListings) {
      throw new IOException(
          "%s has %s but does not list it, so a restore would not find it. In a versioned bucket, remove old versions and delete markers"
              .formatted(buckets.own().address(), key));
    }
    unlisted = "";
    return isListed;
  }

  /// Runs a sweep if one is due. Returns when to look again.
  public Deadline sweep() throws InterruptedException {
    ClusterImage image = catalog.committed();
    Duration interval = settings.interval();
    long purged = image.archive().state().purgedOffset();
    if (!isResponsible(image) || hasIncompleteListings) {
      sweepProblem = "";
    } else if ((tickets.get() >= TICKETS_BEFORE_SWEEP || !ownership.isInForce())
        && (clock.isPast(nextSweep) || (purged != sweptPurge && Sweep.isPurged(image, purged)))) {
      int pages = 1;
      try {
        pages = sweepNow();
        sweepProblem = "";
      } catch (Catalog.Refused e) {
        LOG.info("The store is swept later: {}", e.getMessage());
      } catch (IOException e) {
        sweepProblem = report(sweepProblem, "deleted records stay in the store: " + e.getMessage());
      }
      nextSweep =
          clock
              .deadlineIn(interval.multipliedBy((long) ROUNDS * Math.max(1, pages)))
              .earlier(clock.deadlineIn(LONGEST_SWEEP_PAUSE));
    }
    return clock.deadlineIn(interval);
  }

  /// Returns the number of pages of objects that it has listed.
  private int sweepNow() throws IOException, InterruptedException {
    Optional<ManifestListing> listing = prove();
    ClusterImage image = catalog.committed();
    if (listing.isEmpty() || !listing.get().archive().equals(image.archive().state().id())) {
      return 0;
    }
    long purged = image.archive().state().purgedOffset();
    Sweep sweep = new Sweep(image, listing.get(), settings, clock.wallMs());
    if (sweep.run(buckets.own(), purged == sweptPurge ? sweptTo : Optional.empty())) {
      sweptPurge = purged;
    }
    sweptTo = sweep.sweptTo();
    return sweep.pages();
  }

  private static String report(String before, String problem) {
    if (before.isEmpty()) {
      LOG.error("Trying again later, because {}", problem);
    }
    return problem;
  }
}
