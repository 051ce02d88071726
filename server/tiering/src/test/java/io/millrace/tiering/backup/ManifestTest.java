package io.millrace.tiering.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.metadata.record.PartitionArchiveRecord.Undone;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.backup.ManifestFormat.Content;
import io.millrace.tiering.backup.ManifestFormat.Step;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Traffic;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The stored format of a manifest. Every later version has to read these bytes.
final class ManifestTest {
  private static final int SEEDS = 100 * Integer.getInteger("millrace.rounds", 1);
  private static final Uuid ARCHIVE = new Uuid(0xa1, 0xa2);
  private static final Uuid TOPIC = new Uuid(0xb1, 0xb2);

  /// Before compression, because the output of gzip depends on its library. The header comes first,
  /// then each record begins a line with its size.
  private static final byte[] GOLDEN =
      HexFormat.of()
          .parseHex(
              """
              4d52424b 0000 000000000000002a 00000003 00000005
              00000016 010200027400000000000000b100000000000000b200
              00000016 0104000202740d726574656e74696f6e2e6d73023500
              0000003b 01e907000000000100000000000000410000000000000042000000000000004300000000
                       0000004400000000000000450000000000000046027000
              00000060 01e8070000000000000000a100000000000000a200000000000007d000000000000003e8
                       000000000000005300000000000000540000000000000055000000000000005601020000
                       0000000000c100000000000000c20866696c653a2f730000
              000000f4 01ea070000000000000000b100000000000000b200000000ffffffff0000006101ffffff
                       ffffffffff00000000000000120200000000000000100000000000000031000000320000
                       0000000000a100000000000000a200000000000000210000000000000022000000000000
                       002300000000000024000000002500000000000000260000000000000000330000003400
                       000035000000360000000000000037000000000000003800000000000000390000000000
                       00003a000000000000001b000000000000001c0100000000000000006300000000000000
                       64020000000000000071000000000000007200000000000000730000
              """
                  .replaceAll("\\s", ""));

  private static final ClusterImage IMAGE = ClusterImage.of(42, 3, records());

  private final Path directory;
  private final Bucket bucket;
  private final ManifestWriter writer = new ManifestWriter();

  ManifestTest(@TempDir Path directory) {
    this.directory = directory;
    bucket =
        new Bucket(
            new JdkHost((_, _) -> {}), StoreAddress.parse("file:" + directory), new Traffic());
  }

  @AfterEach
  void close() throws IOException {
    bucket.close();
  }

  /// The numbers differ from field to field, so that two fields cannot change places unnoticed.
  private static List<MetadataRecord> records() {
    StoredObject object =
        StoredObject.builder()
            .archive(ARCHIVE)
            .writer(0x21)
            .number(0x22)
            .seenOffset(0x23)
            .bytes(0x2400)
            .partBytes(0x25)
            .createdMs(0x26)
            .build();
    Extent extent =
        Extent.builder()
            .baseOffset(0x10)
            .endOffset(0x31)
            .lastEpoch(0x32)
            .stored(object)
            .position(0x33)
            .bytes(0x34)
            .indexBytes(0x35)
            .indexCrc(0x36)
            .firstTimestamp(0x37)
            .maxTimestamp(0x38)
            .minCommitMs(0x39)
            .maxCommitMs(0x3a)
            .abortedFrom(0x1b)
            .openFrom(0x1c)
            .hasProducers(true)
            .build();
    return List.of(
        TopicRecord.builder().name("t").topicId(TOPIC).build(),
        ConfigRecord.builder()
            .resourceType((byte) 2)
            .resourceName("t")
            .name("retention.ms")
            .value("5")
            .build(),
        ArchiveWriterRecord.builder()
            .brokerId(1)
            .brokerEpoch(0x41)
            .nextNumber(0x42)
            .completeMs(0x43)
            .seenOffset(0x44)
            .decidedMs(0x45)
            .pendingBytes(0x46)
            .problem("p")
            .build(),
        ArchiveRecord.builder()
            .id(ARCHIVE)
            .completeMs(2_000)
            .transactionsMs(1_000)
            .candidateMs(0x53)
            .candidateOffset(0x54)
            .savedMs(0x55)
            .purgedOffset(0x56)
            .isRestoring(true)
            .sources(
                List.of(
                    ArchiveRecord.Source.builder().id(new Uuid(0xc1, 0xc2)).url("file:/s").build()))
            .build(),
        PartitionArchiveRecord.builder()
            .topicId(TOPIC)
            .partitionId(0)
            .coveredEpoch(0x61)
            .mode((byte) 1)
            .startOffset(0x12)
            .extents(List.of(extent))
            .restoredEnd(0x63)
            .nextOffset(0x64)
            .undone(
                List.of(
                    Undone.builder().producerId(0x71).firstOffset(0x72).lastOffset(0x73).build()))
            .build());
  }

