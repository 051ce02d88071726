package io.millrace.client.internal.record;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.InvalidBatchException;

/// Names the library that a compression codec needs.
public final class CodecLibraries {
  private CodecLibraries() {}

  /// Returns the exception for a codec whose library is missing.
  ///
  /// @param use the message text before the codec's name
  public static ClientException missing(String use, Compression codec) {
    String artifact =
        switch (codec) {
          case ZSTD -> "com.github.luben:zstd-jni";
          case LZ4 -> "at.yawk.lz4:lz4-java";
          case SNAPPY -> "org.xerial.snappy:snappy-java";
          case NONE, GZIP -> "the JDK's java.util.zip";
        };
    return new ClientException.Refused(
        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
        "%s %s, whose library is not on the class path or does not load. Add %s"
            .formatted(use, codec.configName(), artifact));
  }

  /// Whether a batch is compressed with a codec that exists, whether or not its library does.
  public static boolean isKnown(BatchCursor batch) {
    try {
      return batch.compression() != Compression.NONE;
    } catch (InvalidBatchException e) {
      return false;
    }
  }
}
