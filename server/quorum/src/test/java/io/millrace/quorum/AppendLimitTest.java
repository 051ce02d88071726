package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AppendLimitTest {
  @ParameterizedTest
  @CsvSource({"0, 1, 0", "100, 1000, 100", "240, 30000, 8", "2, 1000000, 1"})
  void anAppendKeepsTheEntriesThatFitAndAtLeastOne(int count, int bytes, int kept) {
    assertThat(EngineSettings.shorten(append(count, bytes))).isEqualTo(append(kept, bytes));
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
