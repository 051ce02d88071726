package io.millrace.scenarios.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.SimulatedBroker;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.ConfigTable;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.OtherConfigs;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every setting with every boundary value is either rejected with a message, or the broker keeps
/// working: it serves requests, restarts, and lets the setting be reverted. A failure in a broker
/// task fails the simulation.
@Timeout(900)
@Tag("slow")
final class SettingsAtTheirEdgesTest {
  /// Addresses and directories, without which nothing starts in the simulator.
  private static final Set<String> PLACES =
      Set.of(
          "listeners",
          "advertised.listeners",
          "listener.security.protocol.map",
          "inter.broker.listener.name",
          "controller.listener.names",
          "controller.quorum.voters",
          "controller.quorum.bootstrap.servers",
          "process.roles",
          "log.dir",
          "log.dirs",
          "metadata.log.dir",
          "cluster.id");

  private static final String TOPIC = "t";

  /// `build/test long` tries all values and settings, other runs every seventh.
  private static final int STEP = Integer.getInteger("millrace.rounds", 1) > 1 ? 1 : 7;

  @Test
  void aBrokerThatIsStartedWithASettingServes() {
    List<String> failures = new ArrayList<>();
    int accepted = 0;
    for (ConfigDefinition key : BrokerConfigs.table().keys()) {
      Set<String> tried = new HashSet<>();
      for (String value : EdgeValues.of(key)) {
        String setting = key.name() + "='" + value + "'";
        try {
          if (isAccepted(key, value) && key.hasEffect() && !PLACES.contains(key.name())) {
            if (tried.add(key.parse(value).toString()) && accepted++ % STEP == 0) {
              serve(key.name(), value);
            }
          }
        } catch (RuntimeException | AssertionError e) {
          failures.add(setting + ": " + causes(e));
        }
      }
    }
    assertThat(failures).isEmpty();
  }

  private static boolean isAccepted(ConfigDefinition key, String value) {
    try {
      InProcessBroker.config(
          SimulatedBroker.ADDRESS.host(),
          SimulatedBroker.ADDRESS.port(),
          Path.of("/data"),
          InProcessBroker.settings(key.name(), value));
      return true;
    } catch (InvalidConfigException e) {
      assertThat(e.getMessage()).as(key.name()).isNotBlank().doesNotContain("\n\n");
      return false;
    }
  }

  private static void serve(String name, String value) {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedBroker broker =
          new SimulatedBroker(simulation, new SplittableRandom(1), name, value);
      broker.start();
      use(simulation, simulation.host("client"));
      simulation.runFor(Duration.ofSeconds(3));
      broker.restart(false);
      use(simulation, simulation.host("client"));
      broker.stop();
    }
  }

  /// Sends the requests that every client does; error responses are fine.
  private static void use(Simulation simulation, SimulatedHost client) {
    simulation.run(
        client,
        "use",
        () -> {
          try (BrokerClient user = new BrokerClient(client, SimulatedBroker.ADDRESS)) {
            use(user);
          } catch (IOException e) {
            // A limit may be so low that a request is too large: the connection closes, but the
            // broker survives.
          }
        });
  }

  private static void use(BrokerClient user) throws IOException {
    user.metadata(TOPIC);
    for (int i = 0; i < 3; i++) {
      known(user.produce(TOPIC, 0, Batches.of("a" + i)).errorCode());
    }
    known(user.fetch(TOPIC, 0, 0).errorCode());
  }

  private static void known(short errorCode) {
    assertThat(ErrorCode.forCode(errorCode)).isNotEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
  }

  enum Target {
    ALL_BROKERS,
    BROKER,
    TOPIC,
    GROUP,
    CLIENT_METRICS;

    private ConfigResource resource() {
      return switch (this) {
        case ALL_BROKERS -> ConfigResource.ALL_BROKERS;
        case BROKER -> ConfigResource.broker(1);
        case TOPIC -> ConfigResource.topic(SettingsAtTheirEdgesTest.TOPIC);
        case GROUP -> new ConfigResource(ConfigResource.Type.GROUP, "g");
        case CLIENT_METRICS -> new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "m");
      };
    }

    private ConfigTable table() {
      return switch (this) {
        case ALL_BROKERS, BROKER -> BrokerConfigs.table();
        case TOPIC -> TopicConfigs.table();
        case GROUP -> OtherConfigs.group();
        case CLIENT_METRICS -> OtherConfigs.clientMetrics();
      };
    }
  }

  @ParameterizedTest
  @EnumSource(Target.class)
  void aSettingThatIsMadeWhileTheBrokerRunsCanBeTakenBack(Target target) {
    List<String> failures = new ArrayList<>();
    List<ConfigDefinition> keys = List.copyOf(target.table().keys());
    int first = List.of(Target.values()).indexOf(target) % STEP;
    for (int index = first; index < keys.size(); index += STEP) {
      ConfigDefinition key = keys.get(index);
      try (Simulation simulation = new Simulation(1)) {
        SimulatedBroker broker = new SimulatedBroker(simulation, new SplittableRandom(1));
        SimulatedHost client = simulation.host("client");
        broker.start();
        use(simulation, client);
        for (String value : EdgeValues.of(key)) {
          try {
            if (alter(simulation, client, target.resource(), key.name(), value) == ErrorCode.NONE
                && key.hasEffect()) {
              use(simulation, client);
              broker.restart(false);
              use(simulation, client);
              assertThat(alter(simulation, client, target.resource(), key.name(), null))
                  .isEqualTo(ErrorCode.NONE);
            }
          } catch (RuntimeException | AssertionError e) {
            failures.add(key.name() + "='" + value + "': " + causes(e));
            break;
          }
        }
      }
    }
    assertThat(failures).isEmpty();
  }

  /// Sets a value, or deletes it if it is null.
  private static ErrorCode alter(
      Simulation simulation,
      SimulatedHost client,
      ConfigResource resource,
      String name,
      @Nullable String value) {
    ErrorCode[] answer = {ErrorCode.UNKNOWN_SERVER_ERROR};
    simulation.run(
        client,
        "alter",
        () -> {
          try (BrokerClient admin = new BrokerClient(client, SimulatedBroker.ADDRESS)) {
            IncrementalAlterConfigsResponse response =
                admin.call(
                    IncrementalAlterConfigsResponse.class,
                    ApiKey.INCREMENTAL_ALTER_CONFIGS,
                    1,
                    request(resource, name, value));
            answer[0] = ErrorCode.forCode(response.responses().getFirst().errorCode());
          }
        });
    if (answer[0] == ErrorCode.UNKNOWN_SERVER_ERROR) {
      fail("the answer is an unknown error");
    }
    return answer[0];
  }

  private static IncrementalAlterConfigsRequest request(
      ConfigResource resource, String name, @Nullable String value) {
    AlterableConfig config =
        AlterableConfig.builder()
            .name(name)
            .configOperation((byte) (value == null ? 1 : 0))
            .value(value)
            .build();
    return IncrementalAlterConfigsRequest.builder()
        .resources(
            List.of(
                AlterConfigsResource.builder()
                    .resourceType(resource.type().id())
                    .resourceName(resource.name())
                    .configs(List.of(config))
                    .build()))
        .build();
  }

  private static String causes(Throwable thrown) {
    StringBuilder text = new StringBuilder();
    for (Throwable each = thrown; each != null; each = each.getCause()) {
      StackTraceElement[] trace = each.getStackTrace();
      text.append(each).append(trace.length > 0 ? " at " + trace[0] : "").append("; ");
    }
    return text.toString();
  }
}
