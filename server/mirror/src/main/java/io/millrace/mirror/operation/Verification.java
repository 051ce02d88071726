package io.millrace.mirror.operation;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.remote.BatchComparison;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.Refusal;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.VerifyMirrorRequest;
import io.millrace.protocol.message.VerifyMirrorResponse;
import java.io.IOException;

/// `verify`: compares one stretch of a partition with the source.
///
/// The clusters compact independently. So in a compacted topic, only the records that both still
/// have are compared.
public final class Verification {
  private Verification() {}

  public static VerifyMirrorResponse run(MirrorServices services, VerifyMirrorRequest request)
      throws IOException, InterruptedException {
    ClusterImage image = services.image();
    MirroredTopicRecord topic =
        image
            .topic(request.topic())
            .map(each -> image.mirrors().topics().get(each.id()))
            .filter(
                each -> request.partition() >= 0 && request.partition() < each.partitions().size())
            .orElseThrow(
                () ->
                    new Refusal(
                        "%s-%d belongs to no mirror", request.topic(), request.partition()));
    TopicPartition here = new TopicPartition(request.topic(), request.partition());
    TopicPartition there = new TopicPartition(topic.name(), request.partition());
    LogQueries local = new LogQueries(services.local());
    LogQueries source = new LogQueries(services.sources().of(topic.mirror()));
    long from = Math.max(request.offset(), Math.max(local.start(here), source.start(there)));
    var result = VerifyMirrorResponse.builder().nextOffset(request.endOffset());
    if (from >= request.endOffset()) {
      return result.build();
    } else if (from >= source.end(there)) {
      return result.difference("the source has no records from offset " + from + " on").build();
    }
    boolean isCompacted = services.isCompacted(request.topic());
    var found =
        BatchComparison.of(
            source.read(there, from), local.read(here, from), from, request.endOffset());
    if (found.differing() >= 0) {
      result.difference("the records at offset " + found.differing() + " differ");
    } else if (!isCompacted && !found.unpaired().isEmpty()) {
      result.difference("only one cluster has a record at offset " + found.unpaired().first());
    }
    return result
        .nextOffset(found.end())
        .batches(found.batches())
        .bytes(found.bytes())
        .compacted(isCompacted ? found.unpaired().size() : 0)
        .build();
  }
}
