package io.millrace.metadata.export;

import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Features;
import io.millrace.metadata.record.MetadataRecord;
import java.util.List;
import java.util.Set;

/// The oldest release of Apache Kafka that has to start on an export.
public enum KafkaVersion {
  V3_9("3.9"),
  V4_4("4.4");

  private static final String METADATA = "metadata.version";
  private static final String TRANSACTIONS = "transaction.version";

  private static final Set<String> TOPIC_SETTINGS_AFTER_3_9 =
      Set.of(
          "errors.deadletterqueue.group.enable",
          "internal.segment.bytes",
          "max.decompressed.message.bytes");

  private final String text;

  KafkaVersion(String text) {
    this.text = text;
  }

  /// The records of its feature levels, the metadata version first. Eligible leader replicas stay
  /// off: with them, a broker that has not shut down cleanly leaves the ISR.
  List<MetadataRecord> featureRecords(Features current) {
    return switch (this) {
      case V3_9 -> List.of(Features.toRecord(METADATA, (short) 21));
      case V4_4 ->
          List.of(
              Features.toRecord(METADATA, (short) 33),
              Features.toRecord("group.version", (short) 1),
              Features.toRecord("share.version", (short) 2),
              Features.toRecord("streams.version", (short) 1),
              Features.toRecord(TRANSACTIONS, current.level(TRANSACTIONS)));
    };
  }

  /// Whether this release has a setting of Kafka 4.4.
  boolean hasSetting(ConfigResource.Type type, String name) {
    return this == V4_4
        || (type != ConfigResource.Type.GROUP && !TOPIC_SETTINGS_AFTER_3_9.contains(name));
  }

  @Override
  public String toString() {
    return text;
  }
}
