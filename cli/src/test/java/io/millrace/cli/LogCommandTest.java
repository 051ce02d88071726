package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordHeader;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `millrace log` on a directory with two partitions.
final class LogCommandTest {
  private static final long TIME = 1_766_000_000_000L;

  @TempDir private Path temporary;
  private Path data;

  private record Result(int exitCode, String out, String err) {}

  private static Result run(Object... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    List<String> texts = List.of(args).stream().map(Object::toString).toList();
    CommandLine command = Millrace.commandLine(texts);
    command.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    int exitCode = command.execute(texts.toArray(String[]::new));
    return new Result(exitCode, out.toString(), err.toString());
  }

  private static LogDirectory open(Path path) throws IOException {
    Host host =
        new JdkHost(
            (task, failure) -> {
              throw new AssertionError(task, failure);
            });
    return LogDirectory.open(host, path, LogDirectoryOptions.of(3, Optional.of("cluster-1")));
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  @BeforeEach
  void fill() throws IOException {
    data = temporary.resolve("data");
    try (LogDirectory directory = open(data)) {
      PartitionLog fruit =
          directory.openLog(new TopicPartition("fruit", 0), new Uuid(1, 2), LogConfig.DEFAULTS);
      fruit.append(
          new RecordBatchBuilder()
              .compression(Compression.ZSTD)
              .append(TIME, bytes("apple"), bytes("red\u001b[2J"), List.of())
              .append(
                  TIME + 1, bytes("plum"), null, List.of(new RecordHeader("from", bytes("Ulm"))))
              .build(),
          0,
          AppendOrigin.CLIENT);
      fruit.append(
          new RecordBatchBuilder().append(TIME + 2, null, new byte[] {-1, 'x'}).build(),
          0,
          AppendOrigin.CLIENT);
      directory.openLog(new TopicPartition("empty", 11), new Uuid(1, 3), LogConfig.DEFAULTS);
    }
  }

  private Path segment() {
    return data.resolve("fruit-0/00000000000000000000.log");
  }

  @Test
  void verifySaysWhatThereIs() {
    Result result = run("log", "verify", data);
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out())
        .contains("Millrace, node 3 of cluster cluster-1", "2 partitions, 3 records, no partition")
        .containsPattern("fruit-0 +0 +3 +1 +3 +\\d+ B +2025-12-17T19:33:20Z +\\S+ +0 +ok\n")
        .containsPattern("empty-11 +0 +0 +1 +0 +0 B +- +- +- +ok\n");
    assertThat(run("log", "verify", data.resolve("fruit-0")).out())
        .contains("1 partitions, 3 records");
  }

  @Test
  void verifyEndsWithOneIfSomethingIsDamaged() throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw")) {
      file.seek(80);
      file.write(file.read() + 1);
    }
    Result result = run("log", "verify", data);
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.out())
        .contains(
            "fruit-0: DAMAGED\n  Offsets 0 to 1 cannot be read (00000000000000000000.log, byte 0)."
                + " A start does not notice",
            "1 DAMAGED");
    Result lines = run("log", "verify", "-o", "jsonl", data);
    assertThat(lines.exitCode()).isEqualTo(1);
    assertThat(lines.out().lines())
        .hasSize(3)
        .element(2)
        .asString()
        .contains(
            "\"topic\":\"fruit\",\"partition\":0,\"damaged\":true",
            "\"defects\":[{\"effect\":\"not_noticed\",\"fromOffset\":0,\"toOffset\":2,");
    assertThat(run("log", "dump", data).out()).contains("fruit-0 DAMAGED from offset 0 to 1");
  }

  @Test
  void verifyEndsWithTwoIfItCannotLook() throws IOException {
    assertThat(run("log", "verify").exitCode()).isEqualTo(2);
    assertThat(run("log", "verify", data, "--wrong").exitCode()).isEqualTo(2);
    Result nowhere = run("log", "verify", data.resolve("nowhere"));
    assertThat(nowhere.exitCode()).isEqualTo(2);
    assertThat(nowhere.err()).startsWith("millrace: there is no directory ").hasLineCount(1);
    assertThat(run("log", "verify", Files.createDirectory(temporary.resolve("a-0"))).err())
        .contains("holds no logs");
    try (LogDirectory inUse = open(data)) {
      Result result = run("log", "verify", data.resolve("fruit-0"));
      assertThat(result.exitCode()).isEqualTo(2);
      assertThat(result.err()).contains("a broker is running on " + inUse.path());
    }
  }

  /// The operator may delete the directory after a dump.
  @Test
  @EnabledOnOs(OS.LINUX)
  @Tag("slow")
  void aDumpThatIsCutOffIsAMistake() throws Exception {
    Files.createSymbolicLink(
        temporary.resolve("verify"), data); // has other exit codes as a command
    String command =
        "'%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' %s log dump verify > /dev/full"
            .formatted(
                System.getProperty("java.home"),
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                    .map(each -> Path.of(each).toAbsolutePath().toString())
                    .collect(Collectors.joining(File.pathSeparator)),
                Millrace.class.getName());
    try (Command dump =
        Command.start(
            temporary, temporary, Map.of("LANGUAGE", "C"), List.of("sh", "-c", command))) {
      Command.Result result = dump.result();
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(result.err()).contains("No space left");
    }
  }

  @Test
  void dumpPrintsBatchesAndRecords() {
    Result batches = run("log", "dump", data);
    assertThat(batches.exitCode()).as(batches.err()).isZero();
    assertThat(batches.out().lines())
        .hasSize(2)
        .first()
        .asString()
        .startsWith("fruit-0 offsets 0 to 1, 2 records, ")
        .contains(", zstd, 2025-12-17T19:33:20.001Z, epoch 0");
    assertThat(run("log", "dump", "-r", "--from", 0, "-p", "fruit-0", data).out().lines())
        .contains(
            "  0 2025-12-17T19:33:20Z \"apple\" = \"red\\u{1b}[2J\"",
            "  1 2025-12-17T19:33:20.001Z \"plum\" = null, from: \"Ulm\"",
            "  2 2025-12-17T19:33:20.002Z null = \"\\xffx\"");
    assertThat(run("log", "dump", "-r", "--from", 1, "--to", 1, "-o", "jsonl", data).out())
        .isEqualTo(
            "{\"topic\":\"fruit\",\"partition\":0,\"offset\":1,\"time\":\"2025-12-17T19:33:20.001Z\","
                + "\"key\":\"plum\",\"value\":null,\"headers\":[[\"from\",\"Ulm\"]]}\n");
    assertThat(run("log", "dump", "-p", "fruit-1", data).err()).contains("has no log of fruit-1");
    assertThat(run("log", "dump", "-p", "fruit", data).exitCode()).isEqualTo(1);
  }
}
