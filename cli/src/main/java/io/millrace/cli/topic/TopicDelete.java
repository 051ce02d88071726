package io.millrace.cli.topic;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.Glob;
import io.millrace.cli.client.Targets;
import io.millrace.client.Client;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.admin.Topics;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.io.PrintWriter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic delete`
@Command(
    name = "delete",
    aliases = "rm",
    description = "Deletes topics with all their records. They can be undeleted for a while.",
    mixinStandardHelpOptions = true)
public final class TopicDelete extends ClientCommand {
  @Parameters(arity = "1..*", paramLabel = "NAME")
  private List<String> names = new ArrayList<>();

  @Option(names = "--yes", description = "Skips the confirmation.")
  private boolean isSure;

  @Option(
      names = "--purge",
      description = "Deletes them for good, together with the deleted topics of these names.")
  private boolean isPurge;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "With --purge: only the deleted topic with this id.")
  private @Nullable String id;

  @Override
  public int run(Client client, PrintWriter out) {
    if (id != null && (!isPurge || names.size() > 1)) {
      throw usageError("--id needs --purge and one name");
    }
    if (isPurge) {
      return id == null
          ? purge(client, out)
          : purge(client, TopicUndelete.find(client, names.getFirst(), id), out);
    }
    Collection<TopicView> found = Glob.topics(client, names);
    List<String> all = found.stream().map(TopicView::name).toList();
    Topics topics = client.admin().topics();
    Optional<String> finality = topics.whyDeletionIsFinal();
    String what =
        "delete "
            + String.join(", ", all)
            + " with all records"
            + finality.map(reason -> ", for good: " + reason).orElse("");
    Supplier<Targets> targets =
        () ->
            Targets.topics(client, all)
                .with("whether topics can be undeleted", topics.whyDeletionIsFinal().isEmpty());
    if (!confirm(isSure, what, targets)) {
      return FAILED;
    }
    Map<String, ClientException.Refused> refusals = topics.deleteAll(found);
    List<TopicView> deleted =
        found.stream().filter(topic -> !refusals.containsKey(topic.name())).toList();
    deleted.forEach(topic -> out.println("deleted " + topic.name()));
    out.flush();
    warnIfNotKept(topics, deleted, finality);
    refusals.forEach(this::skipOrFail);
    return OK;
  }

  /// The cluster decides when it deletes, and a broker of an earlier version gives no reason.
  private void warnIfNotKept(Topics topics, List<TopicView> deleted, Optional<String> finality) {
    Set<Uuid> kept =
        topics.listLatestDeleted().stream().map(DeletedTopic::id).collect(Collectors.toSet());
    List<String> lost =
        deleted.stream().filter(topic -> !kept.contains(topic.id())).map(TopicView::name).toList();
    if (!lost.isEmpty()) {
      say(
          String.join(", ", lost)
              + " cannot be undeleted: "
              + finality.orElse("the cluster has not kept the records"));
    }
  }

  /// A protected topic that only a pattern has matched does not fail the command.
  private void skipOrFail(String topic, ClientException.Refused refusal) {
    if (refusal.code() != ErrorCode.POLICY_VIOLATION || names.contains(topic)) {
      throw refusal;
    }
    say("skipped " + refusal.getMessage());
  }

  private int purge(Client client, DeletedTopic topic, PrintWriter out) {
    if (!confirm(
        isSure,
        "purge the deleted topic " + topic.name() + " for good",
        () -> Targets.topicsAndDeleted(client, names))) {
      return FAILED;
    }
    client.admin().topics().purge(topic);
    out.println("purged " + topic.name());
    return OK;
  }

  private int purge(Client client, PrintWriter out) {
    List<DeletedTopic> trash = client.admin().topics().listLatestDeleted();
    Set<String> live = new LinkedHashSet<>();
    Set<DeletedTopic> deleted = new LinkedHashSet<>();
    for (String name : names) {
      Glob pattern = new Glob(name);
      List<DeletedTopic> found =
          trash.stream().filter(topic -> pattern.matches(topic.name())).toList();
      deleted.addAll(found);
      try {
        Glob.topics(client, List.of(name)).forEach(topic -> live.add(topic.name()));
      } catch (ClientException.Refused e) {
        if (found.isEmpty() || e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
          throw e;
        }
      }
    }
    List<String> shown = new ArrayList<>(live);
    deleted.forEach(
        topic ->
            shown.add(
                topic.name()
                    + " (deleted "
                    + topic.deletedAt().truncatedTo(ChronoUnit.SECONDS)
                    + ")"));
    Set<String> all = new LinkedHashSet<>(live);
    deleted.forEach(topic -> all.add(topic.name()));
    String what = "purge " + String.join(", ", shown) + " with all records, for good";
    if (!confirm(isSure, what, () -> Targets.topicsAndDeleted(client, all))) {
      return FAILED;
    }
    for (String name : all) {
      try {
        client.admin().topics().purge(name);
        out.println("purged " + name);
      } catch (ClientException.Refused e) {
        skipOrFail(name, e);
      }
    }
    return OK;
  }
}
