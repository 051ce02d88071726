package io.millrace.tables.work;

import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives each table its turns, the one that has waited longest first. No task runs until a table
/// exists.
public final class Workers {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  private static final Backoff.Pauses PAUSES =
      new Backoff.Pauses(Duration.ofMillis(500), Duration.ofSeconds(10));

  /// A shorter wait for the store is part of every start.
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final TableServices services;
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final List<Tasks.Task> tasks = new ArrayList<>();

  /// By topic id, or by table id for a dropped table.
  private final Map<Uuid, Job> jobs = new ConcurrentSkipListMap<>();

  private long provingTicket = -1;
  private volatile boolean isClosed;

  private final class Job {
    final Uuid id;
    final Progress progress = new Progress(clock.nanos());
    final Backoff backoff;
    final Deadline patience = clock.deadlineIn(PATIENCE);

    /// These two are guarded by the lock.
    long dueNanos = clock.nanos();

    boolean isRunning;

    Job(Uuid id, String topic) {
      this.id = id;
      this.backoff =
          new Backoff(
              clock,
              new Backoff.Log(LOG::debug, LOG::info, LOG::warn),
              "advance table " + topic,
              PAUSES);
    }
  }

  public Workers(TableServices services) {
    this.services = services;
    this.clock = services.clock();
  }

  public Optional<Progress> progress(Uuid id) {
    return Optional.ofNullable(jobs.get(id)).map(job -> job.progress);
  }

  /// The topics whose own settings ask for a table.
  public static List<Topic> enabledTopics(ClusterImage image) {
    List<Topic> topics = new ArrayList<>();
    image
        .settings()
        .byResource()
        .forEach(
            (resource, values) -> {
              String value = values.get(TopicKeys.TABLE_ENABLE.name());
              if (resource.type() == ConfigResource.Type.TOPIC
                  && value != null
                  && Boolean.parseBoolean(value.strip())) {
                image.topic(resource.name()).ifPresent(topics::add);
              }
            });
    return topics;
  }

  /// The first image must have all that was committed before this broker started.
  @SuppressWarnings("ReferenceEquality") // unchanged parts of an image are the same objects
  public void follow(ImageDelta delta) {
    ClusterImage image = delta.after();
    if (provingTicket < 0) {
      long ticket = image.archive().state().sequence();
      // Only a new cluster can have no files of another history.
      provingTicket = ticket == 0 && image.tables().byId().isEmpty() ? 0 : ticket + 2;
    }
    if (delta.changedConfigs().isEmpty()
        && delta.deletedTopics().isEmpty()
        && delta.before().tables() == image.tables()) {
      return;
    }
    SortedMap<Uuid, String> wanted = new TreeMap<>();
    enabledTopics(image).forEach(topic -> wanted.put(topic.id(), topic.name()));
    for (TableRecord table : image.tables().byId().values()) {
      wanted.put(table.isDropped() ? table.id() : table.topicId(), table.topic());
    }
    lock.lock();
    try {
      jobs.keySet().retainAll(wanted.keySet());
      wanted.forEach(
          (id, topic) -> {
            Job job = jobs.computeIfAbsent(id, _ -> new Job(id, topic));
            if (delta.changedConfigs().contains(ConfigResource.topic(topic))
                || !hasBegun(delta.before(), id).equals(hasBegun(image, id))) {
              job.dueNanos = clock.nanos();
              changed.signal();
            }
          });
      changed.signal();
      while (!isClosed && tasks.size() < Math.min(jobs.size(), TableServices.WORKERS)) {
        Turn turn = new Turn(services, provingTicket);
        // Conversion would hold a carrier thread that connections need.
        tasks.add(services.host().tasks().startDedicated("tables", () -> work(turn)));
      }
    } finally {
      lock.unlock();
    }
  }

  /// Empty if the topic has no table.
  private static Optional<Boolean> hasBegun(ClusterImage image, Uuid topicId) {
    return image.tables().ofTopic(topicId).map(Tables::hasBegun);
  }

  private void work(Turn turn) throws InterruptedException {
    while (!isClosed) {
      Job job = take();
      long beganNanos = clock.nanos();
      long dueNanos;
      try {
        dueNanos = beganNanos + turn.run(job.id, job.progress).toNanos();
        job.backoff.succeed();
        job.progress.problem = "";
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        // No table, file or record may stop the broker, or another table.
        dueNanos = clock.nanos() + fail(job, e).toNanos();
      }
      lock.lock();
      try {
        job.isRunning = false;
        job.dueNanos = job.dueNanos - beganNanos > 0 ? job.dueNanos : dueNanos;
      } finally {
        lock.unlock();
      }
    }
  }

  private Duration fail(Job job, Throwable failure) {
    if (isClosed || (failure instanceof Turn.NotYet && !clock.isPast(job.patience))) {
      return PAUSES.first();
    }
    String reason = failure instanceof IOException ? failure.getMessage() : null;
    if (reason == null && job.progress.problem.isEmpty()) {
      LOG.warn("The work for a table has failed", failure);
    }
    Duration pause = job.backoff.fail(reason == null ? failure.toString() : reason);
    String problem = job.backoff.problem();
    job.progress.problem = problem == null ? "" : problem;
    return pause;
  }

  private Job take() throws InterruptedException {
    lock.lock();
    try {
      while (true) {
        Job first = null;
        for (Job job : jobs.values()) {
          first =
              !job.isRunning && (first == null || job.dueNanos - first.dueNanos < 0) ? job : first;
        }
        long waitNanos = first == null ? PATIENCE.toNanos() : first.dueNanos - clock.nanos();
        if (first != null && waitNanos <= 0) {
          first.isRunning = true;
          // Another worker may be waiting for this job, or for none.
          changed.signal();
          return first;
        }
        var _ = clock.await(lock, changed, clock.deadlineIn(Duration.ofNanos(waitNanos)));
      }
    } finally {
      lock.unlock();
    }
  }

  public void close() throws InterruptedException {
    List<Tasks.Task> running;
    lock.lock();
    try {
      isClosed = true;
      running = List.copyOf(tasks);
    } finally {
      lock.unlock();
    }
    running.forEach(Tasks.Task::cancel);
    for (Tasks.Task task : running) {
      task.join();
    }
  }
}
