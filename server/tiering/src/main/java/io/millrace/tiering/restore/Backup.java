package io.millrace.tiering.restore;

import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.StoreAddress;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.protocol.Uuid;
import io.millrace.storage.log.Read;
import io.millrace.tiering.OpenLoss;
import io.millrace.tiering.TieringSettings;
import io.millrace.tiering.backup.Manifest;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.bucket.Inventory;
import io.millrace.tiering.read.Downloads;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// An open backup: one manifest of one archive, and the objects that it names.
public final class Backup implements Closeable {
  /// The heap for downloads. A restore reads little besides the offsets of groups.
  private static final long CACHE_BYTES = 32 << 20;

  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private final Clock clock;
  private final Buckets buckets;
  private final Downloads downloads;
  private final Choice choice;
  private final Findings findings = new Findings();
  private final Inventory inventory;
  private ClusterImage image = ClusterImage.EMPTY;
  private ClusterImage newest = ClusterImage.EMPTY;
  private long writtenMs;
  private long newestMs;

  /// What is wanted of a store.
  ///
  /// @param archive zero for the only one that no other has superseded
  /// @param topics empty for the whole cluster
  /// @param untilMs the time of the last record; -1 for all
  public record Choice(StoreAddress address, Uuid archive, Set<String> topics, long untilMs) {
    boolean includes(String topic) {
      return topics.isEmpty() ? !TopicNames.isInternal(topic) : topics.contains(topic);
    }
  }

  private Backup(Host host, Choice choice) {
    Config defaults = BrokerConfigs.read(Map.of());
    this.clock = host.clock();
    this.choice = choice;
    this.buckets = new Buckets(host, Optional.of(choice.address), () -> image.archive());
    this.inventory = new Inventory(buckets);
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
      backup.load(
          choice.archive.isZero()
              ? ArchiveChoice.find(backup.buckets.own(), ignored, choice.untilMs, backup.findings)
              : choice.archive);
      return backup;
    } catch (IOException | InterruptedException | RuntimeException e) {
      backup.close();
      throw e;
    }
  }

  private void load(Uuid archive) throws IOException, InterruptedException {
    List<Manifest> all = Manifest.list(buckets.own(), archive);
    if (all.isEmpty()) {
      throw new IOException("%s has no backup in archive %s".formatted(choice.address, archive));
    }
    State chosen = State.firstOf(all.reversed(), buckets.own(), findings);
    newest = chosen.image();
    newestMs = all.getLast().name().writtenMs();
    List<Manifest> later =
        all.subList(0, all.indexOf(chosen.manifest()) + 1).stream()
            .filter(each -> each.name().restorableMs() >= choice.untilMs)
            .toList();
    if (choice.untilMs >= 0 && !later.isEmpty()) {
      chosen = State.firstOf(later, buckets.own(), findings);
      if (chosen.writtenMs() - choice.untilMs > Duration.ofMinutes(1).toMillis()) {
        findings.note(
            "Topics, settings, users and compaction are as of %s, the first state of the backup after that time"
                .formatted(Instant.ofEpochMilli(chosen.writtenMs())));
      }
    }
    image = chosen.image();
    writtenMs = chosen.writtenMs();
    if (choice.untilMs >= 0) {
      new Meanwhile(choice, chosen, findings, this)
          .report(all.subList(0, all.indexOf(chosen.manifest())), buckets.own());
    }
    OpenLoss.in(image).stream()
        .filter(each -> choice.includes(each.topic()))
        .forEach(each -> findings.loss(each.describe()));
  }

  public Uuid id() {
    return image.archive().state().id();
  }

  /// The time up to which everything is restored; -1 if the backup has never been complete.
  public long restoredMs() {
    long restorableMs = image.archive().restorableMs();
    return choice.untilMs < 0 ? restorableMs : Math.min(choice.untilMs, restorableMs);
  }

  /// Broker settings with the topic defaults of the cluster that was backed up.
  public Config oldDefaults() {
    return defaultsOf(image);
  }

  static Config defaultsOf(ClusterImage image) {
    Map<String, String> started = new TreeMap<>();
    image
        .archive()
        .state()
        .defaults()
        .forEach(each -> started.put("log." + each.name(), each.value()));
    return SharedSettings.ofAllBrokers(BrokerConfigs.read(started), image);
  }

  /// What the operator should know. Others add to it.
  public Findings findings() {
    return findings;
  }

  Inventory inventory() {
    return inventory;
  }

  /// When the newest manifest was written, if that is the chosen one and all of it is wanted; else
  /// -1.
  long wholeMs() {
    return choice.topics.isEmpty() && choice.untilMs < 0 && writtenMs == newestMs ? newestMs : -1;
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

  long nowMs() {
    return clock.wallMs();
  }

  long writtenMs() {
    return writtenMs;
  }

  Downloads downloads() {
    return downloads;
  }

  /// Repeats a read until its downloads have ended, or one has failed.
  <T> T await(Read.Attempt<T> read) throws IOException, InterruptedException {
    return downloads.await(PATIENCE, read);
  }

  @Override
  public void close() throws IOException {
    downloads.close();
    buckets.close();
  }
}
