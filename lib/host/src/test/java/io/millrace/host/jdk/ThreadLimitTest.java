package io.millrace.host.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ThreadLimitTest {
  @Test
  void theLowestLimitCounts(@TempDir Path root) throws IOException {
    assertThat(ThreadLimit.read(root)).isEqualTo(Integer.MAX_VALUE);

    Path process = Files.createDirectories(root.resolve("proc/self"));
    Files.writeString(
        process.resolve("limits"), "Max processes             4096      unlimited    processes\n");
    assertThat(ThreadLimit.read(root)).isEqualTo(4096);

    Path group = Files.createDirectories(root.resolve("sys/fs/cgroup/pod/node"));
    Files.writeString(process.resolve("cgroup"), "0::/pod/node\n");
    Files.writeString(group.resolve("pids.max"), "max\n");
    Files.writeString(group.resolveSibling("pids.max"), "200\n");
    assertThat(ThreadLimit.read(root)).isEqualTo(200);
  }

  @Test
  void theLastThreadsAreAReserve(@TempDir Path root) throws IOException {
    Path process = Files.createDirectories(root.resolve("proc/self"));
    Files.writeString(process.resolve("status"), "Name:\tjava\nThreads:\t75\n");
    assertThat(ThreadLimit.isNear(root, 85)).isTrue();
    assertThat(ThreadLimit.isNear(root, 86)).isFalse();
  }
}
