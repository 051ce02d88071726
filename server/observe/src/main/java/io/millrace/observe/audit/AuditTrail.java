package io.millrace.observe.audit;

import io.millrace.cluster.producer.NodeProducer;
import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.listeners.access.Denial;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes denied operations to a topic (`access.audit.topic`) as JSON, keyed by user. Requests do
/// not wait for the write. While the topic is unwritable, the first denials are kept in memory and
/// later ones are lost.
public final class AuditTrail {
  private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);

  /// The maximum text in a batch. Encoding may grow it sixfold, and the result must stay below
  /// `max.message.bytes`: an oversized batch would be rejected forever.
  private static final int MAX_TEXT = 150_000;

  /// An upper bound for the text of a denial, excluding its names.
  private static final int OTHER_TEXT = 200;

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Host host;
  private final String topic;
  private final AuditQueue queue;
  private final NodeProducer producer;

  private final StopSignal stopping;
  private Tasks.@Nullable Task task;

  public AuditTrail(Host host, AuditQueue queue, NodeProducer producer) {

    this.host = host;
    this.topic = queue.topic();
    this.queue = queue;
    this.producer = producer;

    this.stopping = new StopSignal(host.clock());
  }

  /// Starts writing.
  public void start() {
    task = host.tasks().start("audit trail", this::run);
  }

  /// Writes the queued denials, if that is possible at once.
  public void close() throws IOException {
    stopping.give();
    queue.finish();
    if (task != null) {
      task.joinOnClose();
    }
  }

  private void run() throws InterruptedException {
    while (queue.awaitItem()) {
      stopping.await(PAUSE); // lets more denials join the batch
      List<Denial> all = queue.takeAll();
      for (int from = 0; from < all.size(); ) {
        List<Denial> some = firstBatch(all.subList(from, all.size()));
        from += some.size();
        while (!write(some) && !stopping.await(PAUSE)) {
          // Meanwhile, further denials are queued or lost.
        }
      }
    }
  }

  /// Returns as many of the first denials as fit into a batch, and at least one.
  static List<Denial> firstBatch(List<Denial> waiting) {
    int count = 0;
    int text = 0;
    for (Denial each : waiting) {
      text += OTHER_TEXT + 2 * each.user().length() + each.name().length();
      if (count > 0 && text > MAX_TEXT) {
        break;
      }
      count++;
    }
    return waiting.subList(0, count);
  }

  private boolean write(List<Denial> refusals) throws InterruptedException {
    try {
      producer.produce(topic, batch(refusals));
      return true;
    } catch (IOException e) {

      LOG.warn("Denials cannot be written to the topic {} yet: {}", topic, e.getMessage());
      return false;
    }
  }

  private static ByteBuffer batch(List<Denial> refusals) {
    RecordBatchBuilder batch = new RecordBatchBuilder();
    for (Denial refusal : refusals) {
      batch.append(
          refusal.timeMs(),
          refusal.user().getBytes(StandardCharsets.UTF_8),
          DenialJson.of(refusal).getBytes(StandardCharsets.UTF_8));
    }
    return batch.build();
  }
}
