package io.millrace.interop.console;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.tools.Browser;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A day's work in the console of a [Shop], signed in over TLS. With the variable `SCREENSHOTS`,
/// the scripts save every page in that folder.
@Timeout(900)
@Tag("integrations")
final class ConsoleWorkTest {
  @Test
  void aUserWithFewAclsAndAnAdministratorDoTheirTasks(@TempDir Path folder) throws Exception {
    try (Shop shop = new Shop(folder)) {
      shop.open();
      String clientFile = shop.clientFile().toString();
      String root = Repository.find().root().toString();
      Browser.play("support.js", shop.console(), root, clientFile);
      Browser.play("administrator.js", shop.console(), root, clientFile);
      Browser.play("every-page.js", shop.console());
    }
  }
}
