package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPatternTest {
  private static boolean matches(String pattern, String client) {
    return HostPattern.parse(pattern)
        .orElseThrow()
        .contains(HostPattern.parse(client).orElseThrow());
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/8, 10.255.255.255, true",
    "10.9.9.9/8, 10.0.0.0, true",
    "10.0.0.0/8, 11.0.0.0, false",
    "0.0.0.0/0, 200.1.2.3, true",
    "0.0.0.0/0, 0:0:0:0:0:0:0:1, false",
    "::/0, 127.0.0.1, false",
    "::1, 0:0:0:0:0:0:0:1, true",
    "2001:DB8::/32, 2001:db8:0:0:0:0:0:7, true",
    "fe80::/10, fe80:0:0:0:0:0:0:1%eth0, true",
    "::ffff:10.0.0.1, 10.0.0.1, true",
    "10.0.0.0/8, ::ffff:10.0.0.1, true",
    "::192.168.1.0/24, 192.168.1.5, false"
  })
  void matchesByNumber(String pattern, String client, boolean expected) {
    assertThat(matches(pattern, client)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "localhost",
        "cafe",
        "10.1",
        "10.0.0.*",
        "10.0.0.256",
        "10.0.0.0/33",
        "10.0.0.0/",
        "10.0.0.0/-1",
        "10.0.0.0/255.0.0.0",
        "::/129",
        "::ffff:10.0.0.0/24",
        "[::1]",
        " 10.0.0.1",
        "10.0.0.1:9092",
        "1::2::3"
      })
  void anythingElseIsNoPattern(String text) {
    assertThat(HostPattern.parse(text)).isEmpty();
  }

  @Test
  void agreesWithArithmetic() throws Exception {
    for (int seed = 0; seed < 2000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] net = new byte[random.nextBoolean() ? 4 : 16];
      random.nextBytes(net);
      byte[] client = net.clone();
      client[random.nextInt(client.length)] ^= (byte) (1 << random.nextInt(8));
      int bits = random.nextInt(8 * net.length + 1);
      int rest = 8 * net.length - bits;
      assertThat(
              matches(
                  InetAddress.getByAddress(net).getHostAddress() + "/" + bits,
                  InetAddress.getByAddress(client).getHostAddress()))
          .as("seed %d", seed)
          .isEqualTo(
              new BigInteger(1, net)
                  .shiftRight(rest)
                  .equals(new BigInteger(1, client).shiftRight(rest)));
    }
  }
}
