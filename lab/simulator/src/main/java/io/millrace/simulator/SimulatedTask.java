package io.millrace.simulator;

import io.millrace.host.Tasks;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.Executor;

/// A virtual thread of a node. The scheduler resumes it when its turn comes.
final class SimulatedTask implements Tasks.Task, Executor {
  private final Scheduler scheduler;
  private final Node node;
  private final long id;
  private final String name;
  private final String fullName;
  private final Tasks.Body body;
  private final Thread thread;
  private final Waiters joiners = new Waiters();
  private boolean cancelled;
  private boolean done;
  private boolean abandoned;

  SimulatedTask(Scheduler scheduler, Node node, long id, String name, Tasks.Body body) {
    this.scheduler = scheduler;
    this.node = node;
    this.id = id;
    this.name = name;
    this.fullName = node.name() + "/" + name;
    this.body = body;
    this.thread = SimulatedThreads.create(this, fullName, this::run);
  }

  private void run() {
    try {
      body.run();
    } catch (InterruptedException | ClosedChannelException e) {
      if (!cancelled) {
        failed(e);
      }
    } catch (IOException | RuntimeException | Error e) {
      failed(e);
    } finally {
      done = true;
      scheduler.ended(this);
      joiners.wakeAll();
    }
  }

  private void failed(Throwable cause) {
    if (!node.endsBy(cause)) {
      scheduler.taskFailed(this, cause);
    }
  }

  void start() {
    thread.start();
  }

  /// Called by the JDK when the thread is runnable. Running `continuation` resumes it.
  @Override
  public void execute(Runnable continuation) {
    if (!abandoned) {
      scheduler.ready(this, continuation);
    }
  }

  /// Ensures that the task never resumes, because its node has gone down.
  void abandon() {
    abandoned = true;
  }

  Node node() {
    return node;
  }

  long id() {
    return id;
  }

  Thread thread() {
    return thread;
  }

  /// The node name and the task name.
  String fullName() {
    return fullName;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void cancel() {
    cancelled = true;
    if (!done && !abandoned) {
      thread.interrupt();
    }
  }

  @Override
  public void join() throws InterruptedException {
    while (!done) {
      joiners.await();
    }
  }

  @Override
  public boolean isDone() {
    return done;
  }
}
