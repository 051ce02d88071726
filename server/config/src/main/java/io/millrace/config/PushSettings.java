package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Where this node pushes its metrics to.
///
/// @param collector accepts OpenTelemetry metrics over HTTP
/// @param headers the HTTP request headers, such as a token
public record PushSettings(URI collector, Map<String, String> headers, Duration interval) {
  private static final List<String> SCHEMES = List.of("http", "https");

  private static final int HIGHEST_PORT = 65_535;

  /// The path for metrics, appended to the configured OpenTelemetry base address.
  private static final String PATH = "/v1/metrics";

  static Optional<PushSettings> of(ServerProperties properties) {
    Config config = properties.config();
    String collector = config.find(BrokerKeys.OTEL_EXPORTER_OTLP_ENDPOINT).orElse("").strip();
    if (collector.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new PushSettings(
            collector(properties, collector),
            headers(config.find(BrokerKeys.OTEL_EXPORTER_OTLP_HEADERS).orElse("")),
            config.get(BrokerKeys.OTEL_METRIC_EXPORT_INTERVAL)));
  }

  private static URI collector(ServerProperties properties, String text) {
    try {
      URI uri = URI.create(text);
      if (uri.getHost() != null
          && SCHEMES.contains(uri.getScheme())
          && uri.getPort() <= HIGHEST_PORT) {
        String path = uri.getRawPath().replaceFirst("/+$", "");
        return uri.resolve(path.endsWith(PATH) ? path : path + PATH);
      }
    } catch (IllegalArgumentException e) {
      // rejected below
    }
    throw properties.invalidValue(
        BrokerKeys.OTEL_EXPORTER_OTLP_ENDPOINT, "must be a URL such as http://collector:4318");
  }

  /// Reads `name=value,name=value`, with percent-encoding.
  private static Map<String, String> headers(String text) {
    TreeMap<String, String> headers = new TreeMap<>();
    for (String header : text.split(",", -1)) {
      int equals = header.indexOf('=');
      if (equals > 0) {
        headers.put(
            header.substring(0, equals).strip(), decoded(header.substring(equals + 1).strip()));
      }
    }
    return headers;
  }

  private static String decoded(String value) {
    try {
      return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return value; // a literal percent sign
    }
  }
}
