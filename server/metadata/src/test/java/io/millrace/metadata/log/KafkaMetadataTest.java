package io.millrace.metadata.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.Acl;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Partition;
import io.millrace.metadata.record.AbortTransactionRecord;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.BeginTransactionRecord;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.EndTransactionRecord;
import io.millrace.metadata.record.FeatureLevelRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.ProducerIdsRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.metadata.record.RemoveDelegationTokenRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class KafkaMetadataTest {
  private static final Uuid TOPIC = new Uuid(1, 2);
  private static final Uuid DIRECTORY = new Uuid(3, 4);

  private static MetadataRecord topic(String name, Uuid id) {
    return TopicRecord.builder().name(name).topicId(id).build();
  }

  private static MetadataRecord partition(int index, int leader, List<Integer> isr) {
    return PartitionRecord.builder()
        .topicId(TOPIC)
        .partitionId(index)
        .replicas(List.of(5, 6))
        .isr(isr)
        .leader(leader)
        .leaderEpoch(9)
        .partitionEpoch(12)
        .build();
  }

  @Test
  void topicsSettingsAndProducerIdsAreTakenOver() {
    KafkaMetadata metadata =
        KafkaMetadata.of(
            List.of(
                FeatureLevelRecord.builder()
                    .name("metadata.version")
                    .featureLevel((short) 25)
                    .build(),
                BeginTransactionRecord.builder().build(),
                topic("orders", TOPIC),
                partition(0, -1, List.of(5)),
                EndTransactionRecord.builder().build(),
                BeginTransactionRecord.builder().build(),
                topic("never", new Uuid(7, 7)),
                AbortTransactionRecord.builder().build(),
                ConfigResource.topic("orders").toRecord("retention.ms", "-1"),
                ConfigResource.topic("orders").toRecord("retention.bytes", "many"),
                ConfigResource.broker(6).toRecord("log.cleaner.threads", "2"),
                ProducerIdsRecord.builder()
                    .brokerId(5)
                    .brokerEpoch(3)
                    .nextProducerId(4000)
                    .build()));
    ClusterImage image = ClusterImage.of(0, 1, metadata.recordsFor(5, DIRECTORY));
    assertThat(image.topics().names()).containsExactly("orders");
    Partition partition = Objects.requireNonNull(image.topic("orders").orElseThrow().partition(0));
    assertThat(partition.replicas()).containsExactly(5);
    assertThat(partition.directories()).containsExactly(DIRECTORY);
    assertThat(partition.leader()).isEqualTo(5);
    assertThat(partition.leaderEpoch()).isEqualTo(9);
    assertThat(partition.isFullyInSync()).isTrue();
    assertThat(image.config(ConfigResource.topic("orders"))).containsOnlyKeys("retention.ms");
    assertThat(image.producerIds().next()).isEqualTo(4000);
    assertThat(image.features().levels()).isEmpty();
    assertThat(image.broker(5).orElseThrow().epoch()).isEqualTo(KafkaMetadata.BROKER_EPOCH);
    assertThat(metadata.leftOut(5))
        .hasSize(2)
        .anyMatch(line -> line.startsWith("setting retention.bytes=many of TOPIC 'orders': "))
        .anyMatch(line -> line.contains("log.cleaner.threads=2") && line.contains("not imported"));
  }

  @Test
  void whatIsLeftOutIsListedUnlessItWasRemoved() {
    KafkaMetadata metadata =
        KafkaMetadata.of(
            List.of(
                topic("__share_group_state", TOPIC),
                topic("tiered", new Uuid(1, 9)),
                ConfigResource.topic("tiered").toRecord("remote.storage.enable", "true")));
    assertThat(metadata.leftOut(1))
        .containsExactly("records of topic 'tiered' that are in remote storage only");
  }

  @Test
  void usersTokensAccessRulesAndQuotasAreTakenOver() {
    KafkaMetadata metadata =
        KafkaMetadata.of(
            List.of(
                acl(new Uuid(1, 1), "User:ann"),
                acl(new Uuid(1, 2), "User:bob"),
                RemoveAccessControlEntryRecord.builder().id(new Uuid(1, 1)).build(),
                quota("producer_byte_rate", false),
                quota("consumer_byte_rate", false),
                quota("consumer_byte_rate", true),
                DelegationTokenRecord.builder().tokenId("1").owner("ann").build(),
                DelegationTokenRecord.builder().tokenId("2").owner("bob").build(),
                RemoveDelegationTokenRecord.builder().tokenId("2").build(),
                UserScramCredentialRecord.builder().name("carl").mechanism((byte) 2).build()));
    ClusterImage image = ClusterImage.of(0, 1, metadata.recordsFor(5, DIRECTORY));
    assertThat(image.accessRules().byId().values())
        .singleElement()
        .extracting(Acl::principal)
        .isEqualTo("User:bob");
    assertThat(image.quotas().byOwner().values())
        .singleElement()
        .isEqualTo(Map.of("producer_byte_rate", 1000.0));
    assertThat(image.passwords().find("carl", (byte) 2)).isPresent();
    assertThat(image.tokens().byId().values())
        .singleElement()
        .extracting(DelegationTokenRecord::owner)
        .isEqualTo("ann");
    assertThat(metadata.leftOut(5)).isEmpty();
  }

  @Test
  void whatIsLeftOutIsNamedWithoutSecrets() {
    List<String> names =
        List.of(
            "listener.name.a.ssl.keystore.password",
            "listener.name.a.plain.sasl.jaas.config",
            "plugin.token");
    List<MetadataRecord> records = new ArrayList<>();
    for (String name : names) {
      records.add(ConfigResource.broker(5).toRecord(name, "hush"));
      records.add(ConfigResource.broker(6).toRecord(name, "hush"));
    }
    records.add(acl(new Uuid(0, 1), "Group:ops"));
    List<String> lines = KafkaMetadata.of(records).leftOut(5);
    assertThat(lines).hasSize(7).noneMatch(line -> line.contains("hush"));
    assertThat(String.join("\n", lines))
        .contains(names)
        .contains("Group:ops for 'orders' matches no client");
  }

  private static MetadataRecord acl(Uuid id, String principal) {
    return AccessControlEntryRecord.builder()
        .id(id)
        .resourceType((byte) 2)
        .resourceName("orders")
        .patternType((byte) 3)
        .principal(principal)
        .host("*")
        .operation((byte) 3)
        .permissionType((byte) 3)
        .build();
  }

  private static MetadataRecord quota(String key, boolean isRemoved) {
    return ClientQuotaRecord.builder()
        .entity(
            List.of(
                ClientQuotaRecord.EntityData.builder()
                    .entityType("user")
                    .entityName("ann")
                    .build()))
        .key(key)
        .value(1000)
        .remove(isRemoved)
        .build();
  }

  @Test
  void partitionsWithoutACompleteReplicaAreNamed() {
    KafkaMetadata metadata =
        KafkaMetadata.of(
            List.of(
                topic("orders", TOPIC),
                partition(0, 5, List.of(5, 6)),
                partition(1, 6, List.of(6))));
    assertThat(metadata.incompleteOn(5)).containsExactly(new TopicPartition("orders", 1));
    assertThat(metadata.incompleteOn(6)).isEmpty();
    assertThat(metadata.incompleteOn(1)).hasSize(2);
  }
}
