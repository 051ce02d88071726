package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.log.LogDirectoryOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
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
}
