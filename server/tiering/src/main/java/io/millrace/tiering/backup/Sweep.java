package io.millrace.tiering.backup;

import io.millrace.host.Store;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.Archive;
import io.millrace.tiering.OpenLoss;
import io.millrace.tiering.TieringSettings;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Keys;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes old manifests, and then the objects that no remaining one needs: those of expired or
/// merged extents, of deleted topics, and of uploads that were never committed.
///
/// An object that has left the catalog never returns. So the oldest manifest that stays decides
/// alone. Each instance is used once.
final class Sweep {
  private static final Logger LOG = LoggerFactory.getLogger(Sweep.class);

  /// Beyond this age, one manifest stays for each such period.
  private static final long THINNED_MS = Duration.ofMinutes(10).toMillis();

  private final ClusterImage image;
  private final TieringSettings settings;
  private final long nowMs;
  private final ManifestListing listing;
  private Optional<Manifest.Name> sweptTo = Optional.empty();
  private int pages;

  /// @param listing that of an archive whose [Ownership] is proven
  Sweep(ClusterImage image, ManifestListing listing, TieringSettings settings, long nowMs) {
    this.listing = listing;
    this.image = image;
    this.settings = settings;
    this.nowMs = nowMs;
  }

  /// How many pages of objects it has listed.
  int pages() {
    return pages;
  }

  /// The manifest that has decided which objects are deleted.
  Optional<Manifest.Name> sweptTo() {
    return sweptTo;
  }

  /// Returns whether nothing is left of purged topics.
  ///
  /// @param done the result of the last sweep. The same manifest would delete nothing more
  boolean run(Bucket bucket, Optional<Manifest.Name> done)
      throws IOException, InterruptedException {
    long purged = image.archive().state().purgedOffset();
    List<Manifest> kept = kept(listing.usable());
    if (!kept.isEmpty() && done.equals(Optional.of(kept.getFirst().name()))) {
      listing.keepOnly(kept, kept.getFirst().name().offset(), bucket, nowMs);
      sweptTo = done;
      return true;
    }
    ClusterImage oldest = image;
    while (!kept.isEmpty()) {
      Optional<ClusterImage> read = tryRead(kept, bucket);
      if (read.isPresent()) {
        oldest = read.get();
        break;
      }
      kept.removeFirst();
    }
    if (kept.size() > 1 && !isPurged(oldest, purged)) {
      ClusterImage newest = kept.getLast().read(bucket);
      if (isPurged(newest, purged)) {
        LOG.info("The backup's history begins again, because earlier states have a purged topic");
        kept = List.of(kept.getLast());
        oldest = newest;
      }
    }
    listing.keepOnly(kept, oldest.offset(), bucket, nowMs);
    if (listing.hasReader(nowMs)) {
      LOG.info(
          "Deleted records stay in the store while a copy of this cluster reads from its archive");
      return false;
    }
    deleteObjects(bucket, oldest);
    sweptTo = kept.stream().findFirst().map(Manifest::name);

    return isPurged(oldest, purged);
  }

  private List<Manifest> kept(List<Manifest> all) {
    Set<Manifest> beforeLosses = new HashSet<>();
    for (OpenLoss loss : OpenLoss.in(image)) {
      all.stream()
          .filter(each -> each.name().restorableMs() >= loss.entry().savedMs())
          .findFirst()
          .ifPresent(beforeLosses::add);
    }
    List<Manifest> kept = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      Manifest each = all.get(i);
      long writtenMs = each.name().writtenMs();
      long ageMs = nowMs - writtenMs;
      boolean isFirstOfPeriod =
          i == 0 || all.get(i - 1).name().writtenMs() / THINNED_MS != writtenMs / THINNED_MS;
      // The last but one is for the case that the last is lost.
      if (((i >= all.size() - 2 || beforeLosses.contains(each)) && settings.hasBackup())
          || (ageMs <= settings.historyMs() && (ageMs <= THINNED_MS || isFirstOfPeriod))) {
        kept.add(each);
      }
    }
    return kept;
  }

  /// Returns the first image; empty if that manifest is damaged, and there is a later one.
  private Optional<ClusterImage> tryRead(List<Manifest> kept, Bucket bucket)
      throws IOException, InterruptedException {
    if (kept.getFirst().name().offset() > image.offset()) {
      throw new IOException("the backup is ahead of this broker's metadata");
    }
    try {
      return Optional.of(kept.getFirst().read(bucket));
    } catch (IOException e) {
      if (e instanceof StoreFailure || kept.size() == 1) {
        throw e;
      }
      LOG.warn("A state of the backup is dropped: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /// Whether no object of an image can have records of a topic that was purged up to that offset.
  static boolean isPurged(ClusterImage image, long offset) {
    Archive archive = image.archive();
    return offset < 0
        || (archive.state().purgedOffset() >= offset
            && archive.writers().values().stream()
                .allMatch(
                    each ->
                        each.seenOffset() >= offset || !BackupMaintenance.isRunning(each, image))
            && archive.partlyDeadObjects().stream()
                .noneMatch(each -> each.seenOffset() < offset && !archive.isBorrowed(each)));
  }

  private void deleteObjects(Bucket bucket, ClusterImage oldest)
      throws IOException, InterruptedException {
    Archive archive = oldest.archive();
    Set<Keys.Name> live = new HashSet<>();
    // The present catalog has nothing that the oldest has dropped, but a mistake here is for good.
    Stream.concat(archive.allExtents(), image.archive().allExtents())
        .forEach(each -> live.add(Keys.Name.of(each.stored())));
    // For each process that can still commit, the first number that it has not settled.
    Map<Long, Long> unsettled = new HashMap<>();
    oldest.brokers().values().forEach(each -> unsettled.put(each.epoch(), 0L));
    archive
        .writers()
        .values()
        .forEach(each -> unsettled.replace(each.brokerEpoch(), each.nextNumber()));
    Predicate<Keys.Name> isDead =
        name ->
            name.writer() <= oldest.offset()
                && name.number() < unsettled.getOrDefault(name.writer(), Long.MAX_VALUE)
                && !live.contains(name);
    bucket.list(
        Keys.data(image.archive().state().id()),
        page -> {
          pages++;
          bucket.delete(
              page.stream()
                  .map(Store.Entry::key)
                  .filter(key -> Keys.Name.in(key).filter(isDead).isPresent())
                  .toList());
        });
  }
}
