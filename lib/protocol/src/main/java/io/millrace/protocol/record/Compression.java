package io.millrace.protocol.record;

import java.nio.ByteBuffer;
import java.util.Optional;

/// The compression of the records in a batch (attribute bits 0 to 2). Ids, names and levels are
/// Kafka's.
public enum Compression {
  NONE(0, "none", 0, 0, 0),
  GZIP(1, "gzip", 1, 9, -1),
  SNAPPY(2, "snappy", 0, 0, 0),
  LZ4(3, "lz4", 1, 17, 9),
  ZSTD(4, "zstd", -131_072, 22, 3);

  private static final int FIRST_OUTPUT_BYTES = 128;
  private static final Compression[] BY_ID = values();

  private final int id;
  private final String configName;
  private final int minLevel;
  private final int maxLevel;
  private final int defaultLevel;

  Compression(int id, String configName, int minLevel, int maxLevel, int defaultLevel) {
    this.id = id;
    this.configName = configName;
    this.minLevel = minLevel;
    this.maxLevel = maxLevel;
    this.defaultLevel = defaultLevel;
  }

  /// The value of the attribute bits, 0 to 4.
  public int id() {
    return id;
  }

  /// The compression with this id, if there is one.
  public static Optional<Compression> find(int id) {
    return id >= 0 && isKnown(id) ? Optional.of(forId(id)) : Optional.empty();
  }

  static boolean isKnown(int id) {
    return id < BY_ID.length;
  }

  static Compression forId(int id) {
    return BY_ID[id];
  }

  /// The name in `compression.type`.
  public String configName() {
    return configName;
  }

  /// The lowest allowed level, 0 if the codec has no levels. Gzip also accepts its default, -1.
  public int minLevel() {
    return minLevel;
  }

  public int maxLevel() {
    return maxLevel;
  }

  public int defaultLevel() {
    return defaultLevel;
  }

  /// Compresses the bytes between position and limit of `raw` into a new buffer, without moving
  /// them.
  public ByteBuffer compress(ByteBuffer raw, int level) {
    CompressedOutput output =
        new CompressedOutput(FIRST_OUTPUT_BYTES + raw.remaining() / 2, Integer.MAX_VALUE);
    try (Compressor compressor = compressor(output, level)) {
      compressor.write(raw.duplicate());
      compressor.end();
    }
    return output.end();
  }

  /// A stream that compresses into `output`.
  Compressor compressor(CompressedOutput output, int level) {
    if ((level < minLevel || level > maxLevel) && level != defaultLevel) {
      throw new IllegalArgumentException(
          configName
              + " has levels "
              + minLevel
              + " to "
              + maxLevel
              + "; "
              + level
              + " is out of range");
    }
    return switch (this) {
      case NONE -> new Compressor.Storing(output);
      case GZIP -> new Gzip.Writer(output, level);
      case SNAPPY -> {
        NativeCodecs.requireSnappy();
        yield new XerialSnappy.Writer(output);
      }
      case LZ4 -> new Lz4Frame.Writer(output, level);
      case ZSTD -> {
        NativeCodecs.requireZstd();
        yield new Zstandard.Writer(output, level);
      }
    };
  }

  /// Decompresses everything at once into a new buffer. [#decompressor] does it incrementally.
  ///
  /// @throws InvalidBatchException `UNSUPPORTED_COMPRESSION_TYPE` if the codec cannot be used on
  ///   this machine, `MESSAGE_TOO_LARGE` if the result exceeds `limit`, `INVALID_RECORD` if the
  ///   bytes cannot be decompressed
  public ByteBuffer decompress(ByteBuffer compressed, DecompressionLimit limit) {
    try (Decompressor decompressor = decompressor(compressed, limit)) {
      return decompressor.readAll();
    }
  }

  /// A stream of the decompressed bytes between position and limit of `compressed`, which must not
  /// change while the stream is read.
  public Decompressor decompressor(ByteBuffer compressed, DecompressionLimit limit) {
    CompressedInput input =
        switch (this) {
          case NONE -> new CompressedInput.Stored(compressed);
          case GZIP -> new Gzip(compressed);
          case SNAPPY -> new XerialSnappy(compressed, limit);
          case LZ4 -> new Lz4Frame(compressed);
          case ZSTD -> {
            NativeCodecs.requireZstd();
            yield new Zstandard(compressed);
          }
        };
    return new Decompressor(this, input, compressed.remaining(), limit);
  }
}
