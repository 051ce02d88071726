package io.millrace.bench.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class ZoneLinkTest {
  @Test
  void bytesAndTheirEndArriveInOrderAndNoEarlierThanTheDelay() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Duration roundTrip = Duration.ofMillis(40);
    byte[] bytes = new byte[1 << 20];
    new SplittableRandom(1).nextBytes(bytes);
    try (ServerSocket node = new ServerSocket(0, 0, loopback);
        ZoneLink link = new ZoneLink(node.getLocalPort(), roundTrip);
        Socket near = new Socket(loopback, link.port())) {
      long start = System.nanoTime();
      near.getOutputStream().write(1);
      try (Socket far = node.accept()) {
        assertThat(far.getInputStream().read()).isOne();
        far.getOutputStream().write(2);
        assertThat(near.getInputStream().read()).isEqualTo(2);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(roundTrip);
        far.getOutputStream().write(bytes);
      }
      assertThat(near.getInputStream().readAllBytes()).isEqualTo(bytes);
    }
  }
}
