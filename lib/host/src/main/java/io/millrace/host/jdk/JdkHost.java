package io.millrace.host.jdk;

import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.host.Entropy;
import io.millrace.host.Host;
import io.millrace.host.Http;
import io.millrace.host.Net;
import io.millrace.host.Stores;
import io.millrace.host.Tasks;

/// The real machine: system clocks, virtual threads, files and sockets of the JDK.
public final class JdkHost implements Host {
  private final Clock clock = new JdkClock();
  private final Entropy entropy = new JdkEntropy();
  private final JdkTasks tasks;
  private final Disk disk = new JdkDisk();
  private final Net net;

  public JdkHost(FailureHandler failureHandler) {
    this(failureHandler, JdkNet.BACKLOG);
  }

  /// A host for short-lived programs. It uses no virtual threads: once they have waited on a
  /// socket, the JVM takes 0.3 s to exit.
  public static JdkHost brief(FailureHandler failureHandler) {
    return new JdkHost(new JdkTasks(failureHandler, true), JdkNet.BACKLOG);
  }

  /// Starts the threads that carry virtual ones, so that a later shortage of threads cannot stall
  /// them. A server calls this once.
  public static void reserveThreads() throws InterruptedException {
    Carriers.reserve();
  }

  /// A host with a custom accept backlog per listener.
  public JdkHost(FailureHandler failureHandler, int backlog) {
    this(new JdkTasks(failureHandler, false), backlog);
  }

  private JdkHost(JdkTasks tasks, int backlog) {
    this.tasks = tasks;
    this.net = new JdkNet(backlog);
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public Entropy entropy() {
    return entropy;
  }

  @Override
  public Tasks tasks() {
    return tasks;
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public Net net() {
    return net;
  }

  @Override
  public Http http() {
    return new JdkHttp();
  }

  @Override
  public Stores stores() {
    return new JdkStores(this, tasks.failureHandler());
  }

  /// Keeps the carriers of virtual threads within a tight limit of threads. A server calls this
  /// before it starts any task.
  public static void limitCarriers() {
    Carriers.limit();
  }
}
