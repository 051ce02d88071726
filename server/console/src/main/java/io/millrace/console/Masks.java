package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import io.millrace.connection.VersionedRequest;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMaskRequest;
import io.millrace.protocol.message.DescribeMaskResponse;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The masks of the user of one request, by topic. If the cluster cannot be asked, methods throw.
final class Masks {
  /// A changed setting reaches a running search or export within this time.
  private static final Duration LIFETIME = Duration.ofSeconds(5);

  /// Limits the cache, since any producer can write headers that name topics.
  private static final int MAX_TOPICS = 1_000;

  private static final List<String> SOURCES =
      List.of(QueueHeaders.DEAD_TOPIC, QueueHeaders.DEAD_FIRST_TOPIC);

  private final Client client;
  private final Map<String, Mask> known = new HashMap<>();
  private long sinceNanos = System.nanoTime();

  Masks(Client client) {
    this.client = client;
  }

  Mask of(String topic) {
    if (System.nanoTime() - sinceNanos > LIFETIME.toNanos()) {
      known.clear();
      sinceNanos = System.nanoTime();
    }
    if (known.size() >= MAX_TOPICS && !known.containsKey(topic)) {
      known.clear();
    }
    return known.computeIfAbsent(topic, this::ask);
  }

  /// A dead letter is a copy of a record, so it also has the masks of the topics that it came from.
  Mask of(StoredRecord<byte[], byte[]> record) {
    Mask mask = of(record.topic());
    for (Header header : record.headers()) {
      String source = SOURCES.contains(header.name()) ? header.text() : null;
      if (source != null && source.length() <= TopicNames.MAX_LENGTH) {
        mask = mask.plus(of(source));
      }
    }
    return mask;
  }

  boolean hidesKeys(String topic) {
    return of(topic).covers("key");
  }

  private Mask ask(String topic) {
    Cluster cluster = Machinery.of(client);
    // The setting is refused unless all brokers know the request.
    if (!cluster.versions().has(ApiKey.DESCRIBE_MASK)) {
      return Mask.NONE;
    }
    String what = "asking which fields of '" + topic + "' are masked";
    DescribeMaskResponse response;
    try {
      response =
          cluster.atAny(
              what,
              VersionedRequest.of(
                  ApiKey.DESCRIBE_MASK, 0, DescribeMaskRequest.builder().topic(topic).build()),
              DescribeMaskResponse.class,
              answer -> ErrorCode.forCode(answer.errorCode()));
    } catch (ClientException.Refused e) {
      if (e.code() == ErrorCode.UNSUPPORTED_VERSION) {
        return Mask.NONE;
      }
      throw e;
    }
    ClientException.Refused.ensureDone(what, response.errorCode(), null);
    return Mask.of(response.fields());
  }
}
