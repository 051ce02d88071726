package io.millrace.mirror.copy;

import io.millrace.host.Backoff;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.mirror.remote.ClusterView;
import io.millrace.mirror.remote.Source;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.message.MetadataResponse.MetadataResponsePartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The task that gives each partition of one mirror to the fetcher for its leader at the source.
public final class FetchRouter {
  private static final Logger LOG = LoggerFactory.getLogger(FetchRouter.class);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// A leader that has lost power sends no error, so the metadata are also read regularly.
  private static final Duration METADATA_AGE = Duration.ofSeconds(3);

  private final MirrorServices services;
  private final String mirror;
  private final Copies copies;
  private final Map<Integer, SourceFetcher> fetchers = new TreeMap<>();
  private final List<Tasks.Task> tasks = new ArrayList<>();
  private final AtomicBoolean isStale = new AtomicBoolean();
  private ClusterImage routed = ClusterImage.EMPTY;
  private long routedAdditions;
  private Deadline due = Deadline.NEVER;

  public FetchRouter(MirrorServices services, String mirror, Copies copies) {
    this.services = services;
    this.mirror = mirror;
    this.copies = copies;
  }

  /// Runs until it is cancelled.
  public void run() throws InterruptedException {
    Backoff backoff =
        services.backoff(LOG, "read the metadata of the source of mirror '" + mirror + "'");
    try {
      while (true) {
        try {
          routeIfDue();
          backoff.succeed();
          services.clock().sleep(PAUSE);
        } catch (IOException | RuntimeException e) {
          isStale.set(true);
          copies.of(mirror).forEach(copy -> copy.noteProblem(MirrorServices.reason(e)));
          services.clock().sleep(backoff.fail(MirrorServices.reason(e)));
        }
      }
    } finally {
      fetchers.values().forEach(SourceFetcher::stop);
      tasks.forEach(Tasks.Task::cancel);
      for (Tasks.Task task : tasks) {
        task.join();
      }
    }
  }

  private void routeIfDue() throws IOException {
    ClusterImage image = services.broker().metadata().inForce();
    long additions = copies.additions();
    boolean refreshes = isStale.getAndSet(false) || services.clock().isPast(due);
    if (!refreshes && image.hasSameLayoutAs(routed) && additions == routedAdditions) {
      return;
    }
    routed = image;
    routedAdditions = additions;
    if (refreshes || due.isNever()) {
      due = services.clock().deadlineIn(METADATA_AGE);
    }
    List<PartitionCopy> active =
        copies.of(mirror).stream().filter(copy -> copy.copying() != null).toList();
    Map<Integer, List<SourceFetcher.Assigned>> byLeader = new TreeMap<>();
    if (!active.isEmpty()) {
      Source source = services.sources().of(mirror);
      ClusterView view = refreshes ? source.refresh() : source.view();
      active.forEach(copy -> route(copy, view, byLeader));
    }
    tasks.removeIf(Tasks.Task::isDone);
    for (int broker : List.copyOf(fetchers.keySet())) {
      if (!byLeader.containsKey(broker)) {
        Objects.requireNonNull(fetchers.remove(broker)).stop();
      }
    }
    byLeader.forEach(
        (broker, partitions) -> fetchers.computeIfAbsent(broker, this::start).assign(partitions));
  }

  private void route(
      PartitionCopy copy, ClusterView view, Map<Integer, List<SourceFetcher.Assigned>> byLeader) {
    MetadataResponsePartition led = view.findLed(copy.name());
    int lastEpoch = copy.position().lastEpoch();
    if (led != null && (led.leaderEpoch() < 0 || led.leaderEpoch() >= lastEpoch)) {
      copy.noteSourceLeader(led.leaderId());
      byLeader
          .computeIfAbsent(led.leaderId(), _ -> new ArrayList<>())
          .add(new SourceFetcher.Assigned(copy, led.leaderEpoch()));
      return;
    }
    copy.noteProblem(
        led == null
            ? "it has no leader at the source"
            : "the source is at leader epoch %d, but had reached %d. If that stays, the topic was recreated there: purge it here"
                .formatted(led.leaderEpoch(), lastEpoch));
    due = due.earlier(services.clock().deadlineIn(Duration.ofSeconds(1)));
  }

  private SourceFetcher start(int broker) {
    SourceFetcher fetcher = new SourceFetcher(services, mirror, broker, () -> isStale.set(true));
    // A fetcher writes files, which would block the carrier of a virtual thread.
    tasks.add(
        services.host().tasks().startDedicated("mirror-" + mirror + "-" + broker, fetcher::run));
    return fetcher;
  }
}
