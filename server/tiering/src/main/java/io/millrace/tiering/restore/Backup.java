package io.millrace.tiering.restore;

import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.StoreAddress;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.protocol.Uuid;
import io.millrace.storage.log.RemoteReadPending;
import io.millrace.tiering.TieringSettings;
import io.millrace.tiering.backup.Manifest;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.bucket.Keys;
import io.millrace.tiering.bucket.StoreFailure;
import io.millrace.tiering.read.Downloads;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// An open backup: one manifest of one archive, and the objects that it names.
public final class Backup implements Closeable {
  /// The heap for downloads. A restore reads little besides the offsets of groups.
  private static final long CACHE_BYTES = 32 << 20;

  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private final Clock clock;
  private final Buckets buckets;
  private final Downloads downloads;
  private final Choice choice;
  private final List<String> notes = new ArrayList<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private ClusterImage newest = ClusterImage.EMPTY;
  private long writtenMs;

  /// What is wanted of a store.
  ///
  /// @param archive zero for the only one that no other has superseded
  /// @param topics empty for the whole cluster
  /// @param untilMs the time of the last record; -1 for all
  public record Choice(StoreAddress address, Uuid archive, Set<String> topics, long untilMs) {}

  private Backup(Host host, Choice choice) {
    Config defaults = BrokerConfigs.read(Map.of());
    this.clock = host.clock();
    this.choice = choice;
    this.buckets = new Buckets(host, Optional.of(choice.address), () -> image.archive());
    this.downloads =
        new Downloads(
            host, buckets, new TieringSettings(Optional.empty(), () -> defaults, CACHE_BYTES));
  }

  /// Opens a backup. Throws an exception with a line for the operator if there is none, or several.
  ///
  /// @param ignored the archive of the cluster that is restored into
  public static Backup open(Host host, Choice choice, Uuid ignored)
      throws IOException, InterruptedException {
    Backup backup = new Backup(host, choice);
    try {
      backup.load(choice.archive.isZero() ? backup.findArchive(ignored) : choice.archive);
      return backup;
    } catch (IOException | InterruptedException | RuntimeException e) {
      backup.close();
      throw e;
    }
  }

  private record Candidate(Uuid id, long writtenMs, ClusterImage image) {
    boolean supersedes(Candidate other) {
      return writtenMs > other.writtenMs
          && !image.archive().state().isRestoring()
          && image.archive().state().sources().stream()
              .anyMatch(each -> each.id().equals(other.id));
    }

    boolean isEmpty() {
      return image.topics().names().stream().allMatch(TopicNames::isInternal);
    }

    String describe() {
      return "%s (%d topics, written %s)"
          .formatted(id, image.topics().names().size(), Instant.ofEpochMilli(writtenMs));
    }
  }

  private Uuid findArchive(Uuid ignored) throws IOException, InterruptedException {
    TreeSet<Uuid> ids = new TreeSet<>();
    buckets
        .own()
        .list(Keys.ARCHIVES, page -> page.forEach(each -> idIn(each.key()).ifPresent(ids::add)));
    ids.remove(ignored);
    List<Candidate> all = new ArrayList<>();
    for (Uuid id : ids) {
      List<Manifest> manifests = Manifest.list(buckets.own(), id);
      if (!manifests.isEmpty()) {
        all.add(
            new Candidate(
                id, manifests.getLast().writtenMs(), readFirst(manifests.reversed()).image));
      }
    }
    notes.clear();
    boolean hasTopics = !all.stream().allMatch(Candidate::isEmpty);
    List<Candidate> left =
        all.stream()
            .filter(
                each ->
                    !(hasTopics && each.isEmpty())
                        && all.stream().noneMatch(other -> other.supersedes(each)))
            .toList();
    if (left.isEmpty()) {
      throw new IOException(
          "there is no backup%s at %s. Give the remote.storage.url of the cluster that was backed up"
              .formatted(ignored.isZero() ? "" : " of another cluster", choice.address));
    } else if (left.size() > 1) {
      throw new IOException(
          "%s has the backups of several clusters. Choose one with --archive: %s"
              .formatted(
                  choice.address,
                  left.stream().map(Candidate::describe).collect(Collectors.joining(", "))));
    }
    return left.getFirst().id;
  }

  private static Optional<Uuid> idIn(String key) {
    String name = key.substring(Keys.ARCHIVES.length());
    return name.matches("[\\w-]{22}") ? Optional.of(Uuid.parse(name)) : Optional.empty();
  }

  private void load(Uuid archive) throws IOException, InterruptedException {
    List<Manifest> all = Manifest.list(buckets.own(), archive);
    if (all.isEmpty()) {
      throw new IOException("%s has no backup in archive %s".formatted(choice.address, archive));
    }
    Candidate chosen = readFirst(all.reversed());
    newest = chosen.image;
    List<Manifest> later =
        all.stream().filter(each -> each.restorableMs() >= choice.untilMs).toList();
    if (choice.untilMs >= 0 && !later.isEmpty()) {
      chosen = readFirst(later);
      if (chosen.writtenMs - choice.untilMs > Duration.ofMinutes(1).toMillis()) {
        notes.add(
            "Topics, settings, users and compaction are as of %s, the first state of the backup after that time"
                .formatted(Instant.ofEpochMilli(chosen.writtenMs)));
      }
    }
    image = chosen.image;
    writtenMs = chosen.writtenMs;
  }

  /// Reads the first manifest that is intact.
  private Candidate readFirst(List<Manifest> manifests) throws IOException, InterruptedException {
    for (int i = 0; ; i++) {
      try {
        ClusterImage read = manifests.get(i).read(buckets.own());
        return new Candidate(read.archive().state().id(), manifests.get(i).writtenMs(), read);
      } catch (IOException e) {
        if (e instanceof StoreFailure || i == manifests.size() - 1) {
          throw e;
        }
        notes.add("Another state of the backup is used, because " + e.getMessage());
      }
    }
  }

  public Uuid id() {
    return image.archive().state().id();
  }

  /// The time up to which everything is restored; -1 if the backup has never been complete.
  public long restoredMs() {
    long restorableMs = image.archive().restorableMs();
    return choice.untilMs < 0 ? restorableMs : Math.min(choice.untilMs, restorableMs);
  }

  /// What the operator should know. Others add to it.
  public List<String> notes() {
    return notes;
  }

  Choice choice() {
    return choice;
  }

  public ClusterImage image() {
    return image;
  }

  /// The last state of the cluster, which knows the offsets and ids that it has assigned.
  ClusterImage newest() {
    return newest;
  }

  long writtenMs() {
    return writtenMs;
  }

  Downloads downloads() {
    return downloads;
  }

  /// Repeats a read until its downloads have ended, or one has failed.
  <T> T await(RemoteReadPending.Read<T> read) throws IOException, InterruptedException {
    return RemoteReadPending.await(
        clock,
        clock.deadlineIn(PATIENCE),
        () -> {
          try {
            return read.run();
          } catch (RemoteReadPending pending) {
            throw pending.hasFailed() ? new StoreFailure(pending.getMessage(), pending) : pending;
          }
        });
  }

  @Override
  public void close() throws IOException {
    downloads.close();
    buckets.close();
  }
}
