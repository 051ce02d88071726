package io.millrace.tiering.backup;

import io.millrace.host.Store;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Keys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The keys among the manifests of an archive. One of them is the *floor*: manifests with a lower
/// offset may name deleted objects. Deleting those is not enough, because the upload of a broker
/// that was paused or cut off can arrive at any later time.
record ManifestListing(Uuid archive, List<Store.Entry> entries) {
  private static final Pattern FLOOR = Pattern.compile(".*/floor-(\\d{1,18})");

  static ManifestListing of(Bucket bucket, Uuid archive) throws IOException, InterruptedException {
    List<Store.Entry> entries = new ArrayList<>();
    bucket.list(Keys.manifests(archive), entries::addAll);
    return new ManifestListing(archive, entries);
  }

  private static long floorIn(Store.Entry entry) {
    Matcher key = FLOOR.matcher(entry.key());
    return key.matches() ? Long.parseLong(key.group(1)) : -1;
  }

  private long floor() {
    return entries.stream().mapToLong(ManifestListing::floorIn).max().orElse(-1);
  }

  /// The manifests whose objects are all there, from the oldest to the newest.
  List<Manifest> usable() {
    long floor = floor();
    return entries.stream()
        .flatMap(each -> Manifest.parse(each).stream())
        .filter(each -> each.offset() >= floor)
        .sorted(Comparator.comparingLong(Manifest::offset).thenComparingLong(Manifest::writtenMs))
        .toList();
  }

  /// Raises the floor, and then deletes all other listed manifests and floors.
  void keepOnly(List<Manifest> kept, long floor, Bucket bucket)
      throws IOException, InterruptedException {
    if (floor > floor()) {
      bucket.put(Keys.manifests(archive) + "floor-" + floor, ByteBuffer.allocate(1));
    }
    long highest = Math.max(floor, floor());
    Set<Manifest> staying = new HashSet<>(kept);
    bucket.delete(
        entries.stream()
            .filter(
                each ->
                    Manifest.parse(each)
                        .map(manifest -> !staying.contains(manifest))
                        .orElseGet(() -> floorIn(each) >= 0 && floorIn(each) < highest))
            .map(Store.Entry::key)
            .toList());
  }
}
