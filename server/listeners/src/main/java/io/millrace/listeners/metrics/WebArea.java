package io.millrace.listeners.metrics;

import java.util.List;
import java.util.Map;

/// What an HTTP request is for. Metrics have it in place of the path, which clients choose.
public enum WebArea {
  CONSOLE,
  RECORDS,
  QUEUES,
  REGISTRY,
  CATALOG,
  METRICS,
  HEALTH,
  OTHER;

  /// Returns the area of a path, without loading the pages that serve it.
  ///
  /// @param ofFeatures by the first segments of the features' paths
  public static WebArea of(List<String> path, Map<String, WebArea> ofFeatures) {
    String head = path.isEmpty() ? "" : path.getFirst();
    return switch (head) {
      case "metrics" -> METRICS;
      case "healthz", "readyz", "insyncz" -> HEALTH;
      case "topics", "v3", "brokers" -> RECORDS;
      case "queues" -> QUEUES;
      case "", "api" -> CONSOLE;
      default -> ofFeatures.getOrDefault(head, path.size() == 1 && isAsset(head) ? CONSOLE : OTHER);
    };
  }

  private static boolean isAsset(String name) {
    return name.endsWith(".js") || name.endsWith(".css") || name.endsWith(".svg");
  }
}
