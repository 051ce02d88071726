package io.millrace.mirror.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.mirror.copy.Copies;
import io.millrace.mirror.copy.FetchRouter;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.sync.Steward;
import io.millrace.protocol.message.ProbeMirrorResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// Starts and ends the tasks of mirrors as the metadata change. A broker without mirrors has none.
final class Workers {
  private final MirrorServices services;
  private final Copies copies;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<String, List<Tasks.Task>> routers = new TreeMap<>();

  @GuardedBy("lock")
  private final Map<String, List<Tasks.Task>> stewardTasks = new TreeMap<>();

  @GuardedBy("lock")
  private final List<Tasks.Task> ending = new ArrayList<>();

  @GuardedBy("lock")
  private boolean isClosed;

  private final Map<String, Steward> stewards = new ConcurrentHashMap<>();

  Workers(MirrorServices services, Copies copies) {
    this.services = services;
    this.copies = copies;
  }

  void follow(ClusterImage image) {
    lock.lock();
    try {
      Set<String> mirrors = isClosed ? Set.of() : image.mirrors().byName().keySet();
      if (mirrors.isEmpty() && routers.isEmpty()) {
        return;
      }
      Set<String> own = Steward.broker(image) == services.broker().node().id() ? mirrors : Set.of();
      ending.removeIf(Tasks.Task::isDone);
      stewards.keySet().retainAll(own);
      keep(
          routers,
          mirrors,
          name ->
              List.of(
                  services
                      .host()
                      .tasks()
                      .start("mirror-" + name, new FetchRouter(services, name, copies)::run)));
      keep(
          stewardTasks,
          own,
          name -> stewards.computeIfAbsent(name, _ -> new Steward(services, name)).start());
      services.sources().closeOutdated();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void keep(
      Map<String, List<Tasks.Task>> running,
      Set<String> wanted,
      Function<String, List<Tasks.Task>> start) {
    for (Map.Entry<String, List<Tasks.Task>> each : running.entrySet()) {
      if (!wanted.contains(each.getKey())) {
        each.getValue().forEach(Tasks.Task::cancel);
        ending.addAll(each.getValue());
      }
    }
    running.keySet().retainAll(wanted);
    wanted.forEach(name -> running.computeIfAbsent(name, start));
  }

  /// What the steward of a mirror reports; nothing if it is another broker.
  ProbeMirrorResponse report(String mirror) {
    Steward steward = stewards.get(mirror);
    return steward == null ? ProbeMirrorResponse.builder().build() : steward.report();
  }

  void close() throws InterruptedException {
    List<Tasks.Task> all;
    lock.lock();
    try {
      isClosed = true;
      follow(ClusterImage.EMPTY);
      all = List.copyOf(ending);
    } finally {
      lock.unlock();
    }
    services.sources().close();
    for (Tasks.Task task : all) {
      task.join();
    }
  }
}
