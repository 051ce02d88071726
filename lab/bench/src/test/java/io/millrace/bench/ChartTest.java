package io.millrace.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.millrace.bench.Results.Sample;
import io.millrace.bench.raw.Percentile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChartTest {
  @Test
  void drawsTheMediansOfAResultsFileToScale(@TempDir Path folder) throws Exception {
    Path samples = folder.resolve("samples.jsonl");
    var results = new Results(samples);
    results.add(new Sample(1, BrokerKind.KAFKA, Measure.PRODUCE_CPU, 12));
    assertThat(Chart.THROUGHPUT.hasData(results)).isFalse();
    results.add(new Sample(1, BrokerKind.KAFKA, Measure.WIDE_RECORDS, 400_000));
    results.add(new Sample(2, BrokerKind.KAFKA, Measure.WIDE_RECORDS, 600_000));
    results.add(new Sample(1, BrokerKind.MILLRACE_FSYNC, Measure.WIDE_RECORDS, 1_000_000));
    results.add(new Sample(1, BrokerKind.KAFKA, Measure.STEADY_RECORDS, 5000));
    Path chart = folder.resolve("chart.svg");

    Chart.THROUGHPUT.write(Results.read(List.of(samples)), chart);

    var svg = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(chart.toFile());
    assertThat(svg.getElementsByTagName("title").item(0).getTextContent())
        .startsWith("Records per second");
    assertThat(Files.readString(chart))
        .isEqualTo(Chart.THROUGHPUT.of(results))
        .containsSubsequence(
            ">wide<",
            "width=\"410\"",
            "Millrace fsync",
            ">1,000,000<",
            "width=\"205\"",
            "Kafka as shipped",
            ">500,000<",
            ">steady (fixed rate)<",
            "width=\"410\"",
            ">5,000<")
        .doesNotContain("bulk", "replicated");
  }

  @Test
  void drawsThePercentilesThatWereMeasured(@TempDir Path folder) throws Exception {
    var results = new Results(folder.resolve("samples.jsonl"));
    results.add(new Sample(1, BrokerKind.KAFKA_FLUSH, Measure.FAN_OUT_P50, 1));
    assertThat(Chart.LATENCY.hasData(results)).isFalse();
    results.add(new Sample(1, BrokerKind.KAFKA, Measure.PIPELINE_P999, 8));
    results.add(new Sample(1, BrokerKind.MILLRACE_FSYNC, Measure.PIPELINE_P999, 4));

    assertThat(Chart.LATENCY.of(results))
        .containsSubsequence(
            ">pipeline: 20 MB/s", ">p99.9<", "width=\"205\"", ">4.00<", "width=\"410\"", ">8.00<")
        .doesNotContain("steady", "p50", "flush");
  }

  @Test
  void refusesALineThatIsNoSample(@TempDir Path folder) throws Exception {
    Path table = Files.writeString(folder.resolve("table.md"), "## Millrace\n");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Results.read(List.of(table)))
        .withMessageContaining("table.md, line 1");
  }

  @Test
  void everyShapeHasItsPartAndMeasures() {
    assertThat(CompareCommand.PartName.SHAPES.members().stream().map(Object::toString))
        .containsExactlyElementsOf(List.of(Shape.values()).stream().map(Shape::id).toList());
    for (Shape shape : Shape.values()) {
      assertThat(shape.throughput().unit()).isEqualTo("records/s");
      assertThat(shape.cpu().unit()).isEqualTo("µs");
      if (!shape.isCatchUp()) {
        assertThat(shape.disk().unit()).isEqualTo("B");
      }
      if (shape.hasRate()) {
        for (Percentile percentile : Percentile.values()) {
          assertThat(shape.latency(percentile).title()).endsWith(percentile.label() + ", ms");
        }
      }
    }
  }
}
