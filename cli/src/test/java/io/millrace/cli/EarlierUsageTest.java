package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.BrokerConfig;
import io.millrace.config.Machine;
import io.millrace.config.ServerProperties;
import io.millrace.metadata.config.TopicConfigs;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// The command lines and settings in the README and the help of commit `d681daf` are still
/// accepted. They are only parsed: no command runs, and no host name is looked up.
final class EarlierUsageTest {
  private static final Machine HOST1 = new Machine(() -> "host1", "host1"::equals, 512L << 20);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "server",
        "server --config server.properties --data /srv/millrace --set num.partitions=6 --heap 1g",
        "server --set num.partitions=6 --set log.durability=replicated",
        "cluster up --brokers 3",
        "cluster up --data cluster --port 19092 --set num.partitions=6",
        "cluster status",
        "cluster status --bootstrap host1:9092",
        "cluster add-voter --bootstrap host1:9092 --voter 2@host2:9093",
        "cluster replicate --factor 3",
        "cluster drain --broker 3",
      })
  void acceptsTheCommandLine(String line) {
    List<String> args = List.of(line.split(" ", -1));
    List<CommandLine> commands =
        Millrace.commandLine(args).parseArgs(args.toArray(String[]::new)).asCommandLineList();
    assertThat(commands.getLast().getCommandSpec().qualifiedName())
        .isEqualTo("millrace " + line.split(" --", -1)[0]);
    assertThat(commands.getLast().getUnmatchedArguments()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        """
        node.id=1
        controller.quorum.voters=1@host1:9093,2@host2:9093,3@host3:9093
        listeners=PLAINTEXT://host1:9092,CONTROLLER://host1:9093
        default.replication.factor=3
        min.insync.replicas=2
        """,
        """
        node.id=4
        process.roles=broker
        listeners=PLAINTEXT://host4:9092
        controller.quorum.bootstrap.servers=host1:9093,host2:9093
        """,
        """
        node.id=1
        process.roles=controller
        controller.quorum.voters=1@host1:9093,2@host2:9093,3@host3:9093
        listeners=CONTROLLER://host1:9093
        """,
        """
        node.id=1
        controller.quorum.voters=1@host1:9093
        listeners=PLAINTEXT://host1:9092,CONTROLLER://host1:9093
        """,
        """
        node.id=1
        controller.quorum.bootstrap.servers=host2:9093,host3:9093
        listeners=PLAINTEXT://host1:9092,CONTROLLER://host1:9093
        """,
        """
        log.dirs=/disk1,/disk2
        metadata.log.dir=/disk2
        log.durability=fsync
        """,
        """
        log.dir=/srv/millrace
        log.durability=replicated
        num.partitions=6
        broker.session.timeout.ms=2000
        """,
      })
  void acceptsTheSettings(String file) {
    ServerProperties properties =
        ServerProperties.builder().addFile("server.properties", file).build();
    assertThat(properties.ignored()).isEmpty();
    assertThat(properties.namesWithoutEffect()).isEmpty();
    assertThat(BrokerConfig.of(properties, HOST1).settings().given().entrySet())
        .map(setting -> setting.getKey() + "=" + setting.getValue())
        .containsAll(file.lines().toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"fsync", "replicated"})
  void acceptsTheDurabilityOfATopic(String mode) {
    assertThat(TopicConfigs.table().validationError("durability", mode)).isEmpty();
  }
}
