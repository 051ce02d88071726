package io.millrace.listeners.pages;

import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.Pages;
import io.millrace.listeners.metrics.BoundedMetrics;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.GrafanaNames;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.metrics.TextExposition;
import java.io.IOException;
import java.io.OutputStream;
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

  /// Serves these pages, and `others` for all other paths. At an address that other machines can
  /// reach, only a browser gets the root from `others`.
  public Pages and(Pages others) {
    return request -> {
      String path = request.target().path();
      boolean isIndex =
          path.equals("/")
              && !request.sender().entrance().isLocal()
              && !request.header("accept").contains("text/html");
      // A hand-written probe reads until the connection closes.
      return isIndex || PATHS.contains(path)
          ? answer(request).with("Connection", "close")
          : others.answer(request);
    };
  }

  @Override
  public HttpReply answer(HttpRequest request) throws InterruptedException {
    if (!request.isReadOnly()) {
      return HttpReply.text(HttpReply.METHOD_NOT_ALLOWED, "This page is read-only: use GET.\n")
          .with("Allow", "GET, HEAD");
    }
    return switch (request.target().path()) {
      case "/" -> HttpReply.text(HttpReply.OK, INDEX);
      case "/metrics" -> answerMetrics(request);
      case "/healthz" -> HttpReply.text(HttpReply.OK, "The process runs.\n");
      case "/readyz" -> answerCheck(now -> now.obstacle.get(), "The node serves.");
      case "/insyncz" ->
          answerCheck(now -> now.obstacle.get().or(now.backlog), "The node is in sync.");
      default -> HttpReply.text(HttpReply.NOT_FOUND, "There is no such page. There are:\n" + INDEX);
    };
  }

  private HttpReply answerCheck(Function<Serving, Optional<String>> check, String passed) {
    Optional<String> obstacle =
        serving.map(check).orElse(Optional.of("The node is starting or stopping."));
    return HttpReply.text(
        obstacle.isEmpty() ? HttpReply.OK : HttpReply.UNAVAILABLE, obstacle.orElse(passed) + "\n");
  }

  private HttpReply answerMetrics(HttpRequest request) throws InterruptedException {
    Optional<Serving> now = serving;
    return switch (now.isEmpty() ? HttpReply.OK : now.get().access.check(request)) {
      case HttpReply.UNAUTHORIZED ->
          HttpReply.text(HttpReply.UNAUTHORIZED, "Metrics need the name and password of a user.\n")
              .with("WWW-Authenticate", BasicCredentials.CHALLENGE);
      case HttpReply.FORBIDDEN ->
          HttpReply.text(
              HttpReply.FORBIDDEN, "Metrics are for users who may DESCRIBE the cluster.\n");
      default -> HttpReply.stream(TextExposition.CONTENT_TYPE, out -> writeMetrics(now, out));
    };
  }

  private void writeMetrics(Optional<Serving> now, OutputStream out)
      throws IOException, InterruptedException {
    TextExposition page = new TextExposition(out);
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
