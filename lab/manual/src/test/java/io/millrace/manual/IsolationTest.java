package io.millrace.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The manual's commands leave the developer's broker and installed artifacts alone.
final class IsolationTest {
  @Test
  void aPortInUseIsRefused() throws IOException {
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> Server.requireFree(listener.getLocalPort()))
          .hasMessageContaining("port " + listener.getLocalPort() + ", which is in use");
    }
  }

  @Test
  void onlyOtherGroupsAreShared(@TempDir Path shared, @TempDir Path own) throws IOException {
    Files.createDirectories(shared.resolve("org/junit"));
    Files.createDirectories(shared.resolve("io/netty"));
    Files.createDirectories(shared.resolve("io/millrace/old"));
    try (var _ = new LocalRepository(shared, own)) {
      assertThat(own.resolve("org/junit")).exists();
      assertThat(own.resolve("io/netty")).exists();
      assertThat(own.resolve("io/millrace")).doesNotExist();
      Files.createDirectories(own.resolve("io/millrace/new"));
    }
    assertThat(shared.resolve("io/millrace/new")).doesNotExist();
    assertThat(shared.resolve("org/junit")).exists();
  }
}
