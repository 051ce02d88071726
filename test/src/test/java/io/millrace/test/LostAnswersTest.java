package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.client.admin.Admin;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Changes that took effect although their response was lost. The client retries, and recognizes
/// the resulting error as a success.
@MillraceTest
@Timeout(300)
final class LostAnswersTest {
  @Test
  void whatTheFirstAttemptHasDoneIsDone(TestBroker broker) {
    Admin admin = broker.client().admin();
    broker.loseAnswers(ApiKey.CREATE_TOPICS, 1);
    admin.topics().create(NewTopic.of("parcels"));
    broker.loseAnswers(ApiKey.CREATE_PARTITIONS, 1);
    admin.topics().grow("parcels", 3);
    assertThat(broker.client().describe("parcels").partitions()).hasSize(3);

    admin.groups().seek("carriers", Map.of(new TopicPartition("parcels", 0), 0L));
    broker.loseAnswers(ApiKey.DELETE_GROUPS, 1);
    admin.groups().delete("carriers");
    assertThat(admin.groups().list()).isEmpty();

    broker.loseAnswers(ApiKey.DELETE_TOPICS, 1);
    admin.topics().delete("parcels");
    assertThat(admin.topics().list()).extracting("name").doesNotContain("parcels");

    admin.users().set("ann", "secret");
    broker.loseAnswers(ApiKey.ALTER_USER_SCRAM_CREDENTIALS, 1);
    admin.users().delete("ann");
    assertThat(admin.users().list()).isEmpty();
    assertThat(broker.faultsLeft()).isZero();
  }

  @Test
  void whatWasSoBeforeIsRefused(TestBroker broker) {
    Admin admin = broker.client().admin();
    admin.topics().create(NewTopic.of("parcels").withPartitions(3));
    broker.loseAnswers(ApiKey.CREATE_TOPICS, 1);
    assertRefused(
        ErrorCode.TOPIC_ALREADY_EXISTS, () -> admin.topics().create(NewTopic.of("parcels")));
    broker.loseAnswers(ApiKey.CREATE_PARTITIONS, 1);
    assertRefused(ErrorCode.INVALID_PARTITIONS, () -> admin.topics().grow("parcels", 3));
    broker.loseAnswers(ApiKey.DELETE_TOPICS, 1);
    assertRefused(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, () -> admin.topics().delete("no such topic"));
    broker.loseAnswers(ApiKey.DELETE_GROUPS, 1);
    assertRefused(ErrorCode.GROUP_ID_NOT_FOUND, () -> admin.groups().delete("nobody"));
    assertThat(broker.faultsLeft()).isZero();
  }

  private static void assertRefused(ErrorCode code, Runnable change) {
    assertThatExceptionOfType(ClientException.Refused.class)
        .isThrownBy(change::run)
        .satisfies(refusal -> assertThat(refusal.code()).isEqualTo(code));
  }
}
