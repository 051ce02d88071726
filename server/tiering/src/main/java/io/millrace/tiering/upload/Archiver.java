package io.millrace.tiering.upload;

import io.millrace.host.Backoff;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.PartitionLog;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.bucket.Pace;
import io.millrace.tiering.bucket.Window;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Uploads the partitions that a broker leads, in rounds. A round notes the high watermarks,
/// uploads up to them, and reports to the controller when it began. The rest of the interval is for
/// [Rewrites]. Producers and consumers never wait for any of it.
public final class Archiver {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

  /// A round with a long backlog gives way to a new one, so that other partitions stay fresh.
  private static final Duration LONGEST_ROUND = Duration.ofMinutes(1);

  private static final Backoff.Pauses RETRIES =
      new Backoff.Pauses(Duration.ofMillis(500), Duration.ofSeconds(512));
  private static final Duration INACTIVE_PAUSE = Duration.ofMillis(100);
  private static final int QUIET_FAILURES = 4;

  private final UploadContext context;
  private final Decisions decisions;
  private final Reports reports;
  private final StoreCheck check;
  private final Rewrites rewrites;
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

  public Archiver(UploadContext context, Decisions decisions) {
    this.context = context;
    this.decisions = decisions;
    this.reports = new Reports(context);
    this.losses = new Losses(context);
    this.check = new StoreCheck(context, losses);
    this.rewrites = new Rewrites(context, losses);
    this.window = new Window(context.settings().partBytes());
    this.pace =
        new Pace(
            context.clock(),
            () ->
                context
                    .settings()
                    .broker()
                    .get()
                    .get(BrokerKeys.REMOTE_LOG_MANAGER_COPY_MAX_BYTES_PER_SECOND));
  }

  public Losses losses() {
    return losses;
  }

  /// The offset below which local retention may rely on the store: not on a bucket that looks
  /// emptied, nor on lost extents and holes, which are uploaded again from the disk.
  public long reliableEnd(PartitionLog log) {
    PartitionArchive archive = context.archive().of(log.topicId(), log.partition().partition());
    return check.isListingDue()
        ? 0
        : Math.min(
            losses.firstLost(archive, log.logStartOffset()),
            rewrites.fills().heldFrom(log, archive));
  }

  /// Why the last round has failed; empty if it has not.
  public String problem() {
    return problem;
  }

  /// Estimates the bytes that are due for upload now. Needs no round, so it grows while one hangs.
  public long pendingBytes() {
    UploadPlanner planner = context.planner();
    Map<String, TopicPolicy> policies = new HashMap<>();
    long bytes = 0;
    for (LedPartition led : context.partitions().led()) {
      TopicPolicy policy =
          policies.computeIfAbsent(led.name().topic(), name -> TopicPolicy.of(context, name));
      UploadTarget target = UploadTarget.of(led, policy, context.clock().wallMs());
      bytes += planner.nextAppend(target).map(Job::bytes).orElse(0L);
    }
    return bytes;
  }

  /// Runs a round, and returns when the next one is due. All brokers begin theirs at about the same
  /// time, since the backup is only as new as the oldest.
  public Deadline runRound() throws InterruptedException {
    long intervalMs = context.settings().interval().toMillis();
    Deadline next =
        context
            .clock()
            .deadlineIn(
                Duration.ofMillis(
                    intervalMs - Math.floorMod(context.clock().wallMs(), intervalMs)));
    if (context
        .catalog()
        .inForce()
        .broker(context.brokerId())
        .filter(each -> each.isActive() && each.epoch() == context.catalog().brokerEpoch())
        .isEmpty()) {
      return context.clock().deadlineIn(INACTIVE_PAUSE);
    }
    try {
      reports.settle();
      if (tryRound(next)) {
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
    return next.earlier(context.clock().deadlineIn(RETRIES.after(++failures)));
  }

  /// Returns whether the next round can wait until it is due.
  private boolean tryRound(Deadline next) throws IOException, InterruptedException {
    long startMs = context.clock().wallMs();
    ClusterImage image = context.catalog().committed();
    Uploader uploader = new Uploader(context, reports, rewrites, pace, window);
    UploadRound round =
        new UploadRound(
            context, reports, rewrites, uploader, RoundTargets.find(context, image, startMs));
    OptionalLong settledMs =
        context.settings().hasBackup() ? decisions.settledMs() : OptionalLong.of(-1);
    // This comes first, so that retention continues while the store is unavailable.
    round.commitBounds(startMs);
    check.ensure();
    round.commitRestarts();
    Deadline end = context.clock().deadlineIn(LONGEST_ROUND);
    round.append(end);
    boolean isComplete = round.commitCaughtUp() && settledMs.isPresent();
    long pending = isComplete ? 0 : pendingBytes();
    String problems = withLosses(uploader.problem());
    reports.report(
        writer -> {
          writer.problem(problems).lostExtents(losses.count()).pendingBytes(pending);
          if (isComplete) {
            writer.completeMs(startMs).seenOffset(image.offset()).decidedMs(settledMs.getAsLong());
          }
        });
    noteProblem(uploader.problem());
    rewrites.survey();
    round.rewrite(isComplete ? next : context.clock().deadlineIn(Duration.ZERO));
    return isComplete || context.clock().isPast(end);
  }

  private void fail(String reason) throws InterruptedException {
    noteProblem(reason);
    try {
      long pending = pendingBytes();
      String problems = withLosses(reason);
      reports.report(writer -> writer.problem(problems).pendingBytes(pending));
    } catch (IOException e) {
      LOG.debug("Cannot tell the controller that uploads fail", e);
    }
  }

  /// An upload may wait for a repair, which waits until an operator gives a lost object up.
  private String withLosses(String uploadProblem) {
    return Stream.of(uploadProblem, losses.describe())
        .filter(each -> !each.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private void noteProblem(String reason) {
    if (reason.isEmpty() && !problem.isEmpty()) {
      LOG.info("Uploads work again");
    } else if (!reason.isEmpty() && (problem.isEmpty() || failures % 30 == 0)) {
      LOG.error("Records stay on local disks, and uploads are tried again: {}", reason);
    }
    problem = reason;
  }
}
