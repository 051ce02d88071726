package io.millrace.tiering.upload;

import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.archive.AlterArchive;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.PartitionLog;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.bucket.Pace;
import io.millrace.tiering.bucket.StoreFailure;
import io.millrace.tiering.bucket.Window;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Uploads the partitions that a broker leads, in rounds. A round notes the high watermarks,
/// uploads up to them, and reports to the controller when it began. The rest of the interval is for
/// [Upkeep]. Producers and consumers never wait for any of it.
public final class Archiver {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

  /// A round with a long backlog gives way to a new one, so that other partitions stay fresh.
  private static final Duration LONGEST_ROUND = Duration.ofMinutes(1);

  private static final Duration FIRST_RETRY = Duration.ofMillis(500);
  private static final int INDEXES_AHEAD = 32;
  private static final int QUIET_FAILURES = 4;

  private final Site site;
  private final Decisions decisions;
  private final Reports reports;
  private final StoreCheck check;
  private final Upkeep upkeep;
  private final Losses losses;
  private final Pace pace;
  private final Window window;
  private volatile String problem = "";
  private int failures;

  /// The transaction coordinators of a broker.
  public interface Decisions {
    /// Returns a time up to which their commits have all markers, and no further one is decided.
    /// Empty if one of them cannot tell now.
    OptionalLong settledMs() throws InterruptedException;
  }

  public Archiver(Site site, Decisions decisions) {
    this.site = site;
    this.decisions = decisions;
    this.reports = new Reports(site);
    this.losses = new Losses(site);
    this.check = new StoreCheck(site, losses);
    this.upkeep = new Upkeep(site, losses);
    this.window = new Window(site.settings().partBytes());
    this.pace =
        new Pace(
            site.clock(),
            () ->
                site.settings()
                    .broker()
                    .get()
                    .get(BrokerKeys.REMOTE_LOG_MANAGER_COPY_MAX_BYTES_PER_SECOND));
  }

  public Losses losses() {
    return losses;
  }

  /// The offset below which local retention may rely on the store: not on a bucket that looks
  /// emptied, nor on lost extents, which are uploaded again from the disk.
  public long reliableEnd(PartitionLog log) {
    return check.isMarkerMissing()
        ? 0
        : losses.firstLost(
            site.archive().of(log.topicId(), log.partition().partition()), log.logStartOffset());
  }

  /// Why the last round has failed; empty if it has not.
  public String problem() {
    return problem;
  }

  /// Estimates the bytes that are due for upload now. Needs no round, so it grows while one hangs.
  public long pendingBytes() {
    Archive archive = site.archive();
    Map<String, TopicPolicy> policies = new HashMap<>();
    long bytes = 0;
    for (LedPartition led : site.partitions().led()) {
      TopicPolicy policy =
          policies.computeIfAbsent(led.name().topic(), name -> TopicPolicy.of(site, name));
      Claim claim = Claim.of(led, policy, site.clock().wallMs());
      bytes += claim.nextAppend(claim.in(archive)).map(Job::bytes).orElse(0L);
    }
    return bytes;
  }

  /// Runs a round, and returns when the next one is due. All brokers begin theirs at about the same
  /// time, since the backup is only as new as the oldest.
  public Deadline runRound() throws InterruptedException {
    long intervalMs = site.settings().interval().toMillis();
    Deadline next =
        site.clock()
            .deadlineIn(
                Duration.ofMillis(intervalMs - Math.floorMod(site.clock().wallMs(), intervalMs)));
    if (site.catalog()
        .inForce()
        .broker(site.brokerId())
        .filter(each -> each.isActive() && each.epoch() == site.catalog().brokerEpoch())
        .isEmpty()) {
      return site.clock().deadlineIn(FIRST_RETRY.dividedBy(5));
    }
    try {
      reports.settle();
      if (new Round().run(next)) {
        failures = 0;
        return next;
      }
    } catch (Catalog.Refused e) {
      // An election of the controller takes a moment, and concerns no operator.
      if (e.isTemporary() && failures < QUIET_FAILURES) {
        LOG.info(
            "Uploads are tried again, because the controller has not committed them: {}",
            e.getMessage());
      } else {
        fail(String.valueOf(e.getMessage()));
      }
    } catch (IOException e) {
      check.reset();
      fail(String.valueOf(e.getMessage()));
    }
    return next.earlier(
        site.clock().deadlineIn(FIRST_RETRY.multipliedBy(1L << Math.min(failures++, 10))));
  }

  private void fail(String reason) throws InterruptedException {
    noteProblem(reason);
    try {
      long pending = pendingBytes();
      reports.report(writer -> writer.problem(reason).pendingBytes(pending));
    } catch (IOException e) {
      LOG.debug("Cannot tell the controller that uploads fail", e);
    }
  }

