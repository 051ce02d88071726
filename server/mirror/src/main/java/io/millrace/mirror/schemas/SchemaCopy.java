package io.millrace.mirror.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.host.Host;
import io.millrace.host.Http;
import io.millrace.host.Tasks;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.mirror.remote.SourceSettings;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.Steps;
import io.millrace.schema.Registry;
import io.millrace.schema.RegistrySettings;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One pass over the source's registry, which copies what this cluster's lacks: versions with their
/// IDs, soft deletions and settings. It asks subject by subject, because not all registries have
/// `GET /schemas`.
public final class SchemaCopy {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaCopy.class);
  private static final int NOT_FOUND = 404;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int MAX_RETRIES = 10;
  private static final int MAX_PROBLEMS = 20;
  private static final String DELETED = "?deleted=true";
  private static final List<String> SETTINGS =
      List.of("compatibilityLevel", "compatibilityPolicy", "compatibilityGroup", "normalize");

  private final Registry source;
  private final LocalRegistry local;
  private final Tasks tasks;
  private final Set<String> problems = new ConcurrentSkipListSet<>();
  private final Map<String, Tasks.Body> imports = new ConcurrentSkipListMap<>();
  private final Map<String, Tasks.Body> deletions = new ConcurrentSkipListMap<>();

  public SchemaCopy(MirrorServices services, MirrorRecord mirror) throws IOException {
    RegistrySettings settings =
        new SourceSettings(services.broker().node(), mirror)
            .parse(
                all ->
                    RegistrySettings.of(all.get(SourceSettings.REGISTRY), Map.of(), all)
                        .orElseThrow());
    this.source = new Registry(request -> sendPaced(services.host(), request), settings);
    this.tasks = services.host().tasks();
    this.local = new LocalRegistry(services);
  }

  private static Http.Response sendPaced(Host host, Http.Request request)
      throws IOException, InterruptedException {
    Http.Response response = host.http().send(request);
    for (int i = 0; i < MAX_RETRIES && response.status() == TOO_MANY_REQUESTS; i++) {
      LOG.info(
          "The registry at {} limits the rate of requests; retrying in 1 s",
          request.uri().getHost());
      host.clock().sleep(Duration.ofSeconds(1));
      response = host.http().send(request);
    }
    return response;
  }

  /// The subjects of the source, in all contexts.
  public Set<String> subjects() throws IOException {
    JsonNode all = source.call("GET", "/subjects" + DELETED, null);
    if (!all.isArray()) {
      throw new IOException("the address of --registry returns no list of subjects");
    }
    return texts(all);
  }

  /// Copies, and returns what could not be copied.
  public List<String> run() throws IOException, InterruptedException {
    if (!local.isImporting()) {
      return List.of(
          "No schemas are copied, because the registry here has left mode IMPORT. Run 'millrace mirror add' again");
    }
    imports.put("The global configuration", () -> copySettings("/config"));
    Steps.forEach(tasks, subjects(), false, this::plan);
    runAll(imports);
    runAll(deletions);
    return problems.stream().limit(MAX_PROBLEMS).toList();
  }

  private void plan(String subject) throws IOException {
    String versions = Registry.path(subject) + "/versions";
    // In this order, a version that is added meanwhile does not look deleted.
    Set<String> all = texts(find(source, versions + DELETED));
    Set<String> live = texts(find(source, versions));
    if (all.isEmpty()) {
      problems.add("The source lists subject '" + subject + "', but delivers no version of it.");
    }
    for (String version : all) {
      String name = "version %s of subject '%s'".formatted(version, subject);
      String path = versions + "/" + Registry.encoded(version);
      imports.put("The " + name, () -> copyVersion(subject, path, live.contains(version)));
      if (!live.contains(version)) {
        deletions.put("The deletion of " + name, () -> delete(path));
      }
    }
    for (String scope : List.of(subject, subject.replaceFirst("(?s)^(:\\.[^:]*:).*", "$1"))) {
      imports.put(
          "The configuration of '" + scope + "'",
          () -> copySettings("/config/" + Registry.encoded(scope)));
    }
  }

  /// References make steps depend on each other, so refused ones are repeated while others succeed.
  private void runAll(Map<String, Tasks.Body> steps) throws IOException, InterruptedException {
    Map<String, String> refused = new ConcurrentSkipListMap<>();
    do {
      refused.clear();
      Steps.forEach(
          tasks,
          steps.entrySet(),
          false,
          step -> {
            try {
              step.getValue().run();
            } catch (SchemaException e) {
              refused.put(step.getKey(), MirrorServices.reason(e));
            }
          });
    } while (steps.keySet().retainAll(refused.keySet()));
    refused.forEach((name, reason) -> problems.add(name + " is not copied: " + reason));
  }

  private void copyVersion(String subject, String path, boolean isLive) throws IOException {
    if (!(find(source, path + DELETED) instanceof ObjectNode there)) {
      throw new SchemaException("the source lists it, but does not deliver it.");
    }
    JsonNode here = find(local.api, isLive ? path : path + DELETED);
    if (!here.path("id").equals(there.path("id"))
        || !here.path("schema").equals(there.path("schema"))) {
      // The registry refuses an ID or a version that stands for another schema.
      local.api.register(
          subject,
          there.retain(
              "id", "version", "schemaType", "schema", "references", "metadata", "ruleSet"));
    }
  }

  private void delete(String path) throws IOException {
    if (!find(local.api, path).isMissingNode()) {
      local.api.call("DELETE", path, null);
    }
  }

  private static ObjectNode settings(Registry registry, String path) throws IOException {
    return find(registry, path) instanceof ObjectNode all
        ? all.retain(SETTINGS).removeNulls()
        : JsonNodeFactory.instance.objectNode();
  }

  private void copySettings(String path) throws IOException {
    ObjectNode wanted = settings(source, path);
    if (wanted.isEmpty()) {
      delete(path);
    } else if (!wanted.equals(settings(local.api, path))) {
      local.api.call("PUT", path, wanted);
    }
  }

  private static JsonNode find(Registry registry, String path) throws IOException {
    try {
      return registry.call("GET", path, null);
    } catch (Registry.Refused e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
      return MissingNode.getInstance();
    }
  }

  private static Set<String> texts(JsonNode array) {
    return array
        .valueStream()
        .map(JsonNode::asText)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
