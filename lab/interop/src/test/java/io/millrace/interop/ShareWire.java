package io.millrace.interop;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;

/// A member of a share group that sends single requests with Kafka's message classes, on a
/// connection of its own. Results are text: `0-4x1 7x2` are acquired offsets with their delivery
/// counts, and anything else is the name of an error.
public final class ShareWire implements AutoCloseable {
  public static final byte ACCEPT = 1;
  public static final byte RELEASE = 2;
  public static final byte REJECT = 3;
  public static final byte RENEW = 4;

  private final Socket socket;
  private final String group;
  private final String memberId = Uuid.randomUuid().toString();
  private final Map<Uuid, List<Integer>> assignment = new LinkedHashMap<>();
  private int correlationId;

  /// The epoch of the next request of the share session.
  public int epoch;

  public int maxRecords = 500;
  public int maxBytes = 1 << 20;
  public boolean isExact;

  /// The offsets of the records in the batches of the last response.
  public final List<Long> sent = new ArrayList<>();

  /// Joins the group, and waits for partitions of the topic.
  public ShareWire(String bootstrap, String group, String topic) throws Exception {
    this.group = group;
    String[] address = bootstrap.split(":", -1);
    socket = new Socket(address[0], Integer.parseInt(address[1]));
    socket.setTcpNoDelay(true);
    int[] memberEpoch = {0};
    KafkaClients.await(
        "the member has partitions",
        () -> {
          send(
              new FindCoordinatorRequest.Builder(
                      new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)))
                  .build());
          var request =
              new ShareGroupHeartbeatRequestData()
                  .setGroupId(group)
                  .setMemberId(memberId)
                  .setMemberEpoch(memberEpoch[0])
                  .setSubscribedTopicNames(List.of(topic));
          var response =
              (ShareGroupHeartbeatResponseData)
                  send(new ShareGroupHeartbeatRequest.Builder(request).build());
          memberEpoch[0] = Math.max(memberEpoch[0], response.memberEpoch());
          if (response.assignment() != null) {
            response
                .assignment()
                .topicPartitions()
                .forEach(each -> assignment.put(each.topicId(), each.partitions()));
          }
          return !assignment.isEmpty();
        });
  }

  private ApiMessage send(AbstractRequest request) throws IOException {
    RequestHeader header =
        new RequestHeader(request.apiKey(), request.version(), "wire", ++correlationId);
    ByteBuffer bytes = request.serializeWithHeader(header);
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(4 + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
        .data();
  }

  private Uuid topicId() {
    return assignment.keySet().iterator().next();
  }

  /// Fetches until there are records or an error.
  public String fetch() throws Exception {
    String[] result = {""};
    KafkaClients.await(
        "there are records",
        () -> {
          result[0] = fetchOnce();
          return !result[0].isEmpty();
        });
    return result[0];
  }

  /// Fetches from all assigned partitions, and waits briefly.
  public String fetchOnce() throws IOException {
    return fetchOnce(epoch == 0, _ -> {});
  }

  /// Sends one request.
  ///
  /// @param names whether the request lists the partitions
  public String fetchOnce(boolean names, Consumer<ShareFetchRequestData> change)
      throws IOException {
    var request =
        new ShareFetchRequestData()
            .setGroupId(group)
            .setMemberId(memberId)
            .setShareSessionEpoch(epoch)
            .setMaxWaitMs(50)
            .setMinBytes(1)
            .setMaxBytes(maxBytes)
            .setMaxRecords(maxRecords)
            .setBatchSize(maxRecords)
            .setShareAcquireMode((byte) (isExact ? 1 : 0));
    if (names) {
      var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId());
      assignment
          .getOrDefault(topicId(), List.of())
          .forEach(
              index ->
                  topic
                      .partitions()
                      .add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(index)));
      request.topics().add(topic);
    }
    change.accept(request);
    var response = (ShareFetchResponseData) send(new ShareFetchRequest.Builder(request).build());
    if (response.errorCode() != 0) {
      return Errors.forCode(response.errorCode()).name();
    }
    epoch++;
    sent.clear();
    List<String> parts = new ArrayList<>();
    response
        .responses()
        .forEach(topic -> topic.partitions().forEach(partition -> describe(partition, parts)));
    return String.join(" ", parts);
  }

  private void describe(ShareFetchResponseData.PartitionData partition, List<String> parts) {
    for (short error : new short[] {partition.errorCode(), partition.acknowledgeErrorCode()}) {
      if (error != 0) {
        parts.add(Errors.forCode(error).name());
      }
    }
    ShareFetchResponse.recordsOrFail(partition)
        .records()
        .forEach(record -> sent.add(record.offset()));
    // Brokers may split a range anywhere.
    List<ShareFetchResponseData.AcquiredRecords> joined = new ArrayList<>();
    for (var range : partition.acquiredRecords()) {
      if (!joined.isEmpty()
          && joined.getLast().lastOffset() + 1 == range.firstOffset()
          && joined.getLast().deliveryCount() == range.deliveryCount()) {
        joined.getLast().setLastOffset(range.lastOffset());
      } else {
        joined.add(range);
      }
    }
    for (var range : joined) {
      String last = range.lastOffset() == range.firstOffset() ? "" : "-" + range.lastOffset();
      parts.add(range.firstOffset() + last + "x" + range.deliveryCount());
    }
  }

  /// Removes partition 0 from the share session.
  public String forget() throws IOException {
    return fetchOnce(
        false,
        request ->
            request
                .forgottenTopicsData()
                .add(
                    new ShareFetchRequestData.ForgottenTopic()
                        .setTopicId(topicId())
                        .setPartitions(List.of(0))));
  }

  /// Acknowledges offsets of partition 0 with a fetch.
  public String acknowledgeAndFetch(long first, long last, byte type) throws IOException {
    var batch =
        new ShareFetchRequestData.AcknowledgementBatch()
            .setFirstOffset(first)
            .setLastOffset(last)
            .setAcknowledgeTypes(List.of(type));
    return fetchOnce(
        true,
        request ->
            request
                .topics()
                .find(topicId())
                .partitions()
                .find(0)
                .acknowledgementBatches()
                .add(batch));
  }

  /// Acknowledges offsets of partition 0, with one type for all or one for each.
  public String acknowledge(long first, long last, Byte... types) throws IOException {
    var partition = new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(0);
    partition
        .acknowledgementBatches()
        .add(
            new ShareAcknowledgeRequestData.AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(List.of(types)));
    var topic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topicId());
    topic.partitions().add(partition);
    var request =
        new ShareAcknowledgeRequestData()
            .setShareSessionEpoch(epoch)
            .setIsRenewAck(List.of(types).contains(RENEW));
    request.topics().add(topic);
    return acknowledge(request);
  }

  /// Closes the share session, which releases the member's records.
  public String closeSession() throws IOException {
    String result = acknowledge(new ShareAcknowledgeRequestData().setShareSessionEpoch(-1));
    epoch = 0;
    return result;
  }

  private String acknowledge(ShareAcknowledgeRequestData request) throws IOException {
    var response =
        (ShareAcknowledgeResponseData)
            send(
                new ShareAcknowledgeRequest.Builder(request.setGroupId(group).setMemberId(memberId))
                    .build());
    if (response.errorCode() != 0) {
      return Errors.forCode(response.errorCode()).name();
    }
    epoch++;
    short error =
        response.responses().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(partition -> partition.errorCode())
            .findFirst()
            .orElse((short) 0);
    return Errors.forCode(error).name();
  }

  /// Closes the connection without a word.
  @Override
  public void close() throws IOException {
    socket.close();
  }
}
