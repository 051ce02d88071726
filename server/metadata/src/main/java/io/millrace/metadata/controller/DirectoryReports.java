package io.millrace.metadata.controller;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.controller.node.ReportDirectories;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the log directory reports from heartbeats in the metadata ([ReportDirectories]).
///
/// A new impairment is recorded at once, and so is the stamp of a broker that is about to be
/// unfenced. The stamps of active brokers change constantly, so they are batched. Every node reads
/// every record, so the interval between batches grows with the cluster.
///
/// The heartbeat of a broker in service never waits here: a client's decision may take longer than
/// a session.
final class DirectoryReports {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryReports.class);
  private static final Duration PAUSE_PER_BROKER = Duration.ofMillis(50);

  /// Brokers raise their stamps twice a second, and each commit costs every voter several fsyncs,
  /// which producers wait behind.
  private static final Duration MIN_PAUSE = Duration.ofMillis(350);

  private final Clock clock;
  private final Tasks tasks;
  private final ControllerRuntime controller;

  /// The brokers whose new impairment a task is proposing.
  private final Set<Integer> inProgress = ConcurrentHashMap.newKeySet();

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final TreeMap<Integer, ReportDirectories.Report> waiting = new TreeMap<>();

  @GuardedBy("lock")
  private Deadline nextRound;

  DirectoryReports(Host host, ControllerRuntime controller) {
    this.clock = host.clock();
    this.tasks = host.tasks();
    this.controller = controller;
    this.nextRound = clock.deadlineIn(Duration.ZERO);
  }

  /// Handles the report in a heartbeat. Does not wait for the commit: a lost or skipped report is
  /// repeated by the next heartbeat.
  void take(ReportDirectories.Report report) throws CommandFailedException {
    ClusterImage image = controller.image();
    int broker = report.brokerId();
    List<DirectoryStatus> news = report.updates(image);
    boolean isImpairmentNew = image.nodes().storageOf(broker).differsInImpairment(news);
    if (isImpairmentNew) {
      LOG.info(
          "Broker {} reports a change of its log directories, and leaders are chosen again: {}",
          broker,
          news.stream().map(each -> each.id() + " " + each.impairment()).toList());
    }
    if (image.broker(broker).filter(Broker::fenced).isPresent()) {
      proposeWith(report); // The decision to unfence it is committed after this.
    } else if (!isImpairmentNew) {
      batch(report, !news.isEmpty());
    } else if (inProgress.add(broker)) {
      tasks.startDedicated("directories of broker " + broker, () -> proposeImpairment(report));
    }
  }

  private void batch(ReportDirectories.Report report, boolean hasNews)
      throws CommandFailedException {
    if (!lock.tryLock()) {
      return;
    }
    try {
      note(report, hasNews);
      if (!waiting.isEmpty() && clock.isPast(nextRound) && controller.tryPropose(command())) {
        endRound();
      }
    } catch (CommandFailedException e) {
      endRound(); // The reports may be outdated when this node leads again.
      throw e;
    } finally {
      lock.unlock();
    }
  }

  private void proposeImpairment(ReportDirectories.Report report) {
    try {
      proposeWith(report);
    } catch (CommandFailedException e) {
      LOG.warn(
          "The log directories of broker {} could not be recorded yet: {}",
          report.brokerId(),
          e.getMessage());
    } finally {
      inProgress.remove(report.brokerId());
    }
  }

  private void proposeWith(ReportDirectories.Report report) throws CommandFailedException {
    lock.lock();
    try {
      note(report, !report.updates(controller.image()).isEmpty());
      propose();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void note(ReportDirectories.Report report, boolean hasNews) {
    if (hasNews) {
      waiting.put(report.brokerId(), report);
    } else {
      waiting.remove(report.brokerId());
    }
  }

  /// Proposes the pending reports, because a registration is checked against them.
  void propose() throws CommandFailedException {
    lock.lock();
    try {
      if (!waiting.isEmpty()) {
        ReportDirectories command = command();
        endRound();
        var _ = controller.propose(command);
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private ReportDirectories command() {
    return new ReportDirectories(List.copyOf(waiting.values()));
  }

  @GuardedBy("lock")
  private void endRound() {
    waiting.clear();
    Duration pause = PAUSE_PER_BROKER.multipliedBy(controller.image().brokers().size());
    nextRound = clock.deadlineIn(pause.compareTo(MIN_PAUSE) > 0 ? pause : MIN_PAUSE);
  }
}
