package io.millrace.broker.audit;

import io.millrace.broker.access.Refusal;
import io.millrace.broker.producer.NodeProducer;
import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jose4j.json.JsonUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes refusals to a topic (`access.audit.topic`): as JSON, with the user as the key. Requests
/// do not wait for the write. While the topic cannot be written to, the first refusals are kept in
/// memory, and later ones are lost.
public final class AuditTrail {
  private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);

  /// How much text a batch may have. Encoded it may take six times as much, and has to be below
  /// `max.message.bytes`: one that is too large would be refused for ever.
  private static final int MOST_TEXT = 150_000;

  /// An upper bound for the text of a refusal without its names.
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

  /// Begins to write.
  public void start() {
    task = host.tasks().start("audit trail", this::run);
  }

  /// Writes the waiting refusals, if that is possible at once.
  public void close() throws IOException {
    stopping.give();
    queue.finish();
    if (task != null) {
      task.joinOnClose();
    }
  }

  private void run() throws InterruptedException {
    while (queue.awaitItem()) {
      stopping.await(PAUSE); // others share the batch
      List<Refusal> all = queue.takeAll();
      for (int from = 0; from < all.size(); ) {
        List<Refusal> some = firstBatch(all.subList(from, all.size()));
        from += some.size();
        while (!write(some) && !stopping.await(PAUSE)) {
          // Others wait meanwhile, or are lost.
        }
      }
    }
  }

  /// The first of some refusals: as many as fit into a batch, and one at least.
  static List<Refusal> firstBatch(List<Refusal> waiting) {
    int count = 0;
    int text = 0;
    for (Refusal each : waiting) {
      text += OTHER_TEXT + 2 * each.user().length() + each.name().length();
      if (count > 0 && text > MOST_TEXT) {
        break;
      }
      count++;
    }
    return waiting.subList(0, count);
  }

  private boolean write(List<Refusal> refusals) throws InterruptedException {
    try {
      producer.produce(topic, batch(refusals));
      return true;
    } catch (IOException e) {

      LOG.warn("Refusals cannot be written to the topic {} yet: {}", topic, e.getMessage());
      return false;
    }
  }

  private static ByteBuffer batch(List<Refusal> refusals) {
    RecordBatchBuilder batch = new RecordBatchBuilder();
    for (Refusal refusal : refusals) {
      batch.append(
          refusal.timeMs(),
          refusal.user().getBytes(StandardCharsets.UTF_8),
          json(refusal).getBytes(StandardCharsets.UTF_8));
    }
    return batch.build();
  }

  private static String json(Refusal refusal) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("time", Instant.ofEpochMilli(refusal.timeMs()).toString());
    fields.put("user", refusal.user());
    fields.put("host", refusal.host());
    fields.put("operation", refusal.operation().name().toLowerCase(Locale.ROOT));
    fields.put("resource", refusal.type().name().toLowerCase(Locale.ROOT));
    fields.put("name", refusal.name());
    fields.put("reason", refusal.isDenied() ? "a rule denies it" : "no rule allows it");
    return JsonUtil.toJson(fields);
  }
}
