package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Net;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SchemaRegistryResponse;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.scenarios.oracle.Rewind;
import io.millrace.scenarios.oracle.SchemaAudit;
import io.millrace.simulator.SimulatedHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The schema registry, which [SchemaAudit] judges.
final class SchemasFeature implements Feature {
  private static final String TOPIC = SchemaAudit.TOPIC;
  private static final Pattern SUBJECT = Pattern.compile("\"([^\"]+)\"");
  private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");
  private static final String BODY =
      """
      {"schema":"{\\"type\\":\\"fixed\\",\\"size\\":1,\\"name\\":\\"NAME\\"}"}\
      """;

  private final World world;
  private final Dice dice;
  private final SchemaAudit audit;
  private int names;

  SchemasFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
    this.audit = new SchemaAudit(world.ledger());
  }

  @Override
  public SortedMap<String, SimulatedProgram.Body> programs() {
    return new TreeMap<>(Map.of("registrar", this::register));
  }

  private void register(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    try (Client client = world.site().connect(host)) {
      while (!stopped.getAsBoolean()) {
        String name = "Schema" + names++ + "x";
        audit.onRequest(name, world.site().nextOffsets(TOPIC));
        try {
          Matcher id =
              ID.matcher(
                  call(
                      client,
                      "POST",
                      "/subjects/" + name + "/versions",
                      BODY.replace("NAME", name)));
          if (id.find()) {
            world.count("schemas");
            audit.onRegistered(name, Integer.parseInt(id.group(1)), world.site().logEnd(TOPIC));
          }
        } catch (ClientException | UncheckedIOException e) {
          // Its outcome is unknown.
        }
        host.clock().sleep(dice.millis(100, 1_500));
      }
    }
  }

  /// Returns the status, a space and the body.
  private String call(Client client, String method, String target, String body) {
    return call(client, dice.pick(world.site().cluster().addresses()), method, target, body);
  }

  private static String call(
      Client client, Net.Endpoint node, String method, String target, String body) {
    SchemaRegistryRequest request =
        SchemaRegistryRequest.builder()
            .method(method)
            .target(target)
            .body(StandardCharsets.UTF_8.encode(body))
            .build();
    try {
      var response =
          (SchemaRegistryResponse)
              Machinery.of(client)
                  .once(node, VersionedRequest.of(ApiKey.SCHEMA_REGISTRY, 0, request));
      if (response.status() >= 500 || response.errorCode() != 0) {
        throw new IOException(
            response.errorMessage() + " " + StandardCharsets.UTF_8.decode(response.body()));
      }
      return response.status() + " " + StandardCharsets.UTF_8.decode(response.body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The registry has to refuse these, or to survive them.
  @Override
  public List<Deed> deeds() {
    return List.of(
        new Deed.Command("delete the schemas", client -> client.admin().topics().delete(TOPIC)),
        new Deed.Command(
            "let the schemas expire",
            client ->
                TopicsFeature.set(
                    world, client, TOPIC, "cleanup.policy", "delete", "retention.ms", "1")));
  }

  @Override
  public void audit() {
    Map<Integer, String> responses = new TreeMap<>();
    for (int id : audit.dueIds()) {
      responses.put(
          id, world.ask("schema " + id, client -> call(client, "GET", "/schemas/ids/" + id, "")));
    }
    world.attend();
    responses.forEach(audit::check);
    audit.onIdle(world.site().logEnd(TOPIC));
    world.count("schema audit");
  }

  @Override
  public void auditMirror(MirrorSite copy) {
    Net.Endpoint node = copy.cluster.node(1).address();
    Map<Integer, String> responses = new TreeMap<>();
    copy.run(
        client ->
            audit
                .dueIds()
                .forEach(
                    id -> responses.put(id, call(client, node, "GET", "/schemas/ids/" + id, ""))));
    responses.forEach(audit::checkCopied);
  }

  @Override
  public void onRewind(Rewind rewind) {
    audit.onRewind(rewind, world.image().topic(TOPIC).isPresent());
  }

  @Override
  public Runnable beforeRestart() {
    List<String> before = subjects();
    return () -> {
      List<String> after = subjects();
      world.attend();
      audit.checkRestart(before, after);
    };
  }

  private List<String> subjects() {
    String response = world.ask("the subjects", client -> call(client, "GET", "/subjects", ""));
    Checks.require(response.startsWith("200"), () -> "the subjects cannot be listed: " + response);
    return SUBJECT.matcher(response).results().map(each -> each.group(1)).toList();
  }
}
