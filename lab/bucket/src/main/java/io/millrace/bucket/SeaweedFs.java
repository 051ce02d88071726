package io.millrace.bucket;

import io.millrace.nodes.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// SeaweedFS: master, volume server, filer and S3 gateway in one process.
final class SeaweedFs implements ServerProgram {
  private final Path program;
  private final Path home;
  private final int port;
  private final int masterPort = FreePorts.next();
  private final int filerPort = FreePorts.next();

  SeaweedFs(Path program, Path home, int port) {
    this.program = program;
    this.home = home;
    this.port = port;
  }

  @Override
  public ProcessBuilder command() throws IOException {
    // No "Admin": for an administrator, SeaweedFS creates a missing bucket instead of refusing.
    Files.writeString(
        home.resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(S3Server.ACCESS_KEY, S3Server.SECRET_KEY));
    // SeaweedFS 4.18 delays uploads for its first 15 s if it has a volume with an id above 0, even
    // one that it has just created. So it gets an empty volume 0: a superblock of version 3.
    Path volume = home.resolve(S3Server.BUCKET + "_0.dat");
    if (!Files.exists(volume)) {
      Files.write(volume, new byte[] {3, 0, 0, 0, 0, 0, 0, 0});
      Files.createFile(home.resolve(S3Server.BUCKET + "_0.idx"));
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "-logtostderr",
                "server",
                "-dir=" + home,
                // The default is the machine's public address.
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.port=" + masterPort,
                "-volume.port=" + FreePorts.next(),
                "-volume.max=100",
                "-volume.minFreeSpace=200MiB",
                "-filer",
                "-filer.port=" + filerPort,
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.port=" + port,
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
    for (String part : List.of("master", "volume", "filer", "s3")) {
      int grpcPort = FreePorts.next();
      command.add("-" + part + ".port.grpc=" + grpcPort);
      // It has no option for the place of these sockets, and leaves them behind when it is killed.
      new File("/tmp/seaweedfs-" + part + "-grpc-" + grpcPort + ".sock").deleteOnExit();
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    // It would take the user's AWS keys for an administrator's, and use a proxy.
    builder.environment().clear();
    builder.environment().put("HOME", home.toString());
    return builder;
  }

  @Override
  public boolean tryPrepare() {
    return Programs.status("GET", port, "/") != 0
        && Programs.status("GET", masterPort, "/dir/lookup?volumeId=0") == 200
        && Programs.status("POST", filerPort, "/buckets/" + S3Server.BUCKET + "/") != 0
        && Programs.status("GET", filerPort, "/buckets/" + S3Server.BUCKET + "/") == 200;
  }
}
