package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Records;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.record.Compression;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An application without the codec libraries, in its own class loader.
@MillraceTest
@Timeout(300)
final class MissingCodecTest {
  private static URLClassLoader loader;

  @BeforeAll
  static void leaveOutTheCodecs() throws IOException {
    List<URL> rest = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (!entry.matches(".*(zstd-jni|lz4-java|snappy-java).*")) {
        rest.add(Path.of(entry).toUri().toURL());
      }
    }
    loader = new URLClassLoader(rest.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  @AfterAll
  static void closeTheLoader() throws IOException {
    loader.close();
  }

  /// Returns the failures of all uses of a codec.
  public static final class Program {
    private Program() {}

    public static List<String> run(String bootstrap, String codec) {
      List<String> failures = new ArrayList<>();
      try (Client client = Client.connect(ClientSettings.of(bootstrap).logEvents(false));
          Records<String, String> records = client.topic("packed").read().follow()) {
        List<Runnable> uses =
            List.of(
                () -> ClientSettings.of(bootstrap).compression(Compression.valueOf(codec)),
                () -> records.next(Duration.ofSeconds(30)),
                // The records are valid, so they are not skipped like corrupt ones.
                () -> records.next(Duration.ofSeconds(30)),
                () -> client.topic("packed").consume("each").leaveOut().start(_ -> {}).join(),
                () ->
                    client
                        .topic("packed")
                        .consume("batches")
                        .startBatches(5, Duration.ZERO, _ -> {})
                        .join(),
                () -> client.topic("packed").consume("once").startExactlyOnce((_, _) -> {}).join());
        for (Runnable use : uses) {
          try {
            use.run();
          } catch (ClientException.Refused e) {
            failures.add(e.getMessage());
          }
        }
      }
      return failures;
    }
  }

  @ParameterizedTest
  @CsvSource({"ZSTD, com.github.luben:zstd-jni", "LZ4, at.yawk.lz4:lz4-java"})
  void everyUseNamesTheJar(Compression codec, String artifact, TestBroker broker) throws Exception {
    try (Client client = Client.connect(ClientSettings.of(broker.bootstrap()).compression(codec))) {
      client.topic("packed").send("key", "tea ".repeat(1000));
    }
    Object failures =
        loader
            .loadClass(Program.class.getName())
            .getMethod("run", String.class, String.class)
            .invoke(null, broker.bootstrap(), codec.name());
    assertThat((List<?>) failures)
        .hasSize(6)
        .allSatisfy(message -> assertThat(message).asString().endsWith("Add " + artifact));
    assertThat(broker.client().admin().groups().offsets("each").values())
        .allMatch(offset -> offset == 0);
  }
}
