package io.millrace.interop;

import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/// Runs Apache Kafka's tools in long-lived JVMs. A JVM per run takes ten times as much CPU.
public final class KafkaTools {
  private static final List<String> FLAGS =
      List.of(
          "-Xmx256M",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
          // Some tools leak clients, which keep looking for brokers that have stopped.
          "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.NetworkClient=error");

  private static final Queue<KafkaTools> IDLE = new ConcurrentLinkedQueue<>();

  private final Process process;
  private final DataOutputStream requests;
  private final DataInputStream answers;

  private KafkaTools() throws IOException {
    Repository repository = Repository.find();
    List<String> classPath = new ArrayList<>();
    classPath.add(repository.root().resolve("lab/interop/target/test-classes").toString());
    String tools = "kafka-tools-%s.jar".formatted(repository.kafkaVersion());
    Path jars = repository.root().resolve("lab/peer/target/kafka");
    try (Stream<Path> all = Files.list(jars)) {
      all.filter(jar -> !jar.endsWith(tools)).forEach(jar -> classPath.add(jar.toString()));
    }
    List<String> command =
        new ArrayList<>(
            Repository.javaCommand(String.join(":", classPath), FLAGS, ToolRunner.class.getName()));
    command.add(jars.resolve(tools).toString());
    process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    requests = new DataOutputStream(process.getOutputStream());
    answers = new DataInputStream(process.getInputStream());
  }

  /// Runs a tool with empty standard input.
  public static Tool run(String mainClass, List<String> arguments) throws IOException {
    KafkaTools idle = IDLE.poll();
    KafkaTools tools = idle == null ? new KafkaTools() : idle;
    boolean isWhole = false;
    try {
      tools.request(mainClass, arguments);
      Tool answer = new Tool(tools.answers.readInt(), tools.readText(), tools.readText());
      isWhole = true;
      return answer;
    } finally {
      if (isWhole) {
        IDLE.add(tools);
      } else {
        tools.process.destroyForcibly();
      }
    }
  }

  private void request(String mainClass, List<String> arguments) throws IOException {
    requests.writeUTF(mainClass);
    requests.writeInt(arguments.size());
    for (String argument : arguments) {
      requests.writeUTF(argument);
    }
    requests.flush();
  }

  private String readText() throws IOException {
    return new String(answers.readNBytes(answers.readInt()), StandardCharsets.UTF_8);
  }
}
