package io.millrace.bucket;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// S3Proxy on a directory. Maven fetches it on first use: as a dependency, its 55 MB would be
/// downloaded by every build.
final class S3Proxy implements ServerProgram {
  private static final String VERSION = "4.1.0";
  private static final String JAR = "s3proxy-" + VERSION + "-jar-with-dependencies.jar";

  private final Path home;
  private final int port;

  S3Proxy(Path home, int port) {
    this.home = home;
    this.port = port;
  }

  @Override
  public ProcessBuilder command() throws IOException, InterruptedException {
    Files.createDirectories(home.resolve("buckets").resolve(S3Server.BUCKET));
    Files.writeString(
        home.resolve("s3proxy.properties"),
        """
        s3proxy.endpoint=http://127.0.0.1:%d
        s3proxy.authorization=aws-v2-or-v4
        s3proxy.identity=%s
        s3proxy.credential=%s
        jclouds.provider=filesystem-nio2
        jclouds.identity=unused
        jclouds.credential=unused
        jclouds.filesystem.basedir=%s
        """
            .formatted(port, S3Server.ACCESS_KEY, S3Server.SECRET_KEY, home.resolve("buckets")));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            java, "-Xmx512m", "-jar", jar().toString(), "--properties", "s3proxy.properties");
    builder.environment().putAll(S3Server.environment());
    return builder;
  }

  private Path jar() throws IOException, InterruptedException {
    Path jar = Files.createDirectories(Programs.cache()).resolve(JAR);
    if (Files.exists(jar)) {
      return jar;
    }
    Path download = Files.createTempDirectory(Programs.cache(), "download");
    Path log = home.resolve("maven.log");
    Process maven =
        new ProcessBuilder(
                "mvn",
                "--batch-mode",
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy",
                "-Dartifact=org.gaul:s3proxy:" + VERSION + ":jar:jar-with-dependencies",
                "-DoutputDirectory=" + download)
            .directory(download.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (maven.waitFor() != 0) {
      throw new IOException("Maven could not fetch S3Proxy:\n" + Files.readString(log));
    }
    Files.move(download.resolve(JAR), jar, StandardCopyOption.ATOMIC_MOVE);
    Files.delete(download);
    return jar;
  }

  @Override
  public boolean tryPrepare() {
    return Programs.status("GET", port, "/") != 0;
  }
}
