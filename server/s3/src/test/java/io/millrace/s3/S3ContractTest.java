package io.millrace.s3;

import io.millrace.bucket.S3Server;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedServer.class)
@Tag("slow")
class S3ContractTest extends JdkStoreContract {
  private final S3Server server;
  private final UUID folder = UUID.randomUUID();

  S3ContractTest(S3Server server) {
    this.server = server;
  }

  @Override
  String address(String name) {
    return server.url(folder + "/" + name);
  }

  /// A thousand requests take seconds.
  @Override
  @Test
  @Tag("long")
  @SuppressWarnings("JUnitMethodInvoked") // it only adds the tag
  void manyKeysOfSeveralWritersAreListedInPagesAndDeletedAtOnce() throws Exception {
    super.manyKeysOfSeveralWritersAreListedInPagesAndDeletedAtOnce();
  }
}
