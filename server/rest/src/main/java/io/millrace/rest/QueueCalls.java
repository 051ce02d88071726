package io.millrace.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.internal.queue.AcknowledgeType;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.model.Json;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The routes that receive and acknowledge the records of a share group. A receipt has all that
/// names the lock of a record, so any broker takes its acknowledgement.
final class QueueCalls {
  /// How long a group is assumed to have state for all partitions of a topic.
  private static final Duration SUBSCRIPTION_LIFETIME = Duration.ofSeconds(5);

  private static final int MAX_SUBSCRIPTIONS = 1000;
  private static final Pattern RECEIPT =
      Pattern.compile("([\\w.-]{1,249}):(\\d{1,9}):(\\d{1,18}):([\\w-]{1,36})");

  private static final Map<String, AcknowledgeType> TYPES =
      Map.of(
          "accept",
          AcknowledgeType.ACCEPT,
          "release",
          AcknowledgeType.RELEASE,
          "reject",
          AcknowledgeType.REJECT,
          "renew",
          AcknowledgeType.RENEW);

  private QueueCalls() {}

  /// `POST /queues/{group}/receive`
  static HttpReply receive(RestCall call) throws IOException, InterruptedException {
    call.allowParameters("topic", "limit", "wait", "decode");
    String topic = call.target().text("topic", "");
    if (topic.isEmpty()) {
      throw new HttpError(HttpReply.BAD_REQUEST, "The parameter topic is missing.");
    }
    String group = call.variable("group");
    int limit = call.target().number("limit", 1, 1, 500);
    RecordJson json = RecordJson.of(call.target());
    Duration wait = call.waitLimit();
    boolean isNew = subscribe(call.lease(), group, topic);
    // A leader needs a moment to load the state of a group that it has not served yet.
    List<String> found =
        receive(
            call.lease(),
            group,
            topic,
            limit,
            isNew ? Duration.ofMillis(500) : Duration.ZERO,
            json);
    if (!found.isEmpty() || wait.isZero()) {
      return RestCall.json(new JsonLine().put("records", found));
    }
    return HttpReply.longLived(
        HttpReply.JSON,
        out -> {
          try (UserClients.Lease lease = call.leases().get()) {
            out.write(
                (new JsonLine().put("records", receive(lease, group, topic, limit, wait, json))
                        + "\n")
                    .getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  /// Returns whether this user has not received from the topic for a while.
  private static boolean subscribe(UserClients.Lease lease, String group, String topic)
      throws InterruptedException {
    String key = topic + " " + group;
    Long checked = lease.subscribed().get(key);
    if (checked != null && System.nanoTime() - checked < SUBSCRIPTION_LIFETIME.toNanos()) {
      return false;
    }
    Client client = lease.client();
    new SessionlessQueue(Machinery.of(client), group)
        .subscribe(topic, view -> client.admin().queues().isSubscribed(group, view));
    if (lease.subscribed().size() >= MAX_SUBSCRIPTIONS) {
      lease.subscribed().clear();
    }
    return lease.subscribed().put(key, System.nanoTime()) == null;
  }

  private static List<String> receive(
      UserClients.Lease lease,
      String group,
      String topic,
      int limit,
      Duration wait,
      RecordJson json)
      throws IOException {
    List<String> lines = new ArrayList<>();
    for (SessionlessQueue.Received each :
        new SessionlessQueue(Machinery.of(lease.reader()), group).receive(topic, limit, wait)) {
      lines.add(
          json.show(json.decode(lease.schemas(), each.record()))
              .put("deliveryCount", each.deliveryCount())
              .put("lockMs", each.lockDuration().toMillis())
              .put("receipt", receipt(each.lock()))
              .toString());
    }
    return lines;
  }

  private static String receipt(SessionlessQueue.Lock lock) {
    return lock.partition().topic()
        + ":"
        + lock.partition().partition()
        + ":"
        + lock.offset()
        + ":"
        + lock.member();
  }

  private static SessionlessQueue.Lock lock(@Nullable String receipt) {
    Matcher parts = RECEIPT.matcher(String.valueOf(receipt));
    if (!parts.matches()) {
      throw JsonInput.invalid("'" + Json.excerpt(String.valueOf(receipt)) + "' is not a receipt");
    }
    return new SessionlessQueue.Lock(
        new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2))),
        Long.parseLong(parts.group(3)),
        parts.group(4));
  }

  /// `POST /queues/{group}/acknowledge`. The status is 200 only if all acknowledgements are stored.
  static HttpReply acknowledge(RestCall call) throws IOException, InterruptedException {
    call.allowParameters();
    Map<SessionlessQueue.Lock, AcknowledgeType> all = read(call.request().text());
    Map<SessionlessQueue.Lock, ClientException> failed =
        new SessionlessQueue(Machinery.of(call.client()), call.variable("group")).acknowledge(all);
    ObjectNode body = RestCall.object().put("acknowledged", all.size() - failed.size());
    if (failed.isEmpty()) {
      return RestCall.json(body);
    }
    HttpError first = Failures.of(failed.values().iterator().next());
    ArrayNode receipts =
        body.put("error_code", first.code()).put("message", first.getMessage()).putArray("failed");
    failed.keySet().forEach(lock -> receipts.add(receipt(lock)));
    return HttpReply.of(first.status(), HttpReply.JSON, body + "\n");
  }

  private static Map<SessionlessQueue.Lock, AcknowledgeType> read(String body) throws IOException {
    Map<SessionlessQueue.Lock, AcknowledgeType> all = new LinkedHashMap<>();
    try (JsonParser json = JsonInput.FACTORY.createParser(body)) {
      json.nextToken();
      JsonInput.fields(
          json,
          "the body",
          name -> {
            AcknowledgeType type = TYPES.get(name);
            if (type == null) {
              throw JsonInput.unknown(name, "accept, release, reject and renew");
            }
            for (JsonInput.array(json, "\"" + name + "\""); JsonInput.nextItem(json); ) {
              if (all.put(lock(JsonInput.text(json, name)), type) != null
                  || all.size() > Sending.MAX_RECORDS) {
                throw JsonInput.invalid(
                    "it has a receipt twice, or more than " + Sending.MAX_RECORDS);
              }
            }
          });
    } catch (JsonProcessingException e) {
      throw JsonInput.malformed(e);
    }
    return all;
  }
}
