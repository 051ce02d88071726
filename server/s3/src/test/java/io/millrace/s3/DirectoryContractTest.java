package io.millrace.s3;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DirectoryContractTest extends JdkStoreContract {
  @TempDir Path directory;

  @Override
  String address(String name) {
    return directory.resolve(name).toUri().toString();
  }
}
