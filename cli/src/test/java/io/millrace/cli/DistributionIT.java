package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import io.millrace.nodes.FreePorts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `bin/millrace` and what it runs. Runs after the module is packaged.
@Timeout(300)
@Tag("slow")
final class DistributionIT {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path LAUNCHER = ROOT.resolve("bin/millrace");
  private static final Path LIBRARIES = ROOT.resolve("cli/target/millrace/lib");
  private static final String ANY_PORT = "listeners=PLAINTEXT://127.0.0.1:0";

  @TempDir private Path directory;

  @Test
  void hasNoKafkaOnItsClassPath() throws IOException {
    try (Stream<Path> jars = Files.list(LIBRARIES)) {
      assertThat(jars.map(jar -> jar.getFileName().toString()))
          .contains("millrace-cli.jar")
          .noneMatch(name -> name.contains("kafka"));
    }
  }

  @Test
  void findsTheAwsSdkOutsideItsClassPath() throws Exception {
    Path program =
        Files.writeString(
            directory.resolve("Open.java"),
            """
            void main(String[] args) throws Exception {
              IO.println(ClassLoader.getSystemResource("software/amazon/awssdk/core/SdkClient.class"));
              var stores = io.millrace.host.jdk.JdkHost.brief((_, _) -> {}).stores();
              try {
                stores.open(io.millrace.host.StoreAddress.parse(args[0])).list("", "");
              } catch (IOException e) {
                IO.println(e.getMessage());
              }
            }
            """);
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String address = "s3://bucket?region=none&endpoint=http://127.0.0.1:" + FreePorts.next();
    String jar = LIBRARIES.resolve("millrace-cli.jar").toString();
    Map<String, String> keys =
        Map.of("AWS_ACCESS_KEY_ID", "made-up", "AWS_SECRET_ACCESS_KEY", "made-up");
    assertThat(
            output(
                keys,
                List.of(java, "-XX:TieredStopAtLevel=1", "-cp", jar, program.toString(), address)))
        .startsWith("null")
        .contains("cannot connect");
  }

  @Test
  void startsAndStopsFromAnyDirectoryThroughALink() throws Exception {
    Path link = Files.createSymbolicLink(directory.resolve("link"), LAUNCHER);
    try (Command server =
        start(Map.of("MILLRACE_DATA", directory + "/d"), link, "server", "--set", ANY_PORT)) {
      assertThat(server.readLine())
          .startsWith("millrace is ready")
          .contains("data " + directory + "/d");
      server.terminate();
      Command.Result result = server.result();
      assertThat(result.exitCode()).as(result.err()).isZero();
    }
  }

  @Test
  void worksThroughALinkToItsDirectory() throws Exception {
    Path link = Files.createSymbolicLink(directory.resolve("bin"), LAUNCHER.getParent());
    assertThat(output(Map.of(), List.of(link.resolve("millrace").toString(), "--version")))
        .startsWith("millrace ");
  }

  @Test
  void passesOverAJdkThatIsTooOld() throws Exception {
    Path old = directory.resolve("jdk");
    Files.createDirectories(old.resolve("bin"));
    Files.writeString(old.resolve("release"), "JAVA_VERSION=\"17.0.1\"\n");
    Path java = Files.writeString(old.resolve("bin/java"), "#!/bin/sh\nexit 9\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    try (Command command = start(Map.of("JAVA_HOME", old.toString()), LAUNCHER, "--version")) {
      Command.Result result = command.result();
      assertThat(result.exitCode()).as(result.err()).isZero();
      assertThat(result.out()).startsWith("millrace ");
    }
  }

