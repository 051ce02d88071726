package io.millrace.storage.file;

import io.millrace.host.Mailbox;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// A pool of tasks that run jobs in parallel for another task. They start on first use. Only one
/// task at a time may use this object.
public final class Helpers {
  /// A job whose failure does not affect the others.
  public interface Job {
    void run() throws IOException;
  }

  private final Tasks tasks;
  private final String name;
  private final Consumer<IOException> onFailure;
  private final Mailbox<Work> shared = new Mailbox<>();
  private final List<Tasks.Task> started = new ArrayList<>();

  /// @param onFailure called for each failed job, on the task that ran it
  public Helpers(Tasks tasks, String name, Consumer<IOException> onFailure) {
    this.tasks = tasks;
    this.name = name;
    this.onFailure = onFailure;
  }

  /// A queue of jobs, from which each task takes the next until none is left.
  public final class Work {
    private final List<Job> jobs;
    private final AtomicInteger taken = new AtomicInteger();
    private final AtomicInteger unfinished;
    private final Semaphore finished = new Semaphore(0);

    private Work(List<Job> jobs) {
      this.jobs = jobs;
      this.unfinished = new AtomicInteger(jobs.size());
    }

    private void takePart() {
      for (int i = taken.getAndIncrement(); i < jobs.size(); i = taken.getAndIncrement()) {
        try {
          jobs.get(i).run();
        } catch (IOException e) {
          onFailure.accept(e);
        } finally {
          if (unfinished.decrementAndGet() == 0) {
            finished.release();
          }
        }
      }
    }

    /// Runs jobs on the calling task too, until all are done. Like the jobs, this cannot be
    /// interrupted.
    public void finish() {
      takePart();
      if (!isDone()) {
        finished.acquireUninterruptibly();
      }
    }

    public boolean isDone() {
      return unfinished.get() == 0;
    }
  }

  /// Starts running jobs, with at most `most` helpers.
  public Work begin(List<Job> jobs, int most) {
    Work work = new Work(jobs);
    int count = Math.min(jobs.size(), most);
    while (started.size() < count) {
      started.add(tasks.startDedicated(name + started.size(), this::help));
    }
    for (int i = 0; i < count; i++) {
      shared.put(work);
    }
    return work;
  }

  private void help() throws InterruptedException {
    for (Work work = shared.take(); work != null; work = shared.take()) {
      work.takePart();
    }
  }

  /// Waits until all work is done.
  public void stop() throws IOException {
    shared.finish();
    for (Tasks.Task helper : started) {
      helper.joinOnClose();
    }
  }
}
