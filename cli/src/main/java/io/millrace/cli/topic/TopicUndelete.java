package io.millrace.cli.topic;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.message.ErrorCode;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic undelete`
@Command(
    name = "undelete",
    description = "Brings back a deleted topic with its records, settings and group offsets.",
    mixinStandardHelpOptions = true)
public final class TopicUndelete extends ClientCommand {
  @Parameters(paramLabel = "NAME")
  private String name = "";

  @Option(names = "--as", paramLabel = "NEW-NAME", description = "Gives it another name.")
  private @Nullable String newName;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "Chooses among deleted topics of one name; see topic list --deleted.")
  private @Nullable String id;

  @Override
  public int run(Client client, PrintWriter out) {
    String target = newName == null ? name : newName;
    if (id == null) {
      client.admin().topics().undelete(name, target);
    } else {
      client.admin().topics().undelete(find(client, name, id), target);
    }
    out.println("undeleted " + name + (target.equals(name) ? "" : " as " + target));
    return OK;
  }

  /// The deleted topic with this name and id.
  static DeletedTopic find(Client client, String name, String id) {
    return client.admin().topics().listLatestDeleted().stream()
        .filter(topic -> topic.name().equals(name) && topic.id().toString().equals(id))
        .findFirst()
        .orElseThrow(
            () ->
                new ClientException.Refused(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "there is no deleted topic '%s' with id %s; see topic list --deleted"
                        .formatted(name, id)));
  }
}
