package io.millrace.interop.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.interop.Web;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with Kafka's settings and JAAS file for Kerberos, which they also use among
/// themselves.
@Timeout(600)
@Tag("integrations")
final class KerberosTest {
  private static final String SERVICE = "kafka/localhost";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path folder;

  @AutoClose private static Kdc kdc;
  @AutoClose private static SecuredNodes nodes;
  private static String first;

  private static String login(String principal, String keytab) {
    return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"%s@TEST\";"
        .formatted(folder.resolve(keytab), principal);
  }

  private static String realm() {
    return "-Djava.security.krb5.conf=" + folder.resolve("krb5.conf");
  }

  /// The first node has only the modules of the archive's runtime.
  private static void launch(NodeProcess node) throws IOException {
    String assemble = Files.readString(Repository.find().root().resolve("build/archive/assemble"));
    String modules =
        node.id() == 1 ? "--limit-modules=" + Web.find("MODULES=(\\S+)", assemble) : "";
    node.launch(
        Map.of(
            "MILLRACE_JAVA_OPTS",
            modules
                + " -XX:TieredStopAtLevel=1 "
                + realm()
                + " -Djava.security.auth.login.config="
                + folder.resolve("jaas")));
  }

  @BeforeAll
  static void start() throws Exception {
    kdc = new Kdc(folder);
    kdc.addKey(SERVICE, "node.keytab");
    String common = "security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\n";
    Files.writeString(folder.resolve("cached"), common);
    for (String principal : List.of("ann", "Root/admin", "bob")) {
      String name = principal.replaceFirst(".*/", "");
      kdc.addKey(principal, name + ".keytab");
      Files.writeString(
          folder.resolve(name), common + "sasl.jaas.config=" + login(principal, name + ".keytab"));
    }
    Files.writeString(
        folder.resolve("jaas"),
        "KafkaServer {\n"
            + login(SERVICE, "node.keytab")
            + "\n};\nKafkaClient {\n"
            + login("ann", "ann.keytab")
            + "\n};");
    nodes =
        new SecuredNodes(
            folder,
            3,
            Map.of(
                "sasl.enabled.mechanisms",
                "GSSAPI",
                "sasl.jaas.config",
                "",
                "sasl.mechanism.inter.broker.protocol",
                "GSSAPI",
                "sasl.kerberos.service.name",
                "kafka",
                "sasl.kerberos.principal.to.local.rules",
                "RULE:[2:$1-$2@$0](.*-admin@TEST)s/@.*///L,DEFAULT",
                "super.users",
                "User:kafka;User:root-admin"));
    for (NodeProcess node : nodes.cluster.nodes()) {
      launch(node);
    }
    for (NodeProcess node : nodes.cluster.nodes()) {
      node.awaitReady();
    }
    first = nodes.cluster.node(1).bootstrap();
    // The topic comes last, so that a node that knows it has the ACLs.
    for (String command :
        List.of(
            "user join ann staff",
            "acl add Group:staff all 'topic:*' 'group:*'",
            "topic create orders -p 3 -r 3")) {
      var _ = millrace(command, "admin").good();
    }
  }

  private static Shell.Result millrace(String command, String user) throws Exception {
    return kdc.run("millrace " + command + " --config " + user + " -b " + first);
  }

  private static String kcat(String arguments) {
    return "kcat -b "
        + first
        + " -X security.protocol=SASL_PLAINTEXT -X sasl.kerberos.min.time.before.relogin=0 "
        + arguments;
  }

  @Test
  void clientsOfAllKindsLogInAlsoWithANewKey() throws Exception {
    var _ = kdc.run("kinit -kt ann.keytab ann && echo old | " + kcat("-P -t orders")).good();
    kdc.addKey(SERVICE, "node.keytab");
    var _ = kdc.run("kinit -kt ann.keytab ann && echo new | " + kcat("-P -t orders")).good();

    List<String> java =
        new ArrayList<>(
            Repository.javaCommand(
                Repository.find().kafkaClassPath(),
                List.of(realm()),
                "org.apache.kafka.tools.consumer.ConsoleConsumer"));
    java.addAll(
        List.of(
            "--bootstrap-server",
            first,
            "--command-config",
            folder + "/ann",
            "--topic",
            "orders",
            "--from-beginning",
            "--max-messages",
            "2"));
    assertThat(Tool.run(java).orFail().output().lines()).contains("old", "new");
    assertThat(millrace("whoami", "cached").good()).contains("ann", "staff (stored)");
    assertThat(
            kdc.run(
                    "kdestroy; MILLRACE_JAVA_OPTS+=' -Djava.security.auth.login.config=jaas' millrace whoami --config cached -b "
                        + first)
                .good())
        .contains("ann");
    assertThat(millrace("whoami", "cached").err()).contains("Run kinit");
  }

  @Test
  void aReplayCanBeRetriedAndARenewalDisturbsNoLogin() throws Exception {
    List<String> java =
        new ArrayList<>(
            Repository.javaCommand(
                System.getProperty("java.class.path"),
                List.of(realm()),
                KerberosProbe.class.getName()));
    java.addAll(List.of(first, folder + "/ann.keytab"));

    assertThat(Tool.run(java).orFail().output().lines())
        .containsExactly("renewed: accepted", "begun before: accepted", "replayed: closed");
    nodes.awaitLogged("Request is a replay (34)");
  }

  @Test
  void aWrongHostNameOrClockIsExplained() throws Exception {
    assertThat(
            kdc.run("millrace whoami --config ann -b " + first.replace("localhost", "127.0.0.1"))
                .err())
        .contains("kafka/127.0.0.1", "Connect by the host name");
    // With a wrong clock, the timeouts of kcat do not work.
    var _ =
        kdc.run(
            "kinit -kt ann.keytab ann; %s; timeout 120 faketime -f +1h %s & while kill -0 $! && ! grep -q clocks node-1/server.log; do sleep 0.2; done; kill -9 -- -$!"
                .formatted(kcat("-L"), kcat("-L")));
    nodes.awaitLogged("Synchronize the clocks");
  }

  @Test
  void aPrincipalDoesNotBecomeAUserWithAPassword() throws Exception {
    var _ = millrace("user add bob <<<secret", "admin").good();

    KafkaClients.await(() -> millrace("whoami", "bob").err().contains("rejected"));
    nodes.awaitLogged("sasl.kerberos.user.prefix");
  }

  @Test
  void aMirrorLogsIn() throws Exception {
    try (NodeProcess target =
        BrokerKind.MILLRACE_FSYNC.create(Repository.find(), folder.resolve("target"), Map.of())) {
      launch(target);
      target.awaitReady();

      assertThat(
              kdc.run(
                      "millrace mirror add old --no-acls --from-config admin --from "
                          + first
                          + " -b "
                          + target.bootstrap())
                  .good())
          .contains("Mirroring 1 topic with 3 partitions");
    }
  }
}
