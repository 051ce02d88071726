package io.millrace.broker.metrics;

import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceRequest.PartitionProduceData;
import io.millrace.protocol.message.ProduceRequest.TopicProduceData;
import io.millrace.protocol.message.ProduceResponse;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The sizes of the batches in a produce request. They are counted once it is known which were
/// appended, and by then the records have been released.
final class SentBatches {
  /// The position of the record count in a batch header.
  private static final int RECORD_COUNT = 57;

  private final ProduceRequest request;

  /// For each partition, in the order of the request.
  private final int[] bytes;

  private final int[] messages;

  SentBatches(ProduceRequest request) {
    this.request = request;
    int count = 0;
    for (TopicProduceData topic : request.topicData()) {
      count += topic.partitionData().size();
    }
    bytes = new int[count];
    messages = new int[count];
    int next = 0;
    for (TopicProduceData topic : request.topicData()) {
      for (PartitionProduceData partition : topic.partitionData()) {
        RecordData records = partition.records();
        bytes[next] = records == null ? 0 : records.sizeInBytes();
        messages[next++] = messages(records);
      }
    }
  }

  /// A request has one batch for each partition.
  private static int messages(@Nullable RecordData records) {
    return records instanceof RecordData.Buffer(ByteBuffer batch)
            && batch.remaining() >= RECORD_COUNT + Integer.BYTES
        ? batch.getInt(batch.position() + RECORD_COUNT)
        : 0;
  }

  /// Counts what was appended.
  ///
  /// @param response null with `acks=0`; then everything was appended
  void note(Traffic traffic, @Nullable ProduceResponse response) {
    long allBytes = 0;
    long allMessages = 0;
    boolean hasFailed = false;
    int next = 0;
    for (int i = 0; i < request.topicData().size(); i++) {
      TopicProduceData topic = request.topicData().get(i);
      long bytesOfTopic = 0;
      long messagesOfTopic = 0;
      boolean isRefused = false;
      for (int j = 0; j < topic.partitionData().size(); j++, next++) {
        if (response == null || isAppended(response, i, j)) {
          bytesOfTopic += bytes[next];
          messagesOfTopic += messages[next];
        } else {
          isRefused = true;
        }
      }
      traffic
          .of(topic.name(), topic.topicId())
          .noteProduced(bytesOfTopic, messagesOfTopic, isRefused);
      allBytes += bytesOfTopic;
      allMessages += messagesOfTopic;
      hasFailed |= isRefused;
    }
    traffic.all().noteProduced(allBytes, allMessages, hasFailed);
  }

  private static boolean isAppended(ProduceResponse response, int topic, int partition) {
    return response.responses().get(topic).partitionResponses().get(partition).errorCode()
        == ErrorCode.NONE.code();
  }
}
