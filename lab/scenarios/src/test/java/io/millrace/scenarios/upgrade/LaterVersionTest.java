package io.millrace.scenarios.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.directory.KafkaDirectory;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.offline.LogImport;
import io.millrace.storage.offline.LogInspection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files with a format of the future are named as such, and left as they are.
final class LaterVersionTest {
  private static final Path DATA = Path.of("/data");

  @ParameterizedTest
  @ValueSource(strings = {"meta.properties", "millrace-checkpoint"})
  void aLogDirectoryIsRefused(String name) {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(
          host,
          "open",
          () -> {
            LogDirectoryOptions options = LogDirectoryOptions.of(1, Optional.empty());
            try (LogDirectory directory = LogDirectory.open(host, DATA, options)) {
              directory.openLog(new TopicPartition("a", 0), new Uuid(1, 1), LogConfig.DEFAULTS);
            }
            Path file = DATA.resolve(name);
            ByteBuffer later = later(name, SmallFile.read(host.disk(), file).orElseThrow());
            SmallFile.replace(host.disk(), file, later.duplicate());

            assertThatThrownBy(() -> LogDirectory.open(host, DATA, options))
                .hasMessageContaining(file + " was written by a later version");
            assertThat(SmallFile.read(host.disk(), file)).hasValue(later);
          });
    }
  }

  private static ByteBuffer later(String name, ByteBuffer bytes) {
    if (name.endsWith(".properties")) {
      return StandardCharsets.UTF_8.encode(
          StandardCharsets.UTF_8.decode(bytes).toString().replace("version=1", "version=2"));
    }
    int end = bytes.limit() - Integer.BYTES;
    CRC32C crc = new CRC32C();
    crc.update(bytes.putShort(4, (short) 99).slice(0, end));
    return bytes.putInt(end, (int) crc.getValue());
  }

  /// The journal of the first directory would be replayed if that directory were opened.
  @Test
  void nothingChangesIfAnyDirectoryHasALaterFormat(@TempDir Path root) throws Exception {
    Path first = root.resolve("first");
    Path second = root.resolve("second");
    String[] settings = {"log.dirs", first + "," + second};
    InProcessBroker.start(first, settings).close();
    assertThat(List.of(first, second))
        .allSatisfy(each -> assertThat(each.resolve("millrace-format")).hasContent("4"));
    Files.writeString(first.resolve("millrace-journal-0"), "");
    Files.writeString(second.resolve("millrace-format"), "5\n");
    Files.writeString(second.resolve(KafkaDirectory.UNFINISHED_IMPORT), "");
    Map<Path, String> before = files(root);
    Host host = new JdkHost((_, failure) -> fail(failure));

    for (ThrowingCallable use :
        List.<ThrowingCallable>of(
            () -> InProcessBroker.start(first, settings),
            () -> LogInspection.open(host, second, true),
            () -> LogImport.begin(host, second, 1, "cluster", List.of()))) {
      assertThatThrownBy(use)
          .hasMessageContaining(second + " was written by a later version")
          .hasMessageContaining("format 5");
      assertThat(files(root)).isEqualTo(before);
    }

    Files.writeString(second.resolve("millrace-format"), "\0\0");
    assertThatThrownBy(() -> InProcessBroker.start(first, settings))
        .hasMessageContaining("millrace-format is damaged");
    try (LogInspection inspection = LogInspection.open(host, second, true)) {
      assertThat(inspection.state().problems())
          .singleElement()
          .asString()
          .contains("millrace-format");
    }
  }

  private static Map<Path, String> files(Path root) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(
            file,
            Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return files;
  }
}
