package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SchemaRegistryResponse;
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

/// The schema registry. It keeps every schema under its ID, and gives no ID twice.
final class SchemasFeature implements Feature {
  private static final String TOPIC = "_schemas";
  private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");
  private static final String BODY =
      """
      {"schema":"{\\"type\\":\\"fixed\\",\\"size\\":1,\\"name\\":\\"NAME\\"}"}\
      """;

  private final World world;
  private final Dice dice;
  private final SortedMap<Integer, Registration> byId = new TreeMap<>();
  private int names;

  /// @param nanos when it was acknowledged; [Entry#NEVER] if a rewind may have lost it
  private record Registration(String name, long nanos) {}

  SchemasFeature(World world) {
    this.world = world;
    this.dice = world.dice();
  }

  @Override
  public SortedMap<String, SimulatedProgram.Body> programs() {
    return new TreeMap<>(Map.of("registrar", this::register));
  }

  private void register(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    try (Client client = world.site().connect(host)) {
      while (!stopped.getAsBoolean()) {
        String name = "Schema" + names++ + "x";
        try {
          Matcher id =
              ID.matcher(
                  call(
                      client,
                      "POST",
                      "/subjects/" + name + "/versions",
                      BODY.replace("NAME", name)));
          if (id.find()) {
            noteId(Integer.parseInt(id.group(1)), name);
          }
        } catch (ClientException | UncheckedIOException e) {
          // Its outcome is unknown.
        }
        host.clock().sleep(dice.millis(100, 1_500));
      }
    }
  }

  private void noteId(int id, String name) {
    world.count("schemas");
    Registration other = byId.put(id, new Registration(name, world.nanos()));
    World.require(
        other == null || world.hasReportedLoss(TOPIC),
        () -> "the schema ID %d is given twice: to %s and to %s".formatted(id, other, name));
  }

  /// Returns the status, a space and the body.
  private String call(Client client, String method, String target, String body) {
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
                  .once(
                      dice.pick(world.site().cluster().addresses()),
                      VersionedRequest.of(ApiKey.SCHEMA_REGISTRY, 0, request));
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
    byId.forEach(
        (id, registration) -> {
          if (registration.nanos != Entry.NEVER) {
            String found =
                world.ask("schema " + id, client -> call(client, "GET", "/schemas/ids/" + id, ""));
            World.require(
                found.contains(registration.name) || world.hasReportedLoss(TOPIC),
                () -> "%s had the ID %d, which now gives %s".formatted(registration, id, found));
          }
        });
  }

  @Override
  public void onRewind(Rewind rewind) {
    // Without its topic, a cluster has a registry of its own.
    boolean hasTopic = world.image().topic(TOPIC).isPresent();
    byId.values()
        .removeIf(each -> !hasTopic || (!rewind.isRestore() && each.nanos >= rewind.nanos()));
    byId.replaceAll(
        (_, each) -> each.nanos < rewind.nanos() ? each : new Registration(each.name, Entry.NEVER));
  }

  @Override
  public String observe() {
    String subjects = world.ask("the subjects", client -> call(client, "GET", "/subjects", ""));
    // A registry keeps in memory what its log has lost.
    return world.hasReportedLoss(TOPIC) ? "" : subjects;
  }
}
