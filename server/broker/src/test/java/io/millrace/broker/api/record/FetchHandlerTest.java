package io.millrace.broker.api.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.replication.FetchSessions;
import io.millrace.replication.Partitions;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FetchHandlerTest {
  @ParameterizedTest
  @CsvSource({
    "4, NOT_LEADER_OR_FOLLOWER",
    "5, NOT_LEADER_OR_FOLLOWER",
    "6, KAFKA_STORAGE_ERROR",
    "18, KAFKA_STORAGE_ERROR"
  })
  void clientsGetErrorsThatTheyKnow(short version, ErrorCode told) throws InterruptedException {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("broker");
      FetchSessions sessions =
          new FetchSessions(host, 1, new Partitions(), _ -> ErrorCode.KAFKA_STORAGE_ERROR);
      FetchRequest request =
          FetchRequest.builder()
              .topics(
                  List.of(
                      FetchRequest.FetchTopic.builder()
                          .topic("t")
                          .partitions(List.of(FetchRequest.FetchPartition.builder().build()))
                          .build()))
              .build();
      Reply reply =
          new FetchHandler(sessions, host.clock(), 1 << 20)
              .handle(request, new RequestContext(version, "", Caller.unconnected("PLAINTEXT")));
      assertThat(reply).isInstanceOf(Reply.Now.class);
      FetchResponse response = (FetchResponse) ((Reply.Now) reply).response();
      assertThat(response.responses().getFirst().partitions().getFirst().errorCode())
          .isEqualTo(told.code());
    }
  }
}
