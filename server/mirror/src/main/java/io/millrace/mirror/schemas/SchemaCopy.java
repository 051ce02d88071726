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
import io.millrace.schema.Registry;
import io.millrace.schema.RegistrySettings;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One pass over the source's registry, which copies what this cluster's lacks: versions with their
/// IDs, soft deletions and compatibility levels. It asks subject by subject, because not all
/// registries have `GET /schemas`.
public final class SchemaCopy {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaCopy.class);
  private static final int NOT_FOUND = 404;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int MAX_RETRIES = 10;
  private static final int MAX_PROBLEMS = 20;
  private static final String DELETED = "?deleted=true";

  private final Registry source;
  private final LocalRegistry local;
  private final List<String> problems = new ArrayList<>();

  public SchemaCopy(MirrorServices services, MirrorRecord mirror) throws IOException {
    RegistrySettings settings =
        new SourceSettings(services.broker().node(), mirror)
            .parse(
                all ->
                    RegistrySettings.of(all.get(SourceSettings.REGISTRY), Map.of(), all)
                        .orElseThrow());
    this.source = new Registry(request -> sendPaced(services.host(), request), settings);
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
    Map<String, Tasks.Body> imports = new LinkedHashMap<>();
    Map<String, Tasks.Body> deletions = new LinkedHashMap<>();
    imports.put("The global compatibility level", () -> copyLevel("/config"));
    for (String subject : subjects()) {
      String versions = Registry.path(subject) + "/versions";
      // In this order, a version that is added meanwhile does not look deleted.
      Set<String> all = texts(find(source, versions + DELETED));
      Set<String> live = texts(find(source, versions));
      for (String version : all) {
        String name = "version %s of subject '%s'".formatted(version, subject);
        String path = versions + "/" + Registry.encoded(version);
        imports.put("The " + name, () -> copyVersion(subject, path, live.contains(version)));
        if (!live.contains(version)) {
          deletions.put("The deletion of " + name, () -> delete(path));
        }
      }
      imports.put(
          "The compatibility level of subject '" + subject + "'",
          () -> copyLevel("/config/" + Registry.encoded(subject)));
    }
    runAll(imports);
    runAll(deletions);
    return problems.stream().limit(MAX_PROBLEMS).toList();
  }

  /// References make steps depend on each other, so refused ones are repeated while others succeed.
  private void runAll(Map<String, Tasks.Body> steps) throws IOException, InterruptedException {
    Map<String, String> refused = new LinkedHashMap<>();
    do {
      refused.clear();
      for (Map.Entry<String, Tasks.Body> step : steps.entrySet()) {
        try {
          step.getValue().run();
        } catch (SchemaException e) {
          refused.put(step.getKey(), MirrorServices.reason(e));
        }
      }
    } while (steps.keySet().retainAll(refused.keySet()));
    refused.forEach((name, reason) -> problems.add(name + " is not copied: " + reason));
  }

  private void copyVersion(String subject, String path, boolean isLive) throws IOException {
    if (!(find(source, path + DELETED) instanceof ObjectNode there)) {
      return; // deleted meanwhile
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

  private void copyLevel(String path) throws IOException {
    String level = find(source, path).path("compatibilityLevel").asText();
    if (level.equals(find(local.api, path).path("compatibilityLevel").asText())) {
      return;
    }
    if (level.isEmpty()) {
      delete(path);
    } else {
      local.api.call(
          "PUT", path, JsonNodeFactory.instance.objectNode().put("compatibility", level));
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