  private static byte[] compressed(byte[] plain) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(plain);
    }
    return bytes.toByteArray();
  }

  private static byte[] plain(ByteBuffer encoded) throws IOException {
    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(bytes);
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      return in.readAllBytes();
    }
  }

  private ClusterImage read(byte[] content) throws IOException, InterruptedException {
    Files.write(directory.resolve("manifest"), content);
    return new Manifest(
            new Manifest.Name(42, 0, -1, Ticket.NONE, -1),
            List.of(new Store.Entry("manifest", content.length)),
            Optional.empty())
        .read(bucket);
  }

  /// Empty if the manifest is refused with an `IOException` that names it.
  private Optional<ClusterImage> tryToRead(byte[] content, int seed) throws InterruptedException {
    try {
      return Optional.of(read(content));
    } catch (IOException e) {
      assertThat(e).as("seed %d", seed).hasMessageStartingWith("manifest in file:");
      return Optional.empty();
    } catch (RuntimeException | OutOfMemoryError e) {
      throw new AssertionError("seed " + seed, e);
    }
  }

  /// Cuts the end off, flips a bit, or writes an extreme number.
  private static byte[] damaged(byte[] intact, int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] bytes = intact.clone();
    int at = random.nextInt(bytes.length - Integer.BYTES);
    switch (seed % 3) {
      case 0 -> bytes = Arrays.copyOf(bytes, at + Integer.BYTES);
      case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
      default -> ByteBuffer.wrap(bytes).putInt(at, random.nextBoolean() ? -1 : Integer.MAX_VALUE);
    }
    return bytes;
  }

  @Test
  void aManifestHasItsGoldenBytes() throws Exception {
    assertThat(HexFormat.of().formatHex(plain(ManifestFormat.encodeWhole(Content.of(IMAGE)))))
        .isEqualTo(HexFormat.of().formatHex(GOLDEN));
    assertThat(read(compressed(GOLDEN))).isEqualTo(IMAGE);
  }

  @Test
  void theKeyHasTheOffsetAndTheTimes() throws Exception {
    assertThat(write(IMAGE, Ticket.NONE)).isEqualTo(1_000);

    Manifest listed = Manifest.list(bucket, ARCHIVE).getFirst();
    assertThat(listed.keys())
        .containsExactly("manifests/" + ARCHIVE + "/000000000000000042-3000-1000");
    assertThat(listed.name()).isEqualTo(new Manifest.Name(42, 3_000, 1_000, Ticket.NONE, -1));
    assertThat(listed.read(bucket)).isEqualTo(IMAGE);
  }

  private long write(ClusterImage image, Ticket ticket) throws Exception {
    return writer
        .write(bucket, ManifestListing.of(bucket, ARCHIVE), image, ticket, 3_000)
        .restorableMs();
  }

  @Test
  void aPartialManifestNeedsOneCopyOfItsBase() throws Exception {
    ClusterImage later =
        IMAGE.apply(43, 3, TopicRecord.builder().name("u").topicId(new Uuid(1, 1)).build());
    write(IMAGE, new Ticket(7, -1));
    write(later, new Ticket(8, 0xab));

    String folder = "manifests/" + ARCHIVE + "/0000000000000000";
    assertThat(Manifest.list(bucket, ARCHIVE).getLast().keys())
        .containsExactly(
            folder + "42-3000-1000_7_ffffffffffffffff",
            folder + "42-3000-1000_7_ffffffffffffffff.copy",
            folder + "43-3000-1000_8_00000000000000ab_7");
    bucket.put(folder + "42-3000-1000_7_ffffffffffffffff", ByteBuffer.allocate(9));
    assertThat(Manifest.list(bucket, ARCHIVE).getLast().read(bucket)).isEqualTo(later);

    bucket.delete(List.of(folder + "42-3000-1000_7_ffffffffffffffff"));
    write(later, new Ticket(9, 0));
    assertThat(Manifest.list(bucket, ARCHIVE).getLast().changes())
        .as("after the loss of a copy")
        .isEmpty();
  }

  @Test
  void aPartialManifestHasItsGoldenBytes() throws Exception {
    Content base = Content.of(IMAGE);
    MetadataRecord topic = base.records().getFirst();
    String golden =
        "4d52424b 0001 000000000000002a 00000003 00000002  00000016 010200027400000000000000b100000000000000b200  fffffffc 00000001"
            .replace(" ", "");

    ByteBuffer encoded =
        ManifestFormat.encodePartial(IMAGE, List.of(new Step.Own(topic), new Step.OfBase(1, 4)));

    assertThat(HexFormat.of().formatHex(plain(encoded))).isEqualTo(golden);
    assertThat(
            ManifestFormat.decode(
                ByteBuffer.wrap(compressed(HexFormat.of().parseHex(golden))), base.records()))
        .isEqualTo(base);
  }

  @Test
  void theChangesSinceABaseBuildTheSameImageAsAWholeManifest() throws Exception {
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      ClusterImage first = changed(IMAGE, random);
      ClusterImage second = changed(first, random);
      List<MetadataRecord> base = Content.of(first).records();

      ByteBuffer changes =
          ManifestFormat.encodePartial(second, new Base(first.archive(), base).stepsTo(second));

      assertThat(ManifestFormat.decode(changes, base).image())
          .as("seed %d", seed)
          .isEqualTo(second);
    }
  }

  /// Appends, merges, trims, truncates, skips and drops at random.
  private static ClusterImage changed(ClusterImage from, SplittableRandom random) {
    ClusterImage image = from;
    for (int i = random.nextInt(30); i > 0; i--) {
      Uuid topic = new Uuid(1, random.nextInt(2));
      int index = random.nextInt(2);
      PartitionArchive archive = image.archive().of(topic, index);
      PartitionArchiveRecord.Builder change =
          PartitionArchiveRecord.builder().topicId(topic).partitionId(index);
      long base =
          archive.extents().isEmpty()
              ? archive.end()
              : archive.extents().get(random.nextInt(archive.extents().size())).baseOffset();
      Extent.Builder extent =
          Extent.builder().stored(StoredObject.builder().number(random.nextLong()).build());
      MetadataRecord record =
          switch (random.nextInt(14)) {
            case 0 -> Archive.recordToDrop(topic);
            case 1 -> change.keepBelow(base).startOffset(random.nextInt(5)).build();
            case 2 -> change.startOffset(base + 1).build();
            case 3 -> change.skipped(List.of(base)).build();
            case 4 ->
                change.completeMs(random.nextBoolean() ? 5 : PartitionArchive.FOLLOWS_LOG).build();
            case 5 ->
                change
                    .extents(List.of(extent.baseOffset(base).endOffset(archive.end() + 1).build()))
                    .build();
            case 6 -> ConfigResource.topic("t").toRecord("retention.ms", Integer.toString(i));
            default ->
                change
                    .extents(
                        List.of(
                            extent.baseOffset(archive.end()).endOffset(archive.end() + 5).build()))
                    .build();
          };
      image = image.applyAll(3, List.of(record));
    }
    return image;
  }

  @Test
  void passwordsOfKeyStoresAreLeftOut() throws Exception {
    ClusterImage withPassword =
        IMAGE.apply(
            43,
            3,
            ConfigRecord.builder()
                .resourceType((byte) 4)
                .resourceName("1")
                .name("listener.name.ssl.ssl.keystore.password")
                .value("secret")
                .build());
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");

    assertThat(withPassword.config(broker)).hasSize(1);
    assertThat(Content.of(withPassword).image().config(broker)).isEmpty();
  }

  @Test
  void aLaterFormatIsRefused() {
    byte[] later = GOLDEN.clone();
    later[5] = 2;

    assertThatThrownBy(() -> read(compressed(later)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("a later version");
  }

  /// Some bytes of gzip's header have no meaning, so damage to them changes nothing.
  @Test
  void aDamagedManifestIsRefusedOrHasTheSameImage() throws Exception {
    byte[] intact = compressed(GOLDEN);
    for (int seed = 0; seed < SEEDS; seed++) {
      assertThat(tryToRead(damaged(intact, seed), seed).orElse(IMAGE))
          .as("seed %d", seed)
          .isEqualTo(IMAGE);
    }
    assertThat(tryToRead(new byte[0], -1)).isEmpty();
  }

  /// The checksum is right here, so the damage reaches the parser. It cannot notice a changed
  /// value.
  @Test
  void damagedRecordsFailOnlyWithAnIoException() throws Exception {
    int refused = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      refused += tryToRead(compressed(damaged(GOLDEN, seed)), seed).isEmpty() ? 1 : 0;
    }
    assertThat(refused).isGreaterThan(SEEDS / 3);
  }
}
