package io.millrace.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.config.BrokerConfig;
import io.millrace.config.Machine;
import io.millrace.config.ServerProperties;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.Impairment;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.protocol.message.BrokerRegistrationResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RecordedStamp;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.log.LogDirectoryOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class BrokerLifecycleTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final long EPOCH = 7;

  /// Errors that persist until an operator changes something.
  private static final Set<ErrorCode> LASTING =
      EnumSet.of(
          ErrorCode.INCONSISTENT_CLUSTER_ID,
          ErrorCode.INVALID_REGISTRATION,
          ErrorCode.BROKER_ID_NOT_REGISTERED,
          ErrorCode.UNSUPPORTED_VERSION,
          ErrorCode.CLUSTER_AUTHORIZATION_FAILED);

  private final BrokerConfig config =
      BrokerConfig.of(
          ServerProperties.builder()
              .set("listeners=PLAINTEXT://broker:9092")
              .set("log.dirs=" + DIRECTORY)
              .build(),
          new Machine(() -> "broker", _ -> false, 64 << 20));

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("broker");
  private ClusterImage image = ClusterImage.EMPTY;
  private final ClusterMetadata metadata = new ClusterMetadata(() -> image, host.clock());

  @AfterEach
  void close() {
    simulation.close();
  }

  /// A controller that answers the first registration with an error.
  private static final class Controller implements ControllerChannel {
    private ErrorCode error;
    private boolean keepsRefusing;
    private int registrationCount;
    private long heartbeatEpoch = -1;
    private long committedOffset = -1;
    private int heartbeatCount;
    private List<RecordedStamp> stamps = List.of();

    Controller(ErrorCode error) {
      this.error = error;
    }

    @Override
    public ApiMessage send(ApiKey api, short version, ApiMessage request, Deadline deadline) {
      if (api == ApiKey.BROKER_REGISTRATION) {
        return registrationCount++ == 0 || keepsRefusing
            ? BrokerRegistrationResponse.builder().errorCode(error.code()).build()
            : BrokerRegistrationResponse.builder().brokerEpoch(EPOCH).build();
      }
      heartbeatEpoch = ((BrokerHeartbeatRequest) request).brokerEpoch();
      heartbeatCount++;
      stamps = ((BrokerHeartbeatRequest) request).recordedStamps();
      return BrokerHeartbeatResponse.builder()
          .isFenced(true)
          .committedOffset(committedOffset)
          .build();
    }
  }

  private interface Check {
    void run(Controller controller, BrokerLifecycle broker)
        throws IOException, InterruptedException;
  }

  private void register(ErrorCode firstAnswer, Check check) {
    simulation.run(
        host,
        "register",
        () -> {
          Controller controller = new Controller(firstAnswer);
          try (LogDirectories directories =
              LogDirectories.open(
                  host,
                  DIRECTORY,
                  List.of(DIRECTORY),
                  LogDirectoryOptions.of(config.node().id(), Optional.empty()))) {
            BrokerLifecycle broker =
                new BrokerLifecycle(
                    host,
                    controller,
                    metadata,
                    new BrokerRegistration(
                        config,
                        new BrokerDisks(directories, config, metadata, host.clock()),
                        new Uuid(1, 1),
                        List.of(new Net.Endpoint("broker", 9092))),
                    List::of,
                    HeartbeatTiming.of(config.settings()));
            broker.start();
            check.run(controller, broker);
            broker.stop();
          }
        });
  }

  @Test
  void aRegistrationIsTriedAgainAfterAnErrorThatMayPass() {
    for (ErrorCode error : ErrorCode.values()) {
      if (error != ErrorCode.NONE && !LASTING.contains(error)) {
        register(
            error,
            (controller, broker) -> {
              Tasks.Task start = host.tasks().start("start", broker::awaitServing);
              host.clock().sleep(Duration.ofSeconds(1));
              assertThat(start.isDone()).as("after %s", error).isFalse();
              start.cancel();
              assertThat(controller.heartbeatEpoch).as("after %s", error).isEqualTo(EPOCH);
              assertThat(broker.brokerEpoch()).isEqualTo(EPOCH);
            });
      }
    }
  }

  @Test
  void aBrokerThatGetsNoMetadataLetsItsSessionRunOut() {
    register(
        ErrorCode.NOT_CONTROLLER,
        (controller, _) -> {
          host.clock().sleep(MetadataStall.LIMIT.multipliedBy(2));
          assertThat(sendsHeartbeats(controller)).as("the metadata has not changed").isTrue();
          controller.committedOffset = 100;
          host.clock().sleep(MetadataStall.LIMIT.minusSeconds(3));
          assertThat(sendsHeartbeats(controller)).isTrue();
          host.clock().sleep(Duration.ofSeconds(3));
          assertThat(sendsHeartbeats(controller)).isFalse();
          image = ClusterImage.of(50, 1, List.of());
          assertThat(sendsHeartbeats(controller)).isTrue();
        });
  }

  @Test
  void aBrokerReportsItsRecordedStampsAndRefusesAnImageWithoutThem() {
    register(
        ErrorCode.NOT_CONTROLLER,
        (controller, broker) -> {
          image = stamped(15);
          metadata.onImage(ImageDelta.between(ClusterImage.EMPTY, image));
          assertThat(sendsHeartbeats(controller)).isTrue();
          assertThat(controller.stamps).map(RecordedStamp::stamp).containsExactly(15L);
          broker.checkNotOlder(ImageDelta.between(image, stamped(20)));
          assertThatThrownBy(() -> broker.checkNotOlder(ImageDelta.between(image, stamped(10))))
              .hasMessageContaining("accept.older.metadata");
        });
  }

  private ClusterImage stamped(long stamp) {
    var storage =
        new BrokerStorage(
            100, List.of(new DirectoryStatus(new Uuid(7, 7), stamp, Impairment.NONE)));
    return ClusterImage.of(
        50, 1, List.of(storage.toRecord().brokerId(config.node().id()).brokerEpoch(EPOCH).build()));
  }

  private boolean sendsHeartbeats(Controller controller) throws InterruptedException {
    int before = controller.heartbeatCount;
    host.clock().sleep(Duration.ofSeconds(2));
    return controller.heartbeatCount > before;
  }

  @Test
  void aRemovedVoterIsToldHowToReturn() {
    register(
        ErrorCode.BROKER_ID_NOT_REGISTERED,
        (_, broker) ->
            assertThatThrownBy(broker::awaitServing)
                .hasMessageContainingAll("controller.quorum.bootstrap.servers", "add-voter"));
  }

  @Test
  void aDuplicateGivesUpAfterAMinuteWhateverFailedBefore() {
    register(
        ErrorCode.UNKNOWN_SERVER_ERROR,
        (controller, broker) -> {
          controller.keepsRefusing = true;
          host.clock().sleep(Duration.ofMinutes(3));
          controller.error = ErrorCode.DUPLICATE_BROKER_REGISTRATION;
          long beginNanos = host.clock().nanos();

          assertThatThrownBy(broker::awaitServing)
              .isInstanceOf(IOException.class)
              .hasMessageContaining("a node.id of its own");
          assertThat(Duration.ofNanos(host.clock().nanos() - beginNanos))
              .isBetween(Duration.ofMinutes(1), Duration.ofMinutes(2));
        });
  }

  @Test
  void aStartEndsWithAnErrorThatSomebodyHasToMend() {
    for (ErrorCode error : LASTING) {
      register(
          error,
          (_, broker) ->
              assertThatThrownBy(broker::awaitServing)
                  .isInstanceOf(IOException.class)
                  .hasMessageContaining(error.name()));
    }
  }
}
