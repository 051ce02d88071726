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
  private static final Pattern KEY = Pattern.compile(Keys.MANIFESTS + "([\\w-]{22})/.*");

  private ArchiveChoice() {}

  /// @param image empty if no manifest can be read
  private record Candidate(Uuid id, long writtenMs, Optional<ClusterImage> image) {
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
      return image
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
  static Uuid find(Bucket bucket, Uuid ignored, Findings findings)
      throws IOException, InterruptedException {
    List<Candidate> all = candidates(bucket, ignored);
    boolean hasTopics = !all.stream().allMatch(Candidate::isEmpty);
    List<Candidate> left =
        all.stream()
            .filter(
                each ->
                    !(hasTopics && each.isEmpty())
                        && all.stream().noneMatch(other -> other.supersedes(each)))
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
                            each.isEmpty() ? "it is empty" : "a later one continues it")));
    return left.getFirst().id;
  }

  private static List<Candidate> candidates(Bucket bucket, Uuid ignored)
      throws IOException, InterruptedException {
    TreeSet<Uuid> ids = new TreeSet<>();
    bucket.list(
        Keys.MANIFESTS,
        page ->
            page.stream()
                .map(each -> KEY.matcher(each.key()))
                .filter(Matcher::matches)
                .forEach(key -> ids.add(Uuid.parse(key.group(1)))));
    ids.remove(ignored);
    List<Candidate> all = new ArrayList<>();
    for (Uuid id : ids) {
      List<Manifest> manifests = Manifest.list(bucket, id);
      if (!manifests.isEmpty()) {
        all.add(
            new Candidate(id, manifests.getLast().name().writtenMs(), tryRead(manifests, bucket)));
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
