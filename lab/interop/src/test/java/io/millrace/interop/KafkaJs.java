package io.millrace.interop;

import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// KafkaJS, the client of Node.js. `lab/interop/kafkajs` holds the programs; npm installs KafkaJS
/// under `lab/interop/target`, at the version and checksum of the lock file.
public final class KafkaJs {
  private KafkaJs() {}

  /// Installs a program into a folder of its own, and returns its path.
  public static Path install(String program) throws Exception {
    return install("kafkajs", program);
  }

  /// The same for a program in another folder of `lab/interop`, with that folder's lock file.
  public static Path install(String source, String program) throws Exception {
    Path interop = Repository.find().root().resolve("lab/interop");
    Path folder = interop.resolve("target/kafkajs").resolve(program.replace(".js", ""));
    Files.createDirectories(folder);
    for (String file : List.of("package.json", "package-lock.json", program)) {
      Files.copy(
          interop.resolve(source).resolve(file),
          folder.resolve(file),
          StandardCopyOption.REPLACE_EXISTING);
    }
    try {
      Tool.run(
              List.of(
                  "npm",
                  "ci",
                  "--prefix",
                  folder.toString(),
                  "--ignore-scripts",
                  "--prefer-offline",
                  "--no-audit",
                  "--no-fund"))
          .orFail();
    } catch (IOException e) {
      throw new IllegalStateException("npm could not install KafkaJS; it needs Node.js 26", e);
    }
    return folder.resolve(program);
  }
}
