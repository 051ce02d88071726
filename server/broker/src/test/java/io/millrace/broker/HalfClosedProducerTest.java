package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.WireClient;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.message.ApiKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class HalfClosedProducerTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void wholeRequestsAreAnsweredAfterTheClientHasClosedItsOutput(
      int bytesOfAnother, @TempDir Path directory) throws Exception {
    try (InProcessBroker broker = InProcessBroker.start(directory);
        BrokerClient client = broker.connect();
        WireClient framing = new WireClient(JdkHost.brief((_, _) -> {}), broker.endpoint());
        SocketChannel socket =
            SocketChannel.open(
                new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), broker.endpoint().port()))) {
      ByteBuffer frame =
          framing.frame(
              ApiKey.PRODUCE, 9, Requests.produce("t", client.create("t"), 0, -1, Batches.of("v")));
      socket.write(
          new ByteBuffer[] {
            frame.duplicate(), frame.duplicate(), frame.slice().limit(bytesOfAnother)
          });
      socket.shutdownOutput();

      ByteBuffer responses = ByteBuffer.wrap(socket.socket().getInputStream().readAllBytes());

      assertThat(responses.limit())
          .isPositive()
          .isEqualTo(2 * (Integer.BYTES + responses.getInt(0)));
    }
  }
}
