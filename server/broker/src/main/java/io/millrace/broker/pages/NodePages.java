package io.millrace.broker.pages;

import io.millrace.broker.metrics.BoundedMetrics;
import io.millrace.broker.metrics.Exposition;
import io.millrace.broker.metrics.GrafanaNames;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.broker.metrics.TextExposition;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.Pages;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// The HTTP pages of a node: metrics and health. They are served before the node serves clients,
/// since recovery may take long.
public final class NodePages implements Pages, MetricSource {
  private static final String INDEX =
      """
      /metrics   metrics for Prometheus
      /healthz   whether the process runs
      /readyz    whether the node serves
      /insyncz   whether it serves and has caught up
      """;

  private static final Set<String> PATHS = Set.of("/metrics", "/healthz", "/readyz", "/insyncz");

  private final MetricSource process;
  private final boolean hasGrafanaNames;
  private final int maxSeries;

  /// Present while the parts of the node run.
  private volatile Optional<Serving> serving = Optional.empty();

  /// @param obstacle the reason why the node is not serving, if any
  /// @param backlog what a serving node has yet to catch up with, if anything
  private record Serving(
      List<MetricSource> metrics,
      PageAccess access,
      Supplier<Optional<String>> obstacle,
      Supplier<Optional<String>> backlog) {}

  /// Pages without a limit on the number of series.
  public NodePages(MetricSource process, boolean hasGrafanaNames) {
    this(process, hasGrafanaNames, Integer.MAX_VALUE);
  }

  /// @param process the metrics of the process
  /// @param hasGrafanaNames whether some metrics are written under a second name
  /// @param maxSeries `metrics.max.series`
  public NodePages(MetricSource process, boolean hasGrafanaNames, int maxSeries) {
    this.maxSeries = maxSeries;
    this.process = process;
    this.hasGrafanaNames = hasGrafanaNames;
  }

  /// Shows the metrics and the health of the parts, which have started.
  public void begin(
      List<MetricSource> metrics,
      PageAccess access,
      Supplier<Optional<String>> obstacle,
      Supplier<Optional<String>> backlog) {
    serving = Optional.of(new Serving(metrics, access, obstacle, backlog));
  }

  /// The parts are about to close.
  public void end() {
    serving = Optional.empty();
  }

  /// Serves these pages, and `others` for all other paths.
  public Pages and(Pages others) {
    return (request, reply) ->
        (PATHS.contains(request.path()) ? this : others).answer(request, reply);
  }

  @Override
  public void answer(HttpRequest request, HttpReply reply)
      throws IOException, InterruptedException {
    if (!request.isReadOnly()) {
      reply.refuseMethod();
      return;
    }
    switch (request.path()) {
      case "/" -> reply.text(HttpReply.OK, INDEX);
      case "/metrics" -> answerMetrics(request, reply);
      case "/healthz" -> reply.text(HttpReply.OK, "The process runs.\n");
      case "/readyz" -> answerCheck(reply, now -> now.obstacle.get(), "The node serves.");
      case "/insyncz" ->
          answerCheck(reply, now -> now.obstacle.get().or(now.backlog), "The node is in sync.");
      default -> reply.text(HttpReply.NOT_FOUND, "There is no such page. There are:\n" + INDEX);
    }
  }

  private void answerCheck(
      HttpReply reply, Function<Serving, Optional<String>> check, String passed)
      throws IOException {
    Optional<String> obstacle =
        serving.map(check).orElse(Optional.of("The node is starting or stopping."));
    reply.text(
        obstacle.isEmpty() ? HttpReply.OK : HttpReply.UNAVAILABLE, obstacle.orElse(passed) + "\n");
  }

  private void answerMetrics(HttpRequest request, HttpReply reply)
      throws IOException, InterruptedException {
    Optional<Serving> now = serving;
    switch (now.isEmpty() ? HttpReply.OK : now.get().access.check(request)) {
      case HttpReply.UNAUTHORIZED ->
          reply.text(HttpReply.UNAUTHORIZED, "Metrics need the name and password of a user.\n");
      case HttpReply.FORBIDDEN ->
          reply.text(HttpReply.FORBIDDEN, "Metrics are for users who may DESCRIBE the cluster.\n");
      default -> writeMetrics(now, reply);
    }
  }

  private void writeMetrics(Optional<Serving> now, HttpReply reply)
      throws IOException, InterruptedException {
    TextExposition page = new TextExposition(reply.stream(TextExposition.CONTENT_TYPE));
    if (hasGrafanaNames) {
      GrafanaNames both = new GrafanaNames(page);
      writeTo(both, now);
      both.end();
    } else {
      writeTo(page, now);
    }
    page.close();
  }

  /// All metrics of the node.
  @Override
  public void writeTo(Exposition page) throws IOException, InterruptedException {
    writeTo(page, serving);
  }

  private void writeTo(Exposition page, Optional<Serving> now)
      throws IOException, InterruptedException {
    process.writeTo(page);
    new BoundedMetrics(now.map(Serving::metrics).orElse(List.of()), maxSeries).writeTo(page);
  }
}