  private void noteProblem(String reason) {
    if (reason.isEmpty() && !problem.isEmpty()) {
      LOG.info("Uploads work again");
    } else if (!reason.isEmpty() && (problem.isEmpty() || failures % 30 == 0)) {
      LOG.error("Records stay on local disks, and uploads are tried again: {}", reason);
    }
    problem = reason;
  }

  private final class Round {
    private final long startMs = site.clock().wallMs();
    private final ClusterImage image = site.catalog().committed();
    private final List<Claim> claims = new ArrayList<>();
    private final Set<LedPartition> failed = new HashSet<>();

    /// Whether the claims include all that the catalog holds this broker responsible for.
    private boolean isWhole = true;

    private String partitionProblem = "";

    /// Returns whether the round is complete.
    boolean run(Deadline next) throws IOException, InterruptedException {
      claim();
      OptionalLong settledMs =
          site.settings().hasBackup() ? decisions.settledMs() : OptionalLong.of(-1);
      keepBooks();
      check.ensure();
      Deadline end = site.clock().deadlineIn(LONGEST_ROUND);
      while (!site.clock().isPast(end) && append(end)) {
        // Each pass gives every partition one extent.
      }
      boolean isComplete = cover() && isWhole && settledMs.isPresent();
      long pending = isComplete ? 0 : pendingBytes();
      String lost = losses.describe();
      reports.report(
          writer -> {
            writer
                .problem(partitionProblem.isEmpty() ? lost : partitionProblem)
                .lostExtents(losses.count())
                .pendingBytes(pending);
            if (isComplete) {
              writer
                  .completeMs(startMs)
                  .seenOffset(image.offset())
                  .decidedMs(settledMs.getAsLong());
            }
          });
      noteProblem(partitionProblem);
      upkeep.survey();
      Deadline idleEnd = isComplete ? next : site.clock().deadlineIn(Duration.ZERO);
      boolean hasWorked;
      do {
        hasWorked = pass(upkeep::nextMerge, idleEnd);
        hasWorked |= pass(upkeep::nextMove, idleEnd);
      } while (hasWorked && !site.clock().isPast(idleEnd));
      try (Wave wave = new Wave(site, reports, pace, window)) {
        upkeep.moveDeleted(wave);
        reports.commit(wave.finish());
      }
      return isComplete || site.clock().isPast(end);
    }

    /// Uploads an extent for as many partitions as the catalog has room for. Returns whether there
    /// was any.
    private boolean append(Deadline end) throws IOException, InterruptedException {
      int limit = site.settings().broker().get().get(BrokerKeys.REMOTE_LOG_MAX_EXTENTS);
      List<Job> jobs = plan((claim, archive) -> claim.nextAppend(claim.in(archive)));
      if (jobs.size() > limit - site.archive().extents() && pass(upkeep::nextTightMerge, end)) {
        return true;
      }
      int room = limit - site.archive().extents();
      if (room <= 0 && !jobs.isEmpty()) {
        throw new Catalog.Refused(AlterArchive.full(limit));
      }
      return run(jobs.subList(0, Math.clamp(room, 0, jobs.size())), Deadline.NEVER);
    }

    private void claim() {
      ClusterImage opened = site.catalog().inForce();
      for (Topic topic : image.topics().all()) {
        TopicPolicy policy = null;
        for (Map.Entry<Integer, Partition> each : topic.partitions().entrySet()) {
          if (each.getValue().leader() == site.brokerId()) {
            policy = policy == null ? TopicPolicy.of(site, topic.name()) : policy;
            claim(topic, each.getKey(), each.getValue().leaderEpoch(), policy, opened);
          }
        }
      }
    }

    private void claim(Topic topic, int index, int epoch, TopicPolicy policy, ClusterImage opened) {
      Optional<Claim> claim =
          site.partitions()
              .find(topic.id(), index)
              .filter(led -> led.leaderEpoch() == epoch)
              .map(led -> Claim.of(led, policy, startMs));
      claim.ifPresent(claims::add);
      boolean isNew =
          claim.isEmpty()
              && opened.topic(topic.id()).map(known -> known.partition(index)).isEmpty();
      if (!isNew
          && claim.filter(Claim::isCurrent).isEmpty()
          && image.archive().of(topic.id(), index).coveredEpoch() == epoch) {
        isWhole = false;
      }
    }

