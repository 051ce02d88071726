package io.millrace.cli.mirror;

import io.millrace.cli.client.SecurityFile;
import io.millrace.mirror.remote.SourceSettings;
import io.millrace.protocol.message.AlterMirrorRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/// The options that say what a mirror copies, and from where.
final class SourceOptions {
  @Option(
      names = "--from",
      paramLabel = "HOST:PORT",
      required = true,
      description = "Brokers of the source, as the brokers of this cluster reach them.")
  private String from = "";

  @Option(
      names = "--from-config",
      paramLabel = "FILE",
      description =
          "The security settings for the source, as for Kafka's clients. The brokers resolve its paths and placeholders.")
  private String file = "";

  @Option(
      names = "--registry",
      paramLabel = "URL",
      description = "Copies the schemas of this registry, if the source has no topic _schemas.")
  private String registry = "";

  @Option(
      names = "--topics",
      paramLabel = "PATTERN",
      split = ",",
      description = "The topics to copy, with * and ?. Default: all.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--exclude-topics",
      paramLabel = "PATTERN",
      split = ",",
      description = "The topics to leave out.")
  private List<String> excludedTopics = new ArrayList<>();

  @Option(
      names = "--exclude-groups",
      paramLabel = "PATTERN",
      split = ",",
      description = "The groups that are independent in the two clusters.")
  private List<String> excludedGroups = new ArrayList<>();

  @Option(
      names = "--read-only",
      description = "Writes nothing to the source: producers are refused here.")
  private boolean isReadOnly;

  @Option(
      names = "--follow-deletes",
      description = "Deletes old records when the source does, even by mistake.")
  private boolean followsStart;

  @Option(names = "--no-acls", description = "Copies no ACLs and no quotas.")
  private boolean skipsAccess;

  AlterMirrorRequest.Builder request() throws IOException {
    Map<String, String> settings;
    try {
      settings = new TreeMap<>(SecurityFile.unresolved(file));
    } catch (IllegalArgumentException e) {
      throw new IOException("--from-config: " + e.getMessage(), e);
    }
    String used = "security|sasl|ssl" + (registry.isEmpty() ? "" : "|schema|basic|bearer");
    settings.keySet().removeIf(name -> !name.matches("(" + used + ")\\..*"));
    if (!registry.isEmpty()) {
      settings.put(SourceSettings.REGISTRY, registry);
    }
    return AlterMirrorRequest.builder()
        .bootstrap(from)
        .settings(
            settings.entrySet().stream()
                .map(
                    each ->
                        AlterMirrorRequest.SourceSetting.builder()
                            .name(each.getKey())
                            .value(each.getValue())
                            .build())
                .toList())
        .topics(topics)
        .excludedTopics(excludedTopics)
        .excludedGroups(excludedGroups)
        .isReadOnly(isReadOnly)
        .followsStart(followsStart)
        .skipsAccess(skipsAccess);
  }
}
