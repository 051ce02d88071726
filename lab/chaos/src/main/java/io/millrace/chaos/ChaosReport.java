package io.millrace.chaos;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import io.millrace.chaos.Nemesis.Episode;
import io.millrace.chaos.cluster.ChaosSettings;
import io.millrace.chaos.workload.Availability;
import io.millrace.chaos.workload.Keys;
import io.millrace.chaos.workload.Recording;
import io.millrace.chaos.workload.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The results of a run as text.
///
/// @param skipped requested scenarios that are not possible here, with the reasons
/// @param summaries what each share group has done, and how many reads were cold
/// @param anomalies all violations that were found
record ChaosReport(
    ChaosSettings settings,
    String network,
    List<String> skipped,
    List<Episode> episodes,
    Session session,
    List<String> summaries,
    double seconds,
    List<String> anomalies) {
  /// A gap is attributed to a fault if it begins at most this long after the fault was healed.
  private static final long SETTLE_NS = 10_000_000_000L;

  boolean isClean() {
    return anomalies.isEmpty();
  }

  String text() {
    Recording recording = session.recording();
    StringBuilder text = new StringBuilder();
    line(
        text,
        "chaos: %d brokers, seed %d, %s, %d records/s requested, %.0f s, %s",
        settings.brokers(),
        settings.seed(),
        settings.storage().durability(),
        settings.rate(),
        seconds,
        network);
    line(
        text,
        "records: %d acknowledged, %d failed or aborted, %d indeterminate; %d reads",
        recording.acknowledged(),
        recording.failed(),
        recording.indeterminate(),
        recording.readCount());
    summaries.forEach(summary -> line(text, "%s", summary));
    skipped.forEach(reason -> line(text, "skipped: %s", reason));
    text.append("\nUnavailability: the longest time without an acknowledgement, per partition and");
    text.append(" fault, in ms.\n");
    line(text, "%-40s %6s %8s %8s %8s", "scenario", "times", "p50", "p99", "max");
    Map<String, List<Episode>> kinds = new TreeMap<>();
    for (Episode episode : episodes) {
      kinds.computeIfAbsent(episode.title(), _ -> new ArrayList<>()).add(episode);
    }
    kinds.forEach(
        (title, alike) -> {
          List<Long> sorted = alike.stream().flatMap(this::gaps).sorted().toList();
          line(
              text,
              "%-40s %6d %8s %8s %8s",
              title,
              alike.size(),
              shown(sorted, 0.5),
              shown(sorted, 0.99),
              shown(sorted, 1));
        });
    text.append("\nFaults:\n");
    for (Episode episode : episodes) {
      line(
          text,
          "%6.1f s, %4.1f s long: %s: %s",
          (episode.fromNs() - episodes.getFirst().fromNs()) / 1e9,
          (episode.healedNs() - episode.fromNs()) / 1e9,
          episode.title(),
          episode.text());
    }
    line(text, "%nAnomalies: %s", anomalies.isEmpty() ? "none" : "");
    anomalies.forEach(anomaly -> line(text, "  %s", anomaly));
    return text.toString();
  }

  @FormatMethod
  private static void line(StringBuilder text, @FormatString String format, Object... arguments) {
    text.append(String.format(format, arguments)).append('\n');
  }

  /// The longest gap of each partition that clients write to continuously.
  private Stream<Long> gaps(Episode episode) {
    Stream.Builder<Long> gaps = Stream.builder();
    for (String topic : Keys.PLAIN) {
      for (int i = 0; i < Keys.PARTITIONS; i++) {
        gaps.add(
            session
                .availability()
                .longestNs(
                    session.keys().of(topic, i), episode.fromNs(), episode.healedNs() + SETTLE_NS));
      }
    }
    return gaps.build();
  }

  private static String shown(List<Long> sorted, double quantile) {
    int index = (int) Math.ceil(quantile * sorted.size()) - 1;
    long ns = sorted.get(Math.max(0, index));
    return ns <= Availability.NOTED_NS ? "<100" : Long.toString(ns / 1_000_000);
  }
}
