package io.millrace.observe.telemetry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads the metrics that a client has pushed: a `MetricsData` message of OpenTelemetry.
final class PushedMetrics {
  private static final int MAX_SAMPLES = 2_000;
  private static final int MAX_LABELS = 30;

  /// Longer names and values are truncated: a common label is repeated in each line of its client.
  private static final int LONGEST_TEXT = 256;

  private final List<Sample> samples = new ArrayList<>();

  private PushedMetrics() {}

  /// A value with its labels.
  ///
  /// @param common the labels that all samples of a client share
  record Sample(String name, Map<String, String> common, Map<String, String> own, double value) {}

  /// Skips histograms: no Kafka client sends them.
  ///
  /// @throws IllegalArgumentException if the message is malformed
  static List<Sample> read(ByteBuffer message) {
    PushedMetrics metrics = new PushedMetrics();
    ProtoReader all = new ProtoReader(message);
    while (all.next()) {
      if (all.field() == 1) {
        metrics.readResource(all.message());
      }
    }
    return metrics.samples;
  }

  private void readResource(ProtoReader resource) {
    TreeMap<String, String> labels = new TreeMap<>();
    while (resource.next()) {
      switch (resource.field()) {
        case 1 -> readAttributes(resource.message(), 1, labels);
        case 2 -> readScope(resource.message(), labels);
        default -> {}
      }
    }
  }

  private void readScope(ProtoReader scope, Map<String, String> labels) {
    while (scope.next()) {
      if (scope.field() == 2) {
        readMetric(scope.message(), labels);
      }
    }
  }

  private void readMetric(ProtoReader metric, Map<String, String> labels) {
    String name = "";
    while (metric.next()) {
      switch (metric.field()) {
        case 1 -> name = cut(metric.text());
        case 5, 7 -> readPoints(metric.message(), name, labels); // a gauge or a sum
        default -> {}
      }
    }
  }

  private void readPoints(ProtoReader points, String name, Map<String, String> labels) {
    while (points.next()) {
      if (points.field() == 1 && samples.size() < MAX_SAMPLES) {
        samples.add(sample(points.message(), name, labels));
      }
    }
  }

  private static Sample sample(ProtoReader point, String name, Map<String, String> common) {
    TreeMap<String, String> labels = new TreeMap<>();
    double value = 0;
    while (point.next()) {
      switch (point.field()) {
        case 4 -> value = point.real();
        case 6 -> value = point.fixed64();
        case 7 -> readAttribute(point.message(), labels);
        default -> {}
      }
    }
    return new Sample(name, common, labels, value);
  }

  private static void readAttributes(ProtoReader owner, int field, Map<String, String> labels) {
    while (owner.next()) {
      if (owner.field() == field) {
        readAttribute(owner.message(), labels);
      }
    }
  }

  private static void readAttribute(ProtoReader attribute, Map<String, String> labels) {
    String key = "";
    String value = "";
    while (attribute.next()) {
      switch (attribute.field()) {
        case 1 -> key = attribute.text();
        case 2 -> value = value(attribute.message());
        default -> {}
      }
    }
    if (labels.size() < MAX_LABELS) {
      labels.put(cut(key), cut(value));
    }
  }

  static String cut(String text) {
    return text.length() <= LONGEST_TEXT ? text : text.substring(0, LONGEST_TEXT);
  }

  private static String value(ProtoReader any) {
    String value = "";
    while (any.next()) {
      switch (any.field()) {
        case 1 -> value = any.text();
        case 2 -> value = String.valueOf(any.number() != 0);
        case 3 -> value = String.valueOf(any.number());
        case 4 -> value = String.valueOf(any.real());
        default -> {}
      }
    }
    return value;
  }
}
