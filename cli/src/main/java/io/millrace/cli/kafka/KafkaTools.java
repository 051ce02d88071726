package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.text.StandardOutput;
import io.millrace.client.error.ClientException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// `millrace kafka TOOL ARGS...`: runs the equivalent of one of Kafka's scripts.
public final class KafkaTools {
  private static final String TOOLS =
      "kafka-topics, kafka-configs, kafka-consumer-groups, kafka-console-producer, kafka-console-consumer, kafka-broker-api-versions, kafka-cluster, kafka-storage, cub, ub";

  private KafkaTools() {}

  /// Runs the tool that the first argument names, on the standard streams. Returns the exit code.
  public static int run(List<String> args) {
    return run(args, System.in, new StandardOutput(), System.err);
  }

  static int run(List<String> args, InputStream in, StandardOutput stdout, PrintStream err) {
    String name = args.isEmpty() ? "--help" : args.getFirst();
    PrintStream out =
        new PrintStream(new BufferedOutputStream(stdout), false, StandardCharsets.UTF_8);
    Invocation call = new Invocation(name, args.stream().skip(1).toList(), in, out, err);
    try {
      int exitCode = dispatch(call);
      out.flush();
      stdout.check();
      return exitCode;
    } catch (IllegalArgumentException | ClientException e) {
      call.say(e.getMessage());
      return ClientCommand.FAILED;
    } catch (IOException e) {
      if (StandardOutput.isClosedByReader(e)) {
        return ClientCommand.OK;
      }
      call.say(ClientCommand.describe(e));
      return ClientCommand.FAILED;
    }
  }

  private static int dispatch(Invocation call) throws IOException {
    return switch (call.tool()) {
      case "kafka-topics" -> TopicsTool.run(call);
      case "kafka-configs" -> ConfigsTool.run(call);
      case "kafka-consumer-groups" -> ConsumerGroupsTool.run(call);
      case "kafka-console-producer" -> ConsoleProducerTool.run(call);
      case "kafka-console-consumer" -> ConsoleConsumerTool.run(call);
      case "kafka-broker-api-versions" -> ApiVersionsTool.run(call);
      case "kafka-cluster" -> ClusterTool.run(call);
      case "kafka-storage" -> StorageTool.run(call);
      case "cub", "ub" -> ReadyTool.run(call);
      case "--help", "-h" ->
          throw new IllegalArgumentException(
              "usage: millrace kafka TOOL ARGS..., where TOOL is one of " + TOOLS);
      default -> throw Flags.unsupported("the tool " + call.tool());
    };
  }
}
