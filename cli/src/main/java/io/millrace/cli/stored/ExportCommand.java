package io.millrace.cli.stored;

import io.millrace.cli.text.Summary;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.export.ExportedMetadata;
import io.millrace.metadata.export.KafkaVersion;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.text.Printable;
import io.millrace.storage.directory.MetaProperties;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.offline.LogExport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `millrace export`: writes the data of a stopped node as a log directory of Apache Kafka.
@Command(name = "export", description = Summary.EXPORT, mixinStandardHelpOptions = true)
public final class ExportCommand implements Callable<Integer> {
  private static final int FAILED = 1;

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  @Option(
      names = "--from",
      required = true,
      arity = "1..*",
      paramLabel = "DIR",
      description =
          "The node's data directory, or each directory of log.dirs and metadata.log.dir.")
  private List<String> from = new ArrayList<>();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "DIR",
      description = "Kafka's log directory, which must not exist or be empty.")
  private String to = "";

  @Option(
      names = "--kafka-version",
      paramLabel = "VERSION",
      description = "The oldest Kafka that has to start on it: 3.9 or 4.4. Default: 4.4.")
  private String kafkaVersion = KafkaVersion.V4_4.toString();

  @Option(
      names = "--local-only",
      description = "Leaves out the records that are only in the object store, and lists them.")
  private boolean isLocalOnly;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    Host host = StoppedDirectory.host();
    try (StoppedNode node = new StoppedNode()) {
      KafkaVersion version = version();
      Path target = StoppedDirectory.path(to);
      if (target.toString().contains(",")) {
        throw new IOException(
            target
                + " has a comma, at which Kafka splits log.dirs: name another directory with --to");
      }
      LogExport.checkTarget(host.disk(), target);
      for (Path source : sources(target)) {
        node.add(source);
      }
      run(host, node, target, version, out);
      return 0;
    } catch (IOException e) {
      out.flush();
      spec.commandLine()
          .getErr()
          .println("millrace: " + Printable.text(InspectionCommand.reason(e)));
      return FAILED;
    } finally {
      out.flush();
    }
  }

  private KafkaVersion version() throws IOException {
    return Stream.of(KafkaVersion.values())
        .filter(each -> each.toString().equals(kafkaVersion))
        .findFirst()
        .orElseThrow(
            () ->
                new IOException(
                    "--kafka-version is '%s': use 3.9 for Kafka 3.9 to 4.3, and 4.4 for later ones"
                        .formatted(kafkaVersion)));
  }

  /// The metadata directory may also be one of `log.dirs`, and so be named twice.
  private Collection<Path> sources(Path target) throws IOException {
    Map<Path, Path> sources = new LinkedHashMap<>();
    for (String each : from) {
      Path source = StoppedDirectory.path(each);
      if (withoutLinks(target).startsWith(withoutLinks(source))) {
        throw new IOException(
            "%s is inside %s, which must stay unchanged: name another directory with --to"
                .formatted(target, source));
      }
      sources.putIfAbsent(withoutLinks(source), source);
    }
    return sources.values();
  }

  private static Path withoutLinks(Path path) throws IOException {
    Path parent = path.getParent();
    return parent == null || Files.exists(path)
        ? path.toRealPath()
        : withoutLinks(parent).resolve(parent.relativize(path));
  }

  private void run(Host host, StoppedNode node, Path target, KafkaVersion version, PrintWriter out)
      throws IOException {
    ClusterImage image = node.readMetadata();
    out.printf(
        "From node %d of cluster %s to %s, for Apache Kafka%n%n",
        node.id(), Printable.text(node.clusterId()), Printable.text(target.toString()));
    out.flush();
    ExportPlan plan = ExportPlan.of(node, image, isLocalOnly);
    ExportedMetadata metadata = new ExportedMetadata(image, node.id(), version);
    Path properties = target.resolve(KafkaProperties.FILE);
    ExportSummary summary = new ExportSummary(out, plan.topics().keySet());
    try (LogExport export = LogExport.begin(host.disk(), target)) {
      Map<TopicPartition, Integer> epochs = new TreeMap<>();
      for (Map.Entry<String, List<ExportPlan.Log>> topic : plan.topics().entrySet()) {
        for (ExportPlan.Log log : topic.getValue()) {
          export.copy(log.source(), log.report(), log.topicId(), log.startOffset());
          export.append(log.partition(), log.tombstones(), log.leaderEpoch());
          epochs.put(log.partition(), log.leaderEpoch());
        }
        summary.topic(topic.getKey(), topic.getValue());
      }
      metadata.write(host, target, node.directoryId(), epochs);
      SmallFile.replace(host.disk(), properties, KafkaProperties.text(image, node.id(), target));
      export.finish(new MetaProperties(node.id(), node.clusterId(), node.directoryId()));
    }
    summary.list("Records left out", plan.leftOut());
    summary.list("Left out", metadata.leftOut());
    summary.list("Warnings", ExportWarnings.of(image, plan, version));
    summary.next(properties, version);
  }
}
