package io.millrace.quorum.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AppendPartTest {
  @ParameterizedTest
  @CsvSource({"0, 1, 0", "100, 1000, 100", "240, 30000, 4", "2, 1000000, 1"})
  void anAppendKeepsTheEntriesThatFitAndAtLeastOne(int count, int bytes, int kept) {
    assertThat(AppendPart.shorten(append(count, bytes))).isEqualTo(append(kept, bytes));
  }

  @Test
  void smallAppendsAreNotSplit() {
    assertThat(AppendPart.split(append(0, 0))).isEmpty();
    assertThat(AppendPart.split(append(4, 30_000))).isEmpty();
  }

  @Test
  void partsAreHeartbeatsUntilTheAppendIsComplete() throws IOException {
    var assembler = new AppendAssembler(1 << 20);
    List<AppendEntriesRequestProto> requests = new ArrayList<>();
    for (AppendPart part : AppendPart.split(append(1, 300_000))) {
      requests.add(assembler.add(AppendPart.decode(part.encode())));
    }
    assertThat(requests).containsExactly(append(0, 0), append(0, 0), append(1, 300_000));
  }

  @Test
  void partsOfAnotherLeaderOrOutOfOrderAreRefused() throws IOException {
    var assembler = new AppendAssembler(1 << 20);
    var parts = AppendPart.split(append(1, 300_000));
    var others = AppendPart.split(append(1, 300_000).toBuilder().setLeaderTerm(2).build());
    var _ = assembler.add(parts.getFirst());

    assertThatThrownBy(() -> assembler.add(others.get(1))).hasMessageContaining("out of order");
    assertThatThrownBy(() -> assembler.add(parts.get(2))).hasMessageContaining("out of order");
    assertThatThrownBy(() -> new AppendAssembler(1_000).add(parts.getFirst()))
        .hasMessageContaining("may have 1000");
  }

  @Test
  void aPartHasTheseBytes() {
    assertThat(new AppendPart(append(0, 0), 9, 4, ByteString.copyFromUtf8("ab")).encode())
        .isEqualTo(hex("00000009 00000004 00000002 1003 6162"));
  }

  @ParameterizedTest
  @CsvSource({
    "00000009",
    "00000009 ffffffff 00000000",
    "00000009 00000000 00000003 1003",
    "00000009 7fffffff 00000000 61"
  })
  void malformedPartsAreRefused(String bytes) {
    assertThatThrownBy(() -> AppendPart.decode(hex(bytes))).isInstanceOf(IOException.class);
  }

  private static ByteBuffer hex(String text) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(text.replace(" ", "")));
  }

  private static AppendEntriesRequestProto append(int count, int bytes) {
    var data =
        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[bytes]));
    return AppendEntriesRequestProto.newBuilder()
        .setLeaderTerm(3)
        .addAllEntries(
            IntStream.range(0, count)
                .mapToObj(
                    index ->
                        LogEntryProto.newBuilder()
                            .setIndex(index)
                            .setStateMachineLogEntry(data)
                            .build())
                .toList())
        .build();
  }
}
