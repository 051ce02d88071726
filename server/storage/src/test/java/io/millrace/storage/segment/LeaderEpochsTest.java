package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderEpochsTest {
  private static final LeaderEpochs.Entry EARLIER = new LeaderEpochs.Entry(4, 5);
  private static final LeaderEpochs.Entry LATER = new LeaderEpochs.Entry(6, 8);

  /// A follower would otherwise search below its log for the offset where it diverged from its
  /// leader.
  @Test
  void anEpochGoesWithItsLastRecord() {
    LeaderEpochs epochs = new LeaderEpochs(List.of(EARLIER, LATER));
    assertThat(epochs.from(7).entries()).containsExactly(new LeaderEpochs.Entry(4, 7), LATER);
    assertThat(epochs.from(8).entries()).containsExactly(LATER);
    assertThat(epochs.from(10).entries()).containsExactly(new LeaderEpochs.Entry(6, 10));
  }

  @Test
  void whatBeginsLaterStays() {
    LeaderEpochs epochs = new LeaderEpochs(List.of(EARLIER, LATER));
    assertThat(epochs.from(5).from(2).entries()).containsExactly(EARLIER, LATER);
  }
}
