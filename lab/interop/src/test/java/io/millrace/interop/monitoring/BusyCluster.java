package io.millrace.interop.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.interop.TestCluster;
import io.millrace.interop.Web;
import io.millrace.nodes.FreePorts;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// Three nodes that use every feature which has metrics, and a fourth that they mirror.
final class BusyCluster implements AutoCloseable {
  private static final int MAX_BODY_BYTES = 100_000;

  final List<Web> webs;

  private final TestCluster cluster;
  private final NodeProcess source;
  private final Shell shell;
  private @Nullable KafkaProducer<String, String> unfinished;

  BusyCluster(Path folder) throws IOException {
    Repository repository = Repository.find();
    Path key = repository.root().resolve("lib/security/src/test/resources/keys/server.pem");
    Map<String, String> settings = new TreeMap<>();
    settings.put("http.max.request.bytes", String.valueOf(MAX_BODY_BYTES));
    settings.put("remote.storage.url", "file:" + folder.resolve("store"));
    settings.put("backup.interval.ms", "1000");
    // Only a listener with TLS has a certificate that expires.
    settings.put(
        "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL");
    settings.put("ssl.keystore.location", key.toString());
    cluster =
        TestCluster.millrace()
            .http("http")
            .settings(settings)
            .settingsByNode(
                node ->
                    Map.of("listeners", node.listeners() + ",SSL://127.0.0.1:" + FreePorts.next()))
            .create(folder);
    webs = cluster.webs();
    source = BrokerProcessExtension.create(folder.getFileName() + "-source", Map.of());
    shell = new Shell(folder, cluster.bootstrap());
  }

  /// Starts the nodes, and creates what lasts: topics, a table, a mirror, a group that lags and an
  /// open transaction.
  void start() throws Exception {
    source.start();
    cluster.start();
    KafkaClients clients = new KafkaClients(cluster.bootstrap());
    clients.createTopic("orders", 3, "table.enable", "true", "table.commit.interval.ms", "1000");
    clients.createTopic("checked", 1, "value.schema.validation", "full");
    clients.createTopic("payments", 1);
    KafkaClients ofSource = new KafkaClients(source.bootstrap());
    ofSource.createTopic("copied", 1);
    ofSource.commit("readers", "copied", 0);
    run("millrace mirror add old --from " + source.bootstrap());
    run("seq 100 | millrace produce orders && millrace consume orders -g packers");
    unfinished = clients.producer("transactional.id", "open", "transaction.timeout.ms", 900_000);
    unfinished.initTransactions();
    unfinished.beginTransaction();
    unfinished.send(new ProducerRecord<>("payments", "unfinished")).get();
  }

  private void run(String line) throws Exception {
    Shell.Result result = shell.run(line);
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  /// Does one round of what has a rate: good and bad requests of each kind.
  void work() throws Exception {
    Web web = webs.getFirst();
    web.post("/subjects/checked-value/versions", Web.schema("AVRO", "'int'"));
    web.post("/subjects/checked-value/versions", Web.schema("AVRO", "nonsense"));
    web.post("/topics/orders/records", "{'value':'apple'}");
    web.post("/topics/orders/records", " ".repeat(MAX_BODY_BYTES + 1));
    web.post("/queues/workers/receive?topic=orders&wait=1", "");
    // The counts of rebalances start anew when a group's coordinator moves.
    run("millrace consume orders -g tasters");
    try (var producer = new KafkaClients(cluster.bootstrap()).producer()) {
      var _ = producer.send(new ProducerRecord<>("checked", "without a schema"));
    }
  }

  @Override
  public void close() throws IOException {
    try (cluster;
        source) {
      if (unfinished != null) {
        unfinished.close();
      }
    }
  }
}
