import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/// Runs Apache Kafka's authorizer. Reads space-separated words, with numbers as in the protocol:
/// `new OPEN`, `rule TYPE NAME PATTERN PRINCIPAL HOST OPERATION PERMISSION`, and `ask PRINCIPAL
/// HOST OPERATION TYPE NAME`, for which it prints `true` or `false`.
public class KafkaDecisions {
  private record Sender(KafkaPrincipal principal, InetAddress clientAddress)
      implements AuthorizableRequestContext {
    public String listenerName() {
      return "X";
    }

    public SecurityProtocol securityProtocol() {
      return SecurityProtocol.SASL_SSL;
    }

    public int requestType() {
      return 0;
    }

    public int requestVersion() {
      return 0;
    }

    public String clientId() {
      return "";
    }

    public int correlationId() {
      return 0;
    }
  }

  public static void main(String[] args) throws Exception {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    StandardAuthorizer authorizer = null;
    Map<Uuid, StandardAcl> rules = new HashMap<>();
    StringBuilder answers = new StringBuilder();
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      switch (words[0]) {
        case "new" -> {
          authorizer = new StandardAuthorizer();
          authorizer.configure(
              Map.of("super.users", "User:root", "allow.everyone.if.no.acl.found", words[1]));
          authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
          rules.clear();
        }
        case "rule" ->
            rules.put(
                Uuid.randomUuid(),
                new StandardAcl(
                    ResourceType.fromCode(Byte.parseByte(words[1])),
                    words[2],
                    PatternType.fromCode(Byte.parseByte(words[3])),
                    words[4],
                    words[5],
                    AclOperation.fromCode(Byte.parseByte(words[6])),
                    AclPermissionType.fromCode(Byte.parseByte(words[7]))));
        default -> {
          if (!rules.isEmpty()) {
            authorizer.loadSnapshot(new HashMap<>(rules));
            rules.clear();
          }
          authorizer.completeInitialLoad();
          var sender =
              new Sender(
                  new KafkaPrincipal("User", words[1].substring(5)),
                  InetAddress.getByName(words[2]));
          var action =
              new Action(
                  AclOperation.fromCode(Byte.parseByte(words[3])),
                  new ResourcePattern(
                      ResourceType.fromCode(Byte.parseByte(words[4])),
                      words[5],
                      PatternType.LITERAL),
                  1,
                  false,
                  false);
          answers
              .append(
                  authorizer.authorize(sender, List.of(action)).get(0)
                      == AuthorizationResult.ALLOWED)
              .append('\n');
        }
      }
    }
    System.out.print(answers);
  }
}
