package io.millrace.observe.telemetry;

import io.millrace.cluster.Part;
import io.millrace.config.PushSettings;
import io.millrace.host.BrokenStateError;
import io.millrace.host.Host;
import io.millrace.host.Periodic;
import io.millrace.http.WebCall;
import io.millrace.listeners.metrics.MetricSource;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodically pushes the metrics of this node to an OpenTelemetry collector.
public final class MetricPusher implements Part {
  private static final Logger LOG = LoggerFactory.getLogger(MetricPusher.class);

  private final Host host;
  private final PushSettings settings;
  private final Map<String, String> resource;
  private final MetricSource metrics;
  private final long startMs;
  private final Periodic task;
  private boolean hasFailed;

  /// @param nodeId identifies this node to the collector
  public MetricPusher(Host host, PushSettings settings, int nodeId, MetricSource metrics) {
    this.host = host;
    this.settings = settings;
    this.resource = new TreeMap<>();
    resource.put("service.name", "millrace");
    resource.put("service.instance.id", Integer.toString(nodeId));
    this.metrics = metrics;
    this.startMs = host.clock().wallMs();
    this.task = new Periodic(host, "metrics to " + settings.collector().getHost());
  }

  @Override
  public void start() {
    task.start(settings.interval(), this::runRound);
  }

  private void runRound() throws InterruptedException {
    try {
      push();
      if (hasFailed) {
        LOG.info("{} accepts metrics again", settings.collector());
      }
      hasFailed = false;
    } catch (IOException e) {
      note(String.valueOf(e.getMessage()));
    } catch (BrokenStateError e) {
      throw e;
    } catch (RuntimeException | Error e) {
      note(e.toString()); // a failed push must not stop the node
    }
  }

  private void note(String reason) {
    if (!hasFailed) {
      LOG.warn("{} does not accept metrics: {}", settings.collector(), reason);
    }
    hasFailed = true;
  }

  private void push() throws IOException, InterruptedException {
    Map<String, String> headers = new TreeMap<>(settings.headers());
    headers.put("Content-Type", "application/x-protobuf");
    OtlpExposition page =
        new OtlpExposition(
            resource,
            startMs,
            host.clock().wallMs(),
            message -> {
              var _ = new WebCall(host, settings.collector()).post(headers, message);
            });
    metrics.writeTo(page);
    page.send();
  }

  @Override
  public void close() {
    task.stop();
  }
}
