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
import java.util.stream.Stream;

/// All samples of a comparison. Each is also appended to a file of JSON lines at once, so that
/// nothing is lost if a later part fails.
final class Results {
  /// One measured value.
  record Sample(int round, BrokerKind broker, Measure measure, double value) {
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
