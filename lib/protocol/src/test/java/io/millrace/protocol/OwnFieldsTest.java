package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.protocol.message.BrokerRegistrationRequest;
import io.millrace.protocol.message.BrokerRegistrationResponse;
import io.millrace.protocol.message.HeldTopic;
import io.millrace.protocol.message.RecordedStamp;
import io.millrace.protocol.message.ReplicaSize;
import io.millrace.protocol.message.ReportedDirectory;
import io.millrace.protocol.message.ReportedDiskUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Our own tagged fields have the tags and bytes that released versions read and write.
class OwnFieldsTest {
  private static final String FIELDS = readFields();
  private static final Map<String, Boolean> IS_OWN = new ConcurrentHashMap<>();
  private static final Uuid ID = new Uuid(1, 2);
  private static final String ID_HEX = "0000000000000001 0000000000000002";

  private static String readFields() {
    try {
      return Files.readString(Path.of("src/main/schemas/own/fields.json"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Whether `fields.json` adds a field of this name to this struct.
  static boolean isOwn(Class<?> struct, String field) {
    return IS_OWN.computeIfAbsent(
        "(?i)\"name\": \"" + field + "\",[^]]*[\".]" + struct.getSimpleName() + "\"",
        pattern -> Pattern.compile(pattern).matcher(FIELDS).find());
  }

  @Test
  void tagsStay() {
    assertThat(
            Pattern.compile("\"tag\": 100(\\d\\d), \"name\": \"(\\w+)\"")
                .matcher(FIELDS)
                .results()
                .map(each -> each.group(1) + each.group(2)))
        .contains(
            ("00SinceMs 01UncleanEpoch 02SessionTimeoutMs 03Losses 04DirectoryStates 05MaxPartitions 06HeldTopics 07Impairment"
                    + " 08Truncated 09WentBack 10RecordedStamps 11Mode 12Placement 13DiskUse 14Generation 15DueMs 16DeadReason 17FinishedCount"
                    + " 18RangesInUpdates 19DecidedMs 25DeletedMs 26PurgedTopic 27Deletion 40DeclaredSettings 50LostCount 51SparseEnd"
                    + " 92KnownHighWatermark 93LastChecksum")
                .split(" "));
  }

  @Test
  void aNumberHasEightBytes() {
    assertSameBytes(
        BrokerHeartbeatResponse.builder().sessionTimeoutMs(9_000).build(),
        BrokerHeartbeatResponse.builder()
            .unknownTaggedFields(List.of(raw(10_002, "0000000000002328")))
            .build(),
        BrokerHeartbeatResponse::read);
  }

  @Test
  void theConstructorsWithoutLaterFieldsStay() {
    assertThat(new AlterShareGroupOffsetsRequestPartition(1, 7, List.of()))
        .isEqualTo(new AlterShareGroupOffsetsRequestPartition(1, 7, -1, List.of()));
  }

  @Test
  void aTextHasNoLength() {
    assertSameBytes(
        BrokerRegistrationResponse.builder().wentBack("aä").build(),
        BrokerRegistrationResponse.builder()
            .unknownTaggedFields(List.of(raw(10_009, "61c3a4")))
            .build(),
        BrokerRegistrationResponse::read);
  }

  @Test
  void listsHaveNoCount() {
    var held = HeldTopic.builder().id(ID).build();
    assertSameBytes(
        BrokerRegistrationRequest.builder()
            .directoryStates(
                List.of(ReportedDirectory.builder().id(ID).stamp(3).impairment((byte) 1).build()))
            .heldTopics(List.of(held, held))
            .recordedStamps(List.of(RecordedStamp.builder().directory(ID).stamp(4).build()))
            .build(),
        BrokerRegistrationRequest.builder()
            .unknownTaggedFields(
                List.of(
                    raw(10_004, ID_HEX + "0000000000000003 01"),
                    raw(10_006, ID_HEX + ID_HEX),
                    raw(10_010, ID_HEX + "0000000000000004")))
            .build(),
        BrokerRegistrationRequest::read);
  }

  @Test
  void aStructHasNoTaggedFields() {
    var replica = ReplicaSize.builder().topicId(ID).partition(7).bytes(8).build();
    assertSameBytes(
        BrokerHeartbeatRequest.builder()
            .diskUse(
                ReportedDiskUse.builder()
                    .totalBytes(5)
                    .usedBytes(6)
                    .largest(List.of(replica))
                    .build())
            .build(),
        BrokerHeartbeatRequest.builder()
            .unknownTaggedFields(
                List.of(
                    raw(
                        10_013,
                        "0000000000000005 0000000000000006"
                            + ID_HEX
                            + "00000007 0000000000000008")))
            .build(),
        BrokerHeartbeatRequest::read);
  }

  private static RawTaggedField raw(int tag, String hex) {
    return new RawTaggedField(tag, ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", ""))));
  }

  private static <T extends ApiMessage> void assertSameBytes(
      T typed, T raw, BiFunction<MessageReader, Short, T> read) {
    assertThat(write(typed)).isEqualTo(write(raw));
    assertThat(read.apply(new MessageReader(write(raw)), (short) 0)).isEqualTo(typed);
  }

  private static ByteBuffer write(ApiMessage message) {
    MessageWriter writer = new MessageWriter();
    message.write(writer, (short) 0);
    return writer.toByteBuffer();
  }
}
