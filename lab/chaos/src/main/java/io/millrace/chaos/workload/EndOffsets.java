package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.Pace;
import io.millrace.checker.Action;
import io.millrace.checker.Action.KeyOffset;
import io.millrace.checker.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Polls the log end offset and the last stable offset of every partition. Neither may ever
/// decrease.
final class EndOffsets implements Runnable {
  private static final long PACE_MS = 500;

  private final Session session;

  EndOffsets(Session session) {
    this.session = session;
  }

  @Override
  public void run() {
    Map<TopicPartition, OffsetSpec> question = new HashMap<>();
    session.keys().all().forEach(partition -> question.put(partition, OffsetSpec.latest()));
    try (Admin admin = session.clients().admin()) {
      while (session.isRunning() && !Thread.currentThread().isInterrupted()) {
        ask(admin, question, false);
        ask(admin, question, true);
        Pace.millis(PACE_MS);
      }
    }
  }

  private void ask(Admin admin, Map<TopicPartition, OffsetSpec> question, boolean committed) {
    int process = session.recording().nextProcess();
    long invokedNs = System.nanoTime();
    IsolationLevel level =
        committed ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    var answer = admin.listOffsets(question, new ListOffsetsOptions(level).timeoutMs(5000));
    List<KeyOffset> ends = new ArrayList<>();
    for (TopicPartition partition : session.keys().all()) {
      try {
        long end = answer.partitionResult(partition).get().offset();
        ends.add(new KeyOffset(session.keys().of(partition), end));
      } catch (ExecutionException e) {
        // No node could respond. The next round retries.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
    session
        .recording()
        .add(process, invokedNs, Event.Type.OK, new Action.EndOffsets(ends, committed));
  }
}
