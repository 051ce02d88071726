package io.millrace.bench;

import static java.util.Objects.requireNonNull;

import io.millrace.bench.load.Percentiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// All samples of a comparison. Each is also appended to a file of JSON lines at once, so that
/// nothing is lost if a later part fails.
final class Results {
  /// One measured value.
  record Sample(int round, BrokerKind broker, Measure measure, double value) {
    private static final Pattern JSON =
        Pattern.compile(
            "\\{\"round\":(\\d+),\"broker\":\"(.+?)\",\"measure\":\"(.+?)\",.*\"value\":(.+)}");

    /// Parses what [#toJson] returns. Throws [IllegalArgumentException] for anything else.
    static Sample fromJson(String line) {
      Matcher fields = JSON.matcher(line);
      if (!fields.matches()) {
        throw new IllegalArgumentException("not a sample of bench compare");
      }
      return new Sample(
          Integer.parseInt(fields.group(1)),
          BrokerKind.valueOf(fields.group(2).toUpperCase(Locale.ROOT).replace('-', '_')),
          Measure.valueOf(fields.group(3).toUpperCase(Locale.ROOT)),
          Double.parseDouble(fields.group(4)));
    }

    String toJson() {
      return String.format(
          Locale.ROOT,
          "{\"round\":%d,\"broker\":\"%s\",\"measure\":\"%s\",\"unit\":\"%s\",\"value\":%.4f}",
          round,
          broker.id(),
          measure.name().toLowerCase(Locale.ROOT),
          measure.unit(),
          value);
    }
  }

  private final Path file;
  private final List<Sample> samples = new ArrayList<>();

  Results(Path file) {
    this.file = file;
  }

  /// Reads the samples of earlier comparisons. Throws [IllegalArgumentException] for a line that is
  /// not a sample.
  static Results read(List<Path> files) throws IOException {
    var results = new Results(files.getLast());
    for (Path file : files) {
      List<String> lines = Files.readAllLines(file);
      for (int i = 0; i < lines.size(); i++) {
        try {
          results.samples.add(Sample.fromJson(lines.get(i)));
        } catch (IllegalArgumentException e) {
          throw new IllegalArgumentException(file + ", line " + (i + 1) + ": " + e.getMessage(), e);
        }
      }
    }
    return results;
  }

  void add(Sample sample) throws IOException {
    samples.add(sample);
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.writeString(
        file, sample.toJson() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /// How a measure of one broker differs from that of `base`, in the rounds that have both.
  Optional<Change> change(BrokerKind broker, BrokerKind base, Measure measure) {
    Map<Integer, Double> bases = new HashMap<>();
    positive(base, measure).forEach(sample -> bases.put(sample.round(), sample.value()));
    double[] ratios =
        positive(broker, measure)
            .filter(sample -> bases.containsKey(sample.round()))
            .mapToDouble(sample -> sample.value() / requireNonNull(bases.get(sample.round())))
            .toArray();
    return ratios.length == 0 ? Optional.empty() : Optional.of(Change.of(ratios));
  }

  private Stream<Sample> positive(BrokerKind broker, Measure measure) {
    return of(broker, measure).filter(sample -> sample.value() > 0);
  }

  private Stream<Sample> of(BrokerKind broker, Measure measure) {
    return samples.stream()
        .filter(sample -> sample.broker() == broker && sample.measure() == measure);
  }

  OptionalDouble median(BrokerKind broker, Measure measure) {
    double[] values = of(broker, measure).mapToDouble(Sample::value).sorted().toArray();
    return values.length == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(Percentiles.median(values));
  }
}