    /// This comes first, so that retention goes on while the store is away.
    private void keepBooks() throws IOException, InterruptedException {
      Archive archive = site.archive();
      List<MetadataRecord> changes = new ArrayList<>();
      for (Claim claim : claims) {
        Optional<PartitionArchiveRecord> change =
            claim.bookkeeping(
                site, archive, !upkeep.delaysTiering(claim, claim.in(archive)), startMs);
        if (change.isPresent()) {
          new LogLosses(site).beforeChange(claim, claim.in(archive), change.get());
          changes.add(change.get());
        }
      }
      reports.commitAll(changes);
    }

    /// Notes the partitions that have caught up under a new leader, or after a pause of their
    /// uploads. Returns whether all have.
    private boolean cover() throws IOException, InterruptedException {
      Archive archive = site.archive();
      List<MetadataRecord> changes = new ArrayList<>();
      boolean isAll = true;
      for (Claim claim : claims) {
        int epoch = claim.led().leaderEpoch();
        if (claim.nextAppend(claim.in(archive)).isPresent()) {
          isAll = false;
        } else if (claim.isCurrent() && site.settings().hasBackup()) {
          PartitionArchive partition = claim.in(archive);
          boolean resumes =
              claim.policy().followsLog() && partition.completeMs() != PartitionArchive.FOLLOWS_LOG;
          if (resumes || partition.coveredEpoch() != epoch) {
            changes.add(
                Claim.changeOf(claim.led())
                    .coveredEpoch(epoch)
                    .completeMs(resumes ? PartitionArchive.FOLLOWS_LOG : -1)
                    .build());
          }
        }
      }
      reports.commitAll(changes);
      return isAll;
    }

    /// Runs one job for each partition that has one. Returns whether there was any.
    ///
    /// @param end after that, no further wave is begun
    private boolean pass(BiFunction<Claim, Archive, Optional<Job>> planner, Deadline end)
        throws IOException, InterruptedException {
      return run(plan(planner), end);
    }

    private List<Job> plan(BiFunction<Claim, Archive, Optional<Job>> planner) {
      Archive archive = site.archive();
      List<Job> jobs = new ArrayList<>();
      for (Claim claim : claims) {
        if (!claim.led().isClosed() && !failed.contains(claim.led())) {
          planner.apply(claim, archive).ifPresent(jobs::add);
        }
      }
      // If the time runs out, other partitions come first in the next round.
      Collections.rotate(jobs, jobs.isEmpty() ? 0 : site.host().entropy().nextInt(jobs.size()));
      return jobs;
    }

    private boolean run(List<Job> jobs, Deadline end) throws IOException, InterruptedException {
      Archive archive = site.archive();
      for (int done = 0; done < jobs.size() && (done == 0 || !site.clock().isPast(end)); ) {
        done += runWave(jobs.subList(done, jobs.size()), archive, end);
      }
      return !jobs.isEmpty();
    }

    /// Returns how many of the jobs it has dealt with.
    private int runWave(List<Job> jobs, Archive archive, Deadline end)
        throws IOException, InterruptedException {
      List<Job> written = new ArrayList<>();
      int count = 0;
      try (Wave wave = new Wave(site, reports, pace, window)) {
        for (int ahead = 0;
            count < jobs.size() && !wave.isFull() && (count == 0 || !site.clock().isPast(end));
            count++) {
          for (; ahead < Math.min(jobs.size(), count + INDEXES_AHEAD); ahead++) {
            Wave.extentBefore(jobs.get(ahead), of(jobs.get(ahead), archive))
                .ifPresent(site.downloads()::prefetchIndex);
          }
          if (tryAdd(wave, jobs.get(count), archive)) {
            written.add(jobs.get(count));
          }
        }
        reports.commit(wave.finish());
      }
      for (Job job : written) {
        upkeep.noteDone(job);
        // The controller has left it out if another broker leads by now.
        if (of(job, site.archive()).equals(of(job, archive))) {
          failed.add(job.led());
        }
      }
      return count;
    }

    private boolean tryAdd(Wave wave, Job job, Archive archive)
        throws IOException, InterruptedException {
      try {
        if (job.source() == Job.Source.COMPACTED) {
          new LogLosses(site).beforeReplacement(job);
        }
        wave.add(job, of(job, archive));
        return true;
      } catch (StoreFailure | Catalog.Refused e) {
        throw e;
      } catch (IOException e) {
        String reason =
            "%s cannot be uploaded from offset %d: %s"
                .formatted(job.led().name(), job.from(), e.getMessage());
        failed.add(job.led());
        if (job.source() == Job.Source.APPEND) {
          partitionProblem = job.led().isClosed() ? partitionProblem : reason;
        } else if (!upkeep.noteFailed(job)) {
          LOG.warn("An extent stays as it is for now: {}", reason);
        }
        return false;
      }
    }

    private static PartitionArchive of(Job job, Archive archive) {
      return archive.of(job.led().topicId(), job.led().name().partition());
    }
  }
}
