package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.ops.alert.Alert;
import io.millrace.ops.alert.AlertFacts;
import io.millrace.ops.alert.Alerts;
import io.millrace.ops.check.Check;
import io.millrace.ops.check.Checklist;
import io.millrace.ops.check.Finding;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.BrokerMode;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// What needs attention: the alerts whose conditions hold, and the failed checks of `cluster
/// check`, each with its remedy. What could not be checked is sent too, so that the page never
/// takes silence for health.
final class Attention {
  private static final int MAX_NAMED = 5;

  /// These checks are about the state of a cluster, and not about how it was set up.
  private static final Map<Check, String> OF_STATE =
      Map.of(
          Check.LEADERS, "Leaders are unevenly spread",
          Check.DISK_SPACE, "Disks are filling up",
          Check.HEAP, "Brokers are near their limit of partitions",
          Check.BACKUP, "The backup is incomplete");

  private final Client client;
  private final Lines lines;

  Attention(Client client, Lines lines) {
    this.client = client;
    this.lines = lines;
  }

  void write() throws IOException {
    AlertFacts facts = AlertFacts.of(client);
    Alerts alerts = new Alerts(facts);
    for (Map.Entry<Alert, List<Alerts.Subject>> each : alerts.firing().entrySet()) {
      Alert alert = each.getKey();
      lines.add(
          problem(alert.title(), each.getValue(), alert.isUrgent(), alert.remedy())
              .put("alert", alert.id())
              .put("docs", alert.docs()));
    }
    modes();
    boolean namesStore =
        alerts.firing().containsKey(Alert.BACKUP_OLD)
            || alerts.firing().containsKey(Alert.UPLOADS_FAIL);
    for (Finding finding : Checklist.judge(facts.cluster())) {
      check(finding, finding.check() != Check.BACKUP || !namesStore);
    }
    for (String gap : alerts.gaps()) {
      lines.add(new JsonLine().put("unchecked", "alerts").put("why", gap));
    }
    lines.add(new JsonLine().put("isRestricted", ClusterOperations.of(client).isRestricted()));
  }

  /// @param isNews whether no alert has said the same
  private void check(Finding finding, boolean isNews) throws IOException {
    Check check = finding.check();
    boolean isCritical = check.severity() == Check.Severity.CRITICAL;
    if (finding.status() == Finding.Status.FAILED) {
      String title = isNews ? OF_STATE.get(check) : null;
      JsonLine line =
          title == null
              ? new JsonLine()
                  .put("found", finding.found())
                  .put("isUrgent", isCritical)
                  .put("remedy", check.remedy())
              : problem(
                  title,
                  List.of(new Alerts.Subject(Alerts.Kind.CLUSTER, "", finding.found())),
                  isCritical,
                  check.remedy());
      lines.add(line.put("check", check.id()).put("docs", check.docs()));
    } else if (finding.status() == Finding.Status.NOT_CHECKED
        && check != Check.ALERTS
        && check != Check.RESTORE_REHEARSAL) {
      lines.add(new JsonLine().put("unchecked", check.id()).put("why", finding.found()));
    }
  }

  /// A broker that an operator has taken out of service is easily forgotten.
  private void modes() throws IOException {
    List<Alerts.Subject> resting =
        Broker.all(client).stream()
            .filter(broker -> !broker.isDown() && broker.mode() != BrokerMode.NORMAL)
            .map(
                broker ->
                    new Alerts.Subject(
                        Alerts.Kind.NODE,
                        Integer.toString(broker.id()),
                        "Broker " + broker.id() + " is " + broker.mode().text()))
            .toList();
    if (!resting.isEmpty()) {
      lines.add(
          problem(
                  "Brokers that are out of service",
                  resting,
                  false,
                  "When the work is done, end that with 'millrace cluster maintenance ID --off' or 'millrace cluster drain ID --cancel'")
              .put("docs", "docs/balancing.md"));
    }
  }

  private static JsonLine problem(
      String title, List<Alerts.Subject> subjects, boolean isUrgent, String remedy) {
    List<Alerts.Subject> named = subjects.stream().limit(MAX_NAMED).toList();
    int more = subjects.size() - named.size();
    String texts = named.stream().map(Alerts.Subject::text).collect(Collectors.joining(", "));
    return new JsonLine()
        .put("attention", title + ": " + texts + (more > 0 ? " and " + more + " more" : ""))
        .put("isUrgent", isUrgent)
        .put("link", list(named.getFirst().kind()))
        .put("title", title)
        .put(
            "subjects",
            named.stream()
                .map(
                    each ->
                        new JsonLine().put("text", each.text()).put("link", link(each)).toString())
                .toList())
        .put("more", more)
        .put("remedy", remedy);
  }

  /// Returns the page that lists all subjects of a kind.
  private static String list(Alerts.Kind kind) {
    return switch (kind) {
      case CLUSTER, NODE, PARTITION -> "#/nodes";
      case TOPIC -> "#/topics";
      case GROUP -> "#/groups";
      case MIRROR -> "#/mirrors";
      case TABLE -> "#/tables";
    };
  }

  private static String link(Alerts.Subject subject) {
    String name = URLEncoder.encode(subject.name(), StandardCharsets.UTF_8).replace("+", "%20");
    return switch (subject.kind()) {
      case CLUSTER, NODE, MIRROR -> list(subject.kind());
      case PARTITION -> "#/topic/" + name + "/partitions";
      case TOPIC -> "#/topic/" + name + "/clients";
      case GROUP -> "#/group/" + name;
      case TABLE -> "#/tables?q=" + name;
    };
  }
}
