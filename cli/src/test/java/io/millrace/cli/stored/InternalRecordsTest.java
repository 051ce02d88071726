package io.millrace.cli.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.log.RecordFrame;
import org.junit.jupiter.api.Test;

final class InternalRecordsTest {
  private static String dump(String setting) {
    var record = ConfigResource.broker(1).toRecord(setting, "4711");
    return InternalRecords.text("__cluster_metadata", null, RecordFrame.frame(record))
        .orElseThrow();
  }

  @Test
  void aDumpOfTheMetadataHidesPasswords() {
    assertThat(dump("log.retention.ms")).contains("4711");
    assertThat(dump("listener.name.a.ssl.key.password"))
        .contains("ssl.key.password")
        .doesNotContain("4711");
  }
}
