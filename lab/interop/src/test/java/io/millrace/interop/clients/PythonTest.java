package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The two Python clients that Debian packages. The programs are in `lab/interop/python`, and
/// authenticate with every password mechanism.
final class PythonTest {
  /// Another one that comes first in the path would not have Debian's packages.
  private static final String PYTHON = "/usr/bin/python3";

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with(
          // Only the listener's name says that it is plaintext.
          "listener.security.protocol.map",
          "PLAINTEXT:SASL_PLAINTEXT",
          "sasl.enabled.mechanisms",
          "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
          "sasl.jaas.config",
          "org.apache.kafka.common.security.plain.PlainLoginModule required user_monty=\"spam\";",
          "group.initial.rebalance.delay.ms",
          "200");

  @ParameterizedTest
  @ValueSource(strings = {"kafka_python.py", "confluent.py"})
  void programsFindWhatTheyExpect(String program) throws Exception {
    Path file = Repository.find().root().resolve("lab/interop/python").resolve(program);
    Tool run = Tool.run(List.of(PYTHON, file.toString(), BROKER.bootstrap(), "monty", "spam"));
    assertThat(run.errors())
        .as("is it installed? apt-get install python3-kafka python3-confluent-kafka")
        .doesNotContain("ModuleNotFoundError");
    assertThat(run.exitCode()).as(run.errors()).isZero();
  }
}
