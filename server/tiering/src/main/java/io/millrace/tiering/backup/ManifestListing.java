package io.millrace.tiering.backup;

import io.millrace.host.Store;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Keys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The keys among the manifests of an archive. Besides those of a [Manifest], there are:
///
/// - `floor-OFFSET`: manifests with a lower offset may name deleted objects. Deleting those is not
///   enough, because the upload of a broker that was paused or cut off can arrive at any later
///   time.
/// - `ticket-TICKET`: stands for a manifest in a cluster without a backup.
/// - `reader-ARCHIVE-TIME`: another history of the cluster still needs objects of this archive.
///
/// @param names the parsed keys of the manifests among `entries`
record ManifestListing(Uuid archive, List<Store.Entry> entries, Map<String, Manifest.Name> names) {
  /// How long the key of a reader counts.
  static final Duration READER_LEASE = Duration.ofMinutes(30);

  private static final Pattern FLOOR = Pattern.compile("floor-(\\d{1,18})");
  private static final Pattern TICKET = Pattern.compile("ticket-" + Ticket.PATTERN);
  private static final Pattern READER = Pattern.compile("reader-[\\w-]{22}-(\\d{1,18})");
  private static final Comparator<Manifest.Name> BY_AGE =
      Comparator.comparingLong((Manifest.Name name) -> name.ticket().sequence())
          .thenComparingLong(Manifest.Name::offset)
          .thenComparingLong(Manifest.Name::writtenMs)
          .thenComparingLong(name -> name.ticket().number());

  static ManifestListing of(Bucket bucket, Uuid archive) throws IOException, InterruptedException {
    return of(bucket, archive, Map.of());
  }

  /// @param parsed the names of an earlier listing, which need no parsing again
  static ManifestListing of(Bucket bucket, Uuid archive, Map<String, Manifest.Name> parsed)
      throws IOException, InterruptedException {
    List<Store.Entry> entries = new ArrayList<>();
    bucket.list(Keys.manifests(archive), entries::addAll);
    entries.sort(Comparator.comparing(Store.Entry::key));
    Map<String, Manifest.Name> names = new HashMap<>();
    for (Store.Entry each : entries) {
      Manifest.Name known = parsed.get(each.key());
      if (known != null) {
        names.put(each.key(), known);
      } else {
        Manifest.Name.in(each.key()).ifPresent(name -> names.put(each.key(), name));
      }
    }
    return new ManifestListing(archive, entries, names);
  }

  private Optional<Manifest.Name> nameOf(Store.Entry entry) {
    return Optional.ofNullable(names.get(entry.key()));
  }

  static String ticketKey(Uuid archive, Ticket ticket) {
    return Keys.manifests(archive) + "ticket-" + ticket;
  }

  static String readerKey(Uuid archive, Uuid reader, long nowMs) {
    return Keys.manifests(archive) + "reader-" + reader + "-" + nowMs;
  }

  /// The number at the end of a key; -1 if the key is of another kind.
  private static long numberIn(Pattern kind, Store.Entry entry) {
    Matcher key = Keys.lastPart(kind, entry.key());
    return key.matches() ? Long.parseLong(key.group(1)) : -1;
  }

  private long highest(Pattern kind) {
    return entries.stream()
        .filter(each -> !names.containsKey(each.key()))
        .mapToLong(each -> numberIn(kind, each))
        .max()
        .orElse(-1);
  }

  /// Whether a key shows that another history has written here. The image must be at least as new
  /// as this listing.
  boolean hasForeign(ClusterImage image) {
    for (Store.Entry entry : entries) {
      Optional<Manifest.Name> name = nameOf(entry);
      Ticket ticket = name.isPresent() ? name.get().ticket() : ticketIn(entry);
      if (ticket.equals(Ticket.NONE)
          ? name.filter(each -> each.offset() > image.offset()).isPresent()
          : image.archive().isForeign(ticket.sequence(), ticket.number())) {
        return true;
      }
    }
    return false;
  }

  private static Ticket ticketIn(Store.Entry entry) {
    Matcher key = Keys.lastPart(TICKET, entry.key());
    return key.matches() ? Ticket.in(key, 1) : Ticket.NONE;
  }

  boolean hasReader(long nowMs) {
    return nowMs - highest(READER) < READER_LEASE.toMillis();
  }

  boolean has(String key) {
    return entries.stream().anyMatch(each -> each.key().equals(key));
  }

  /// The manifests whose objects are all there, from the oldest to the newest.
  List<Manifest> usable() {
    SortedMap<Manifest.Name, List<Store.Entry>> keys = new TreeMap<>(BY_AGE);
    for (Store.Entry entry : entries) {
      nameOf(entry)
          .ifPresent(name -> keys.computeIfAbsent(name, _ -> new ArrayList<>()).add(entry));
    }
    long floor = highest(FLOOR);
    Map<Long, List<List<Store.Entry>>> bases = new HashMap<>();
    List<Manifest> usable = new ArrayList<>();
    keys.forEach(
        (name, own) -> {
          List<List<Store.Entry>> candidates = bases.getOrDefault(name.base(), List.of());
          if (name.base() < 0) {
            bases.computeIfAbsent(name.ticket().sequence(), _ -> new ArrayList<>()).add(own);
            usable.add(new Manifest(name, own, Optional.empty()));
          } else if (candidates.size() == 1) {
            // Two histories can have a base with that number, which then means neither.
            usable.add(new Manifest(name, candidates.getFirst(), Optional.of(own.getFirst())));
          }
        });
    usable.removeIf(each -> each.name().offset() < floor);
    return usable;
  }

  /// Raises the floor, and then deletes the other manifests, and all keys that are outdated.
  void keepOnly(List<Manifest> kept, long floor, Bucket bucket, long nowMs)
      throws IOException, InterruptedException {
    boolean hasManifests = !names.isEmpty();
    if (floor > highest(FLOOR) && hasManifests) {
      bucket.put(Keys.manifests(archive) + "floor-" + floor, ByteBuffer.allocate(1));
    }
    long lowestFloor = Math.max(hasManifests ? floor : -1, highest(FLOOR));
    long lowestTicket = highest(TICKET) - 1;
    Set<String> staying = kept.stream().flatMap(Manifest::keys).collect(Collectors.toSet());
    bucket.delete(
        entries.stream()
            .filter(
                each ->
                    (nameOf(each).isPresent() && !staying.contains(each.key()))
                        || isBelow(FLOOR, each, lowestFloor)
                        || isBelow(TICKET, each, lowestTicket)
                        || isBelow(READER, each, nowMs - READER_LEASE.toMillis()))
            .map(Store.Entry::key)
            .toList());
  }

  private static boolean isBelow(Pattern kind, Store.Entry entry, long lowest) {
    long number = numberIn(kind, entry);
    return number >= 0 && number < lowest;
  }
}