  /// Commands recognize a closed pipe by the system's error message.
  @Test
  void messagesOfTheSystemAreInEnglish() throws Exception {
    Path jdk = directory.resolve("jdk");
    Files.createDirectories(jdk.resolve("bin"));
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"99\"\n");
    Path java = Files.writeString(jdk.resolve("bin/java"), "#!/bin/sh\necho \"$LANGUAGE\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    assertThat(
            output(
                Map.of("JAVA_HOME", jdk.toString(), "LANGUAGE", "de"),
                List.of(LAUNCHER.toString(), "topic", "list")))
        .isEqualTo("C");
  }

  @Test
  void namesABadHeap() throws Exception {
    assertThat(mistake(Map.of(), "server", "--heap", "lots"))
        .isEqualTo(
            "millrace: --heap: 'lots' is not a size. Give a number with k, m or g, such as 512m or"
                + " 2g.");
    assertThat(mistake(Map.of("MILLRACE_HEAP", "3m"), "server"))
        .isEqualTo("millrace: MILLRACE_HEAP: '3m' is too small. The server needs at least 32m.");
    assertThat(mistake(Map.of(), "server", "--heap")).startsWith("millrace: --heap needs a size");
  }

  @Test
  void theHeapFollowsTheMemoryAndTheCollectorTheHeap() throws Exception {
    long memory =
        ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
    long quarter = Math.min(Math.max(memory >> 22, Math.min(512, memory >> 21)), 16 << 10);
    Matcher heap = Pattern.compile("MaxHeapSize=(\\d+)").matcher(flagsOfServer());
    assertThat(heap.find()).isTrue();
    assertThat(Long.parseLong(heap.group(1)) >> 20).isBetween(quarter - 16, quarter + 16);
    assertThat(flagsOfServer("--heap", "1g")).contains("+UseSerialGC");
    assertThat(flagsOfServer("--heap", "2g")).contains("+UseG1GC");
  }

  private String flagsOfServer(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(LAUNCHER.toString(), "server", "--help"));
    command.addAll(List.of(arguments));
    return output(Map.of("MILLRACE_JAVA_OPTS", "-XX:+PrintCommandLineFlags"), command);
  }

  @Test
  void worksFromAnyShell() throws Exception {
    String expected = output(Map.of(), List.of(LAUNCHER.toString(), "--version"));
    assertThat(expected).startsWith("millrace ");
    assertThat(
            output(
                Map.of("CDPATH", ".:/", "SHELLOPTS", "noclobber:noglob"),
                List.of("bin/millrace", "--version")))
        .as("settings that a shell exports")
        .isEqualTo(expected);
    assertThat(output(Map.of(), List.of("sh", "bin/millrace", "--version"))).isEqualTo(expected);
  }

  private String output(Map<String, String> environment, List<String> command) throws Exception {
    try (Command process = Command.start(ROOT, directory, environment, command)) {
      Command.Result result = process.result();
      assertThat(result.exitCode()).as(result.err()).isZero();
      return result.out();
    }
  }

  /// With a copy that is not built, and a Maven that counts how often it is called.
  @Test
  void twoFirstStartsBuildOnce() throws Exception {
    Path copy = Files.createDirectories(directory.resolve("copy/bin"));
    Files.copy(LAUNCHER, copy.resolve("millrace"), StandardCopyOption.COPY_ATTRIBUTES);
    Path tools = Files.createDirectories(directory.resolve("tools"));
    Path maven =
        Files.writeString(
            tools.resolve("mvn"),
            """
            #!/bin/sh
            echo built >>builds
            sleep 1
            mkdir -p cli/target
            cp -r '%s' cli/target/
            """
                .formatted(LIBRARIES.getParent()));
    assertThat(maven.toFile().setExecutable(true)).isTrue();
    Map<String, String> environment = Map.of("PATH", tools + ":" + System.getenv("PATH"));
    try (Command first = start(environment, copy.resolve("millrace"), "--version");
        Command second = start(environment, copy.resolve("millrace"), "--version")) {
      assertThat(first.result().out()).startsWith("millrace ");
      assertThat(second.result().out()).startsWith("millrace ");
    }
    assertThat(directory.resolve("copy/builds")).hasContent("built");
  }

  /// Running servers have the old cache mapped, and crash if it is truncated.
  @Test
  void aCacheThatCannotBeMadeLeavesTheOldOneWhole() throws Exception {
    Path copy = Files.createDirectories(directory.resolve("copy/cli/target"));
    output(Map.of(), List.of("cp", "-r", LIBRARIES.resolve("..").toString(), copy + "/millrace"));
    Path launcher =
        Files.copy(
            LAUNCHER,
            Files.createDirectories(directory.resolve("copy/bin")).resolve("millrace"),
            StandardCopyOption.COPY_ATTRIBUTES);
    Path cache;
    try (Stream<Path> files = Files.list(copy.resolve("millrace"))) {
      cache =
          files
              .filter(file -> file.toString().endsWith(".aot"))
              .filter(file -> !file.toString().endsWith("-commands.aot"))
              .findFirst()
              .orElseThrow();
    }
    long size = Files.size(cache);
    Path used = Files.createLink(directory.resolve("used"), cache);
    Path tools = Files.createDirectories(directory.resolve("tools"));
    Path maker = Files.writeString(tools.resolve("mktemp"), "#!/bin/sh\nexit 1\n");
    assertThat(maker.toFile().setExecutable(true)).isTrue();
    // The jars were copied, so they no longer match the cache.
    try (Command server =
        start(
            Map.of(
                "PATH", tools + ":" + System.getenv("PATH"),
                "MILLRACE_DATA", directory + "/data"),
            launcher,
            "server",
            "--set",
            ANY_PORT)) {
      assertThat(server.readLine()).startsWith("millrace is ready");
      server.terminate();
      assertThat(server.result().err()).contains("no AOT cache");
    }
    assertThat(cache).isEmptyFile();
    assertThat(Files.size(used)).isEqualTo(size).isPositive();
  }

  /// Its servers would write archives to the store of the real one, or join its quorum.
  @Test
  void theTrainingRunGetsNoSettingsFromTheEnvironment() throws Exception {
    Path copy = Files.createDirectories(directory.resolve("copy/cli/target"));
    output(Map.of(), List.of("cp", "-r", LIBRARIES.resolve("..").toString(), copy + "/millrace"));
    Path launcher =
        Files.copy(
            LAUNCHER,
            Files.createDirectories(directory.resolve("copy/bin")).resolve("millrace"),
            StandardCopyOption.COPY_ATTRIBUTES);
    Path jdk = directory.resolve("jdk");
    Path java = Files.createDirectories(jdk.resolve("bin")).resolve("java");
    Files.copy(Path.of(System.getProperty("java.home"), "release"), jdk.resolve("release"));
    Files.writeString(java, "#!/bin/sh\necho \"$* in $MILLRACE_REMOTE_STORAGE_URL.\"\nexit 1\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME", jdk.toString(),
            "MILLRACE_AOT_LOG", "1",
            "MILLRACE_REMOTE_STORAGE_URL", "file:///store");
    try (Command command = start(environment, launcher, "aot-cache")) {
      assertThat(command.result().err()).contains("cli.Training", " in .");
    }
  }

  private Command start(Map<String, String> environment, Path launcher, String... args)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher.toString()));
    command.addAll(List.of(args));
    return Command.start(directory, environment, command);
  }

  private String mistake(Map<String, String> environment, String... args)
      throws IOException, InterruptedException {
    try (Command command = start(environment, LAUNCHER, args)) {
      Command.Result result = command.result();
      assertThat(result.exitCode()).as(result.err()).isEqualTo(1);
      return result.err().strip();
    }
  }
}
