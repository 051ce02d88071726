package io.millrace.cli.record;

import io.millrace.client.record.StoredRecord;
import io.millrace.ops.record.ByteFormat;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.ops.record.RecordFormats;
import java.io.IOException;
import picocli.CommandLine.Option;

/// The options that read keys and values as numbers, UUIDs or hex.
final class FormatOptions {
  @Option(
      names = "--key-as",
      paramLabel = "FORMAT",
      description =
          "Shows and matches keys as one of ${COMPLETION-CANDIDATES}. Numbers are big-endian.")
  ByteFormat key = ByteFormat.auto;

  @Option(names = "--value-as", paramLabel = "FORMAT", description = "The same for values.")
  ByteFormat value = ByteFormat.auto;

  DecodedRecord apply(StoredRecord<byte[], byte[]> record, RecordDecoder decoder)
      throws IOException {
    return new RecordFormats(key, value).apply(record, decoder::part);
  }
}
