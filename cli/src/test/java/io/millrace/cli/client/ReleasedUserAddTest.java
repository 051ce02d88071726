package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.cluster.Node;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.security.sasl.Scram;
import io.millrace.test.TestBroker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Released versions of `user add` send both mechanisms in one request, which other clients may
/// not.
final class ReleasedUserAddTest {
  @Test
  void everyNodeTakesTheRequest() throws IOException {
    var request =
        AlterUserScramCredentialsRequest.builder()
            .upsertions(Stream.of(Scram.values()).map(ReleasedUserAddTest::change).toList())
            .build();
    try (TestBroker cluster = TestBroker.start(3, Map.of());
        var pool =
            new ConnectionPool(JdkHost.brief((_, e) -> e.printStackTrace()), "released", 1 << 20)) {
      for (Node node : cluster.client().nodes()) {
        var response =
            (AlterUserScramCredentialsResponse)
                pool.call(
                    node.endpoint(),
                    VersionedRequest.of(ApiKey.ALTER_USER_SCRAM_CREDENTIALS, 0, request),
                    cluster.client().in(Duration.ofMinutes(1)));
        assertThat(response.results()).singleElement().matches(result -> result.errorCode() == 0);
      }
    }
  }

  private static ScramCredentialUpsertion change(Scram scram) {
    byte[] salt = {1, 2, 3};
    return ScramCredentialUpsertion.builder()
        .name("ann")
        .mechanism(scram.id())
        .iterations(Scram.MIN_ITERATIONS)
        .salt(ByteBuffer.wrap(salt))
        .saltedPassword(ByteBuffer.wrap(scram.saltedPassword("secret", salt, Scram.MIN_ITERATIONS)))
        .build();
  }
}
