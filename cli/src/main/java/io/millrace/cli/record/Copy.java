package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.ClusterAccess;
import io.millrace.cli.client.SecurityFile;
import io.millrace.cli.text.ProgressLine;
import io.millrace.cli.text.Summary;
import io.millrace.client.Client;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.record.CopiedRecords;
import io.millrace.ops.record.RetentionWarning;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace copy`
@Command(name = "copy", description = Summary.COPY, mixinStandardHelpOptions = true)
public final class Copy extends ClientCommand {
  @Parameters(index = "0", paramLabel = "FROM")
  private String source = "";

  @Parameters(index = "1", paramLabel = "TO")
  private String target = "";

  @Option(
      names = "--to-bootstrap",
      paramLabel = "HOST:PORT",
      description =
          "The cluster of the second topic. Default: bootstrap.servers of --to-config, else the same.")
  private @Nullable String otherCluster;

  @Option(
      names = "--to-config",
      paramLabel = "FILE",
      description = "As --config, for the cluster of the second topic.")
  private @Nullable String otherConfig;

  @Option(names = "--same-partitions", description = "Keeps partition numbers. Default: by key.")
  private boolean keepsPartitions;

  @Option(
      names = "--new-times",
      description =
          "Gives records the current time. Default: they keep their timestamps, which retention uses.")
  private boolean hasNewTimes;

  @Mixin private final Selection selection = new Selection();

  @Override
  public boolean isEndless() {
    return selection.follows;
  }

  @Override
  public int run(Client client, PrintWriter out) throws InterruptedException {
    Map<String, String> settings;
    try {
      settings = SecurityFile.settings(otherConfig);
    } catch (IllegalArgumentException e) {
      throw usageError("--to-config: " + e.getMessage());
    }
    String addresses =
        otherCluster != null
            ? otherCluster
            : settings.getOrDefault(SecurityFile.BOOTSTRAP, access().bootstrap());
    ClusterAccess others;
    try {
      others =
          otherCluster == null && otherConfig == null
              ? access()
              : ClusterAccess.of("--to-bootstrap", addresses, "--to-config", settings);
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    if (otherCluster == null
        && source.equals(target)
        && others.bootstrap().equals(access().bootstrap())) {
      throw usageError("copying '" + source + "' onto itself would double it");
    }
    if (otherCluster == null && otherConfig == null) {
      return copy(client, client, out);
    }
    try (Client other = connect(others, usual -> usual.createTopics(true))) {
      return copy(client, other, out);
    }
  }

  private int copy(Client from, Client to, PrintWriter out) throws InterruptedException {
    AtomicLong read = new AtomicLong();
    long copied;
    try (RecordStream records = selection.open(from, List.of(source));
        var _ = new ProgressLine(terminal(), () -> "%,d records read".formatted(read.get()))) {
      var filter = selection.filter();
      Predicate<StoredRecord<byte[], byte[]>> counting =
          record -> {
            read.incrementAndGet();
            return filter.test(record);
          };
      RetentionWarning oldTimes =
          hasNewTimes ? null : new RetentionWarning(to, target, "--new-times", this::say);
      copied =
          new CopiedRecords(to, target, keepsPartitions, oldTimes)
              .copy(records, counting, selection.count);
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    out.printf("copied %,d records%n", copied);
    return OK;
  }
}
