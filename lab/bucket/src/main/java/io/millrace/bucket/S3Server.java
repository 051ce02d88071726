package io.millrace.bucket;

import io.millrace.nodes.FreePorts;
import io.millrace.nodes.ProcessReaper;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// A real S3 server on 127.0.0.1, with one bucket and made-up keys. It is SeaweedFS if that is
/// installed, and S3Proxy otherwise or with `-Dmillrace.s3=s3proxy`.
public final class S3Server implements Closeable {
  public static final String BUCKET = "millrace";
  public static final String REGION = "us-east-1";
  public static final String ACCESS_KEY = "made-up-access-key";
  public static final String SECRET_KEY = "made-up-secret-key";

  private static final Duration MAX_START_TIME = Duration.ofMinutes(2);

  private final Process process;
  private final int port;

  private S3Server(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /// Starts a server that keeps its data and `server.log` in `directory`, and waits until it takes
  /// uploads. It ends with this JVM at the latest.
  public static S3Server start(Path directory) throws IOException, InterruptedException {
    Path home = Files.createDirectories(directory).toAbsolutePath();
    Path log = home.resolve("server.log");
    int port = FreePorts.next();
    ServerProgram program = choose(home, port);
    Process process =
        program
            .command()
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    ProcessReaper.endWithThisJvm(process, Duration.ZERO);
    long deadline = System.nanoTime() + MAX_START_TIME.toNanos();
    while (!program.tryPrepare()) {
      if (!process.isAlive() || System.nanoTime() - deadline > 0) {
        process.destroyForcibly();
        throw new IOException("the S3 server did not start:\n" + Files.readString(log));
      }
      Thread.sleep(50);
    }
    return new S3Server(process, port);
  }

  private static ServerProgram choose(Path home, int port) throws IOException {
    Optional<Path> weed = Programs.weed();
    String name = System.getProperty("millrace.s3", weed.isPresent() ? "seaweedfs" : "s3proxy");
    return switch (name) {
      case "s3proxy" -> new S3Proxy(home, port);
      case "seaweedfs" ->
          new SeaweedFs(
              weed.orElseThrow(() -> new IOException("weed is not installed: run build/test")),
              home,
              port);
      default -> throw new IOException("-Dmillrace.s3=" + name + ": use seaweedfs or s3proxy");
    };
  }

  public int port() {
    return port;
  }

  /// The address of a store below `prefix` in the bucket.
  public String url(String prefix) {
    return url(prefix, port);
  }

  /// Like [#url(String)], through a proxy.
  public String url(String prefix, FaultyProxy proxy) {
    return url(prefix, proxy.port());
  }

  private static String url(String prefix, int port) {
    return "s3://%s/%s?endpoint=http://127.0.0.1:%d&region=%s"
        .formatted(BUCKET, prefix, port, REGION);
  }

  /// Starts a proxy in front of this server. The caller closes it.
  public FaultyProxy proxy() throws IOException {
    return new FaultyProxy(port);
  }

  /// The variables that a child process needs for this server. They hide the user's own AWS files.
  public static Map<String, String> environment() {
    return Map.of(
        "AWS_ACCESS_KEY_ID", ACCESS_KEY,
        "AWS_SECRET_ACCESS_KEY", SECRET_KEY,
        "AWS_SESSION_TOKEN", "",
        "AWS_CONFIG_FILE", "/dev/null",
        "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
        "AWS_EC2_METADATA_DISABLED", "true");
  }

  /// Does for the stores of this JVM what [#environment] does for a child process.
  public static void configureThisJvm() {
    System.setProperty("aws.accessKeyId", ACCESS_KEY);
    System.setProperty("aws.secretAccessKey", SECRET_KEY);
    System.setProperty("aws.configFile", "/dev/null");
    System.setProperty("aws.sharedCredentialsFile", "/dev/null");
    System.setProperty("aws.disableEc2Metadata", "true");
  }

  /// Kills the server.
  @Override
  public void close() throws IOException {
    try {
      process.destroyForcibly().waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the S3 server was ending");
    }
  }
}
