package io.millrace.listeners.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramCredential;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class UsersTest {
  private static ClusterImage with(ClusterImage image, Scram scram, String password) {
    byte[] salt = {1, 2, 3};
    ScramCredential credential =
        ScramCredential.of(scram, scram.saltedPassword(password, salt, 4096), salt, 4096);
    return image.apply(
        image.offset() + 1,
        1,
        UserScramCredentialRecord.builder()
            .name("alice")
            .mechanism(scram.id())
            .salt(ByteBuffer.wrap(salt))
            .storedKey(ByteBuffer.wrap(credential.storedKey()))
            .serverKey(ByteBuffer.wrap(credential.serverKey()))
            .iterations(4096)
            .build());
  }

  /// Tools set the password of one mechanism, and leave that of the other as it was.
  @Test
  void eachPasswordOfAUserIsRight() {
    ClusterImage image = with(ClusterImage.EMPTY, Scram.SHA_256, "first");
    ClusterImage both = with(image, Scram.SHA_512, "second");
    Users users = Users.ofCluster(() -> both, new JdkHost((_, _) -> {}));
    assertThat(users.verifyPassword("alice", "first")).isTrue();
    assertThat(users.verifyPassword("alice", "second")).isTrue();
    assertThat(users.verifyPassword("alice", "third")).isFalse();
    assertThat(users.verifyPassword("bob", "first")).isFalse();
  }

  @Test
  void aKnownVerdictNeedsNoTurnAndEndsWithItsPassword() {
    Host host = new JdkHost((_, _) -> {});
    AtomicReference<ClusterImage> image =
        new AtomicReference<>(with(ClusterImage.EMPTY, Scram.SHA_256, "old"));
    Users users = Users.ofCluster(() -> Objects.requireNonNull(image.get()), host);
    Deadline passed = host.clock().deadlineIn(Duration.ZERO);
    assertThat(users.verifyPassword("alice", "old", passed)).isEmpty();
    assertThat(users.verifyPassword("alice", "old")).isTrue();
    assertThat(users.verifyPassword("alice", "new")).isFalse();

    assertThat(users.verifyPassword("alice", "old", passed)).contains(true);
    assertThat(users.verifyPassword("alice", "new", passed)).contains(false);
    assertThat(users.verifyPassword("aliceo", "ld", passed)).isEmpty();

    image.set(with(Objects.requireNonNull(image.get()), Scram.SHA_256, "new"));
    assertThat(users.verifyPassword("alice", "old")).isFalse();
    assertThat(users.verifyPassword("alice", "new")).isTrue();
  }
}
