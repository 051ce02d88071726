package io.millrace.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.storage.Fixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.storage.internals.checkpoint.PartitionMetadataFile;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PartitionMetadataTest {
  private final Disk disk = Fixture.host().disk();

  @Test
  void noDamagedByteGivesAnotherId(@TempDir Path directory) throws IOException {
    PartitionMetadata.write(disk, directory, Fixture.TOPIC_ID);
    assertThat(PartitionMetadata.read(disk, directory)).contains(Fixture.TOPIC_ID);
    Path file = directory.resolve(LogNames.PARTITION_METADATA);
    byte[] intact = Files.readAllBytes(file);
    for (int bit = 0; bit < 8 * intact.length; bit++) {
      byte[] damaged = intact.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      Files.write(file, damaged);
      assertThat(PartitionMetadata.read(disk, directory).orElse(Fixture.TOPIC_ID))
          .isEqualTo(Fixture.TOPIC_ID);
    }
  }

  @Test
  void kafkaReadsTheId(@TempDir Path directory) throws IOException {
    PartitionMetadata.write(disk, directory, Fixture.TOPIC_ID);
    var file =
        new PartitionMetadataFile(
            directory.resolve(LogNames.PARTITION_METADATA).toFile(), new LogDirFailureChannel(1));
    assertThat(file.read().topicId()).hasToString(Fixture.TOPIC_ID.toString());
  }
}
