package io.millrace.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class DeploymentTest {
  private static Deployment of(String options) {
    return CommandLine.populateCommand(new Deployment(), options.split(" "));
  }

  @Test
  void optionsThatWouldHaveNoEffectAreRefused() {
    assertThat(of("--nodes 3 --tls --idle 10 --zone-ms 1").problem(true)).isEmpty();
    assertThat(of("--nodes 2").problem(true)).contains("--nodes is 2. It must be 1 or 3.");
    assertThat(of("--zone-ms 1").problem(true)).contains("--zone-ms needs --nodes 3.");
    assertThat(of("--tls").problem(false)).get().asString().contains("only to shapes");
  }

  @Test
  @Tag("long")
  @Timeout(600)
  void recordsGoThroughTlsAndTheZonesToAReader(@TempDir Path folder) throws Exception {
    Map<Measure, Double> figures = new EnumMap<>(Measure.class);

    of("--nodes 3 --tls --idle 10 --zone-ms 200")
        .run(
            new ShapePart(Shape.PIPELINE, Duration.ZERO, Duration.ofMillis(200)),
            1,
            BrokerKind.MILLRACE_FSYNC,
            Repository.find(),
            folder,
            Map.of(),
            figures::put);

    assertThat(figures.get(Measure.PIPELINE_P50)).isGreaterThanOrEqualTo(200);
  }
}
