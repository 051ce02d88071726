package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeHistoryRequest;
import io.millrace.protocol.message.DescribeHistoryResponse;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;

/// Merges the histories of all brokers. Rates and records add up; of times, the longest counts.
final class Charts {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private record Name(String metric, String subject, int partition) {}

  private Charts() {}

  /// Sends a line with the times, and then one for each series.
  static void write(Client client, Parameters given, Lines lines) throws IOException {
    DescribeHistoryRequest request =
        DescribeHistoryRequest.builder()
            .kind(given.text("kind"))
            .subject(given.text("subject", ""))
            .seconds(given.number("seconds", 900))
            .build();
    int only = given.number("node", -1);
    List<DescribeHistoryResponse> responses = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    for (Broker node : Broker.all(client)) {
      if (only >= 0 && only != node.id()) {
        continue;
      }
      try {
        if (node.isDown()) {
          problems.add("Broker " + node.id() + " is down, so its history is missing.");
        } else {
          var response =
              (DescribeHistoryResponse)
                  Machinery.of(client)
                      .once(
                          node.endpoint(),
                          VersionedRequest.of(ApiKey.DESCRIBE_HISTORY, 0, request),
                          client.in(TIMEOUT));
          ClientException.Refused.ensureDone(
              "reading the history", response.errorCode(), response.errorMessage());
          responses.add(response);
        }
      } catch (IOException e) {
        problems.add(
            "Broker "
                + node.id()
                + (e instanceof UnsupportedApiException
                    ? " keeps no history."
                    : " does not respond."));
      }
    }
    int leftOut = responses.stream().mapToInt(DescribeHistoryResponse::leftOut).sum();
    if (leftOut > 0) {
      problems.add(leftOut + " series are left out.");
    }
    // A broker that is a step behind would show as a drop.
    long newest = responses.stream().mapToLong(DescribeHistoryResponse::endMs).max().orElse(0);
    long stepMs = responses.isEmpty() ? 1 : responses.getFirst().stepMs();
    long endMs =
        responses.stream()
            .mapToLong(DescribeHistoryResponse::endMs)
            .filter(end -> end >= newest - stepMs)
            .min()
            .orElse(0);
    lines.add(
        new JsonLine()
            .put("endMs", endMs)
            .put("stepMs", stepMs)
            .put("note", String.join(" ", problems)));
    for (Map.Entry<Name, double[]> each : merge(responses, endMs).entrySet()) {
      List<String> values =
          DoubleStream.of(each.getValue())
              .mapToObj(value -> Double.isFinite(value) ? Float.toString((float) value) : "null")
              .toList();
      lines.add(
          new JsonLine()
              .put("metric", each.getKey().metric)
              .put("subject", each.getKey().subject)
              .put("partition", each.getKey().partition)
              .put("values", values));
    }
  }

  private static Map<Name, double[]> merge(List<DescribeHistoryResponse> responses, long endMs) {
    Map<Name, double[]> merged = new LinkedHashMap<>();
    for (DescribeHistoryResponse response : responses) {
      long shift = (endMs - response.endMs()) / response.stepMs();
      for (DescribeHistoryResponse.HistorySeries series : response.series()) {
        int length = series.values().size();
        double[] all =
            merged.computeIfAbsent(
                new Name(series.metric(), series.subject(), series.partition()),
                _ -> DoubleStream.generate(() -> Double.NaN).limit(length).toArray());
        boolean isTime = series.metric().endsWith("-ms") || series.metric().endsWith("-seconds");
        for (int i = 0; i < all.length; i++) {
          double value =
              i + shift >= 0 && i + shift < length
                  ? Float.intBitsToFloat(series.values().get((int) (i + shift)))
                  : Double.NaN;
          all[i] =
              Double.isNaN(all[i])
                  ? value
                  : Double.isNaN(value)
                      ? all[i]
                      : isTime ? Math.max(all[i], value) : all[i] + value;
        }
      }
    }
    return merged;
  }
}
