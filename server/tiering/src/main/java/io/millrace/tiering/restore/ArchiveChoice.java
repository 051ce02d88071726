package io.millrace.tiering.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.backup.Manifest;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Keys;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Finds the archive that an operator means by an address. It asks where there is a choice.
final class ArchiveChoice {
  private static final Pattern KEY = Pattern.compile("\\w+/([\\w-]{22})(?:/.*)?");

  private ArchiveChoice() {}

  /// @param image empty if no manifest can be read
  /// @param hasData whether it has objects with records, which may be those of earlier states
  private record Candidate(Uuid id, long writtenMs, Optional<ClusterImage> image, boolean hasData) {
    /// Whether this cluster got the records of the other only after a time.
    boolean beginsAfter(long untilMs, Candidate other) {
      return untilMs >= 0
          && image.stream()
              .flatMap(each -> each.archive().state().sources().stream())
              .anyMatch(each -> each.id().equals(other.id) && each.restoredMs() > untilMs);
    }

    /// Whether this cluster was restored from all that the other has, and has backed that up.
    boolean supersedes(Candidate other) {
      return image
          .map(ClusterImage::archive)
          .filter(archive -> !archive.state().isRestoring())
          .stream()
          .anyMatch(
              archive ->
                  archive.state().sources().stream()
                      .anyMatch(
                          each ->
                              each.id().equals(other.id)
                                  && each.supersededMs() == other.writtenMs
                                  && archive.restorableMs() > each.restoredMs()));
    }

    boolean isEmpty() {
      return !hasData
          && image
              .filter(each -> each.archive().state().sources().isEmpty())
              .map(ClusterImage::topics)
              .filter(
                  topics ->
                      topics.trash().topics().isEmpty()
                          && topics.names().stream().allMatch(TopicNames::isInternal))
              .isPresent();
    }

    String describe() {
      String origin =
          image.stream()
              .flatMap(each -> each.archive().state().sources().reversed().stream().limit(1))
              .map(
                  source ->
                      (source.isOrigin() ? ", from disks of " : ", restored from ") + source.id())
              .findFirst()
              .orElse("");
      if (writtenMs < 0) {
        return id + " (its manifests are lost)";
      }
      return "%s (%s, written %s%s)"
          .formatted(
              id,
              image.map(each -> each.topics().names().size() + " topics").orElse("unreadable"),
              Instant.ofEpochMilli(writtenMs),
              origin);
    }
  }

  /// Throws an exception with a line for the operator if there is no archive, or several.
  ///
  /// @param ignored the archive of the cluster that is restored into
  static Uuid find(Bucket bucket, Uuid ignored, long untilMs, Findings findings)
      throws IOException, InterruptedException {
    List<Candidate> all = candidates(bucket, ignored);
    boolean hasTopics = !all.stream().allMatch(Candidate::isEmpty);
    List<Candidate> left =
        all.stream()
            .filter(
                each ->
                    !(hasTopics && each.isEmpty())
                        && !beginsLater(each, all, untilMs)
                        && all.stream()
                            .noneMatch(
                                other ->
                                    other.supersedes(each) && !beginsLater(other, all, untilMs)))
            .sorted(Comparator.comparingLong(Candidate::writtenMs).reversed())
            .toList();
    if (left.isEmpty()) {
      throw new IOException(
          "there is no backup%s at %s. Give the remote.storage.url of the cluster that was backed up"
              .formatted(ignored.isZero() ? "" : " of another cluster", bucket.address()));
    } else if (left.size() > 1) {
      throw new IOException(
          "%s has the backups of several clusters. Choose one with --archive: %s"
              .formatted(
                  bucket.address(),
                  left.stream().map(Candidate::describe).collect(Collectors.joining(", "))));
    }
    all.stream()
        .filter(each -> !each.id.equals(left.getFirst().id))
        .forEach(
            each ->
                findings.note(
                    "Archive %s is passed over: %s"
                        .formatted(
                            each.describe(),
                            each.isEmpty()
                                ? "it is empty"
                                : beginsLater(each, all, untilMs)
                                    ? "it begins after that time"
                                    : "a later one continues it")));
    return left.getFirst().id;
  }

  private static boolean beginsLater(Candidate one, List<Candidate> all, long untilMs) {
    return all.stream()
        .anyMatch(other -> other.image.isPresent() && one.beginsAfter(untilMs, other));
  }

  private static List<Candidate> candidates(Bucket bucket, Uuid ignored)
      throws IOException, InterruptedException {
    TreeSet<Uuid> ids = new TreeSet<>();
    for (String prefix : List.of(Keys.MANIFESTS, Keys.ARCHIVES)) {
      bucket.list(
          prefix,
          page ->
              page.stream()
                  .map(each -> KEY.matcher(each.key()))
                  .filter(Matcher::matches)
                  .forEach(key -> ids.add(Uuid.parse(key.group(1)))));
    }
    ids.remove(ignored);
    List<Candidate> all = new ArrayList<>();
    for (Uuid id : ids) {
      List<Manifest> manifests = Manifest.list(bucket, id);
      boolean hasData = bucket.hasAny(Keys.data(id));
      if (!manifests.isEmpty()) {
        all.add(
            new Candidate(
                id, manifests.getLast().name().writtenMs(), tryRead(manifests, bucket), hasData));
      } else if (hasData && !bucket.hasAny(Keys.manifests(id) + "ticket-")) {
        // A cluster that only tiers would have left tickets.
        all.add(new Candidate(id, -1, Optional.empty(), true));
      }
    }
    return all;
  }

  private static Optional<ClusterImage> tryRead(List<Manifest> manifests, Bucket bucket)
      throws StoreFailure, InterruptedException {
    try {
      return Optional.of(State.firstOf(manifests.reversed(), bucket, new Findings()).image());
    } catch (StoreFailure e) {
      throw e;
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
