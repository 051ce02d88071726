package io.millrace.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.log.AppendResult;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// A topic was deleted while a transaction was open, and has come back. The producer has had no
/// response for sequence number 1, and keeps its epoch between transactions, as KafkaJS does.
@ParameterizedClass(name = "another name in between {0}")
@ValueSource(booleans = {false, true})
final class UndeletedTransactionTest {
  private static final int PRODUCER = 9;
  private static final int RETURN_EPOCH = 2;

  @Parameter boolean wasRenamed;

  @TempDir Path path;
  private LogDirectory directory;
  private PartitionLog log;

  @BeforeEach
  void writeAndUndelete() throws IOException {
    directory = Fixture.open(path);
    log = Fixture.openLog(directory, Fixture.CONFIG);
    var _ = send(0, 0);
    var _ = send(0, 1);
    if (wasRenamed) {
      log.beginLeading(1, false);
      log.noteRenamed(1, _ -> false);
    }
    log.beginLeading(RETURN_EPOCH, false);
    log.noteUndeleted(RETURN_EPOCH, 0);
    if (wasRenamed) {
      log.noteRenamed(RETURN_EPOCH, epoch -> epoch == 0);
    }
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
  }

  @Test
  void aRetryInTheSameTransactionIsStoredOnce() throws IOException {
    AppendResult result = send(RETURN_EPOCH, 1);

    assertThat(result.duplicate()).isTrue();
    assertThat(result.baseOffset()).isEqualTo(1);
  }

  @Test
  void theSameBatchInTheNextTransactionIsStored() throws IOException {
    var _ = log.appendMarker(PRODUCER, (short) 0, 0, false, (short) 0, RETURN_EPOCH);

    assertThat(send(RETURN_EPOCH, 1).baseOffset()).isEqualTo(3);
    assertThat(send(RETURN_EPOCH, 1).baseOffset()).as("its retry").isEqualTo(3);
    assertThat(send(RETURN_EPOCH, 2).baseOffset()).isEqualTo(4);
  }

  private AppendResult send(int leaderEpoch, int sequence) throws IOException {
    try {
      return append(leaderEpoch, sequence);
    } catch (InvalidBatchException e) {
      assertThat(e.errorCode()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
      return append(leaderEpoch, sequence);
    }
  }

  private AppendResult append(int leaderEpoch, int sequence) throws IOException {
    VerificationGuard guard =
        log.needsVerification(PRODUCER, (short) 0)
            ? log.beginVerification(PRODUCER, (short) 0, sequence)
            : VerificationGuard.NONE;
    return log.append(
        Fixture.inTransaction(PRODUCER, 0, sequence, 1), leaderEpoch, AppendOrigin.CLIENT, guard);
  }
}
