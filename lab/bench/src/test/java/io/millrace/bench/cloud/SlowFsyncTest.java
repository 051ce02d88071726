package io.millrace.bench.cloud;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SlowFsyncTest {
  @Test
  void namesAMissingCompilerAndTheRemedy(@TempDir Path folder) {
    String compiler = folder.resolve("no-cc").toString();

    assertThatIOException()
        .isThrownBy(() -> SlowFsync.build(compiler, folder))
        .withMessageContainingAll(compiler, "Install gcc");
  }
}
