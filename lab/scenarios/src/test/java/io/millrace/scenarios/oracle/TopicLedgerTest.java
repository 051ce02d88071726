package io.millrace.scenarios.oracle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class TopicLedgerTest {
  @Test
  void oneCommandExcusesOneDeletion() {
    TopicLedger topic = new SmallHistory().topic;
    topic.beginDeletion(1);
    topic.noteDeleted(2);

    assertThatThrownBy(() -> topic.noteDeleted(3)).hasMessageContaining("has vanished");
  }
}
