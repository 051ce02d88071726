package io.millrace.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The archive bundles its own Java runtime. In this test, any other Java on the machine fails.
@Timeout(300)
@Tag("deploy")
final class ArchiveTest {
  @TempDir private Path directory;

  @Test
  void runsWithoutAJdk() throws Exception {
    Path archive;
    try (Stream<Path> files = Files.list(Path.of("../../cli/target"))) {
      archive = files.filter(file -> file.toString().endsWith(".tar.gz")).findFirst().orElseThrow();
    }
    Process unpacked = start("tar", "-xzf", archive.toAbsolutePath().toString());
    assertThat(unpacked.waitFor()).isZero();
    Path tools = Files.createDirectories(directory.resolve("tools"));
    Path java = Files.writeString(tools.resolve("java"), "#!/bin/sh\nexit 9\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();

    String folder = archive.getFileName().toString().replace(".tar.gz", "");
    assertThat(directory.resolve(folder + "/grafana/millrace.json")).isNotEmptyFile();
    // Kerberos finds these as services, so jdeps does not report them.
    assertThat(Files.readString(directory.resolve(folder + "/runtime/release")))
        .contains("jdk.security.auth", "jdk.security.jgss");
    Process server =
        start(folder + "/bin/millrace", "server", "--set", "listeners=PLAINTEXT://127.0.0.1:0");
    try (var out = server.inputReader(StandardCharsets.UTF_8)) {
      assertThat(out.readLine()).startsWith("millrace is ready");
      server.toHandle().destroy();
      assertThat(server.waitFor()).isZero();
    } finally {
      server.destroyForcibly();
    }
  }

  private Process start(String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(List.of(command))
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder
        .environment()
        .putAll(
            Map.of(
                "JAVA_HOME",
                "/nonexistent",
                "PATH",
                directory.resolve("tools") + ":" + System.getenv("PATH"),
                "MILLRACE_DATA",
                directory.resolve("data").toString()));
    return builder.start();
  }
}
