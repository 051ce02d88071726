package io.millrace.ops.record;

import io.millrace.client.Client;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.Decoded;
import io.millrace.schema.Schemas;
import io.millrace.schema.model.Json;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the newest record of a key, for the commands, the console and HTTP alike. All given
/// partitions are searched, because clients differ in where they put a key.
public final class NewestRecord {
  /// How many records are read at first.
  private static final int FIRST_RECORDS = 200;

  private NewestRecord() {}

  /// Decodes keys that have a schema.
  public interface Keys {
    /// Returns null if the key has no schema, or cannot be decoded.
    @Nullable Decoded decode(StoredRecord<byte[], byte[]> record) throws IOException;

    static Keys of(Schemas schemas) {
      return record -> SchemaCoding.tryDecode(schemas, record, false);
    }
  }

  /// Learns at least once a second how many offsets have been searched. It may end the search with
  /// an exception.
  public interface Progress {
    void report(long seen) throws IOException;
  }

  /// Returns the newest record whose key is this text, or is decoded as this text or JSON.
  public static Optional<StoredRecord<byte[], byte[]>> find(
      Client client, List<TopicPartition> partitions, String key, Keys keys, Progress progress)
      throws IOException {
    return find(client, partitions, key, ByteFormat.auto, keys, progress);
  }

  /// The same for a key in a format. Only `auto` uses schemas.
  ///
  /// @throws IllegalArgumentException if the key is not in that format
  public static Optional<StoredRecord<byte[], byte[]>> find(
      Client client,
      List<TopicPartition> partitions,
      String key,
      ByteFormat format,
      Keys keys,
      Progress progress)
      throws IOException {
    Predicate<byte[]> isWanted = format.matcher(key);
    String json = compact(key);
    NewestFirst.Search search =
        new NewestFirst.Search() {
          @Override
          public boolean matches(StoredRecord<byte[], byte[]> record) throws IOException {
            byte[] bytes = record.key();
            if (bytes != null && isWanted.test(bytes)) {
              return true;
            }
            Decoded decoded = format == ByteFormat.auto ? keys.decode(record) : null;
            return decoded != null && (decoded.json().equals(json) || decoded.text().equals(key));
          }

          @Override
          public void progress(long seen) throws IOException {
            progress.report(seen);
          }
        };
    Offsets offsets = client.offsets();
    return Optional.ofNullable(
        new NewestFirst(
                client, offsets.start(partitions), offsets.end(partitions), FIRST_RECORDS, search)
            .next());
  }

  /// Decoded JSON has no spaces.
  private static String compact(String key) {
    try {
      return Json.compact(key);
    } catch (IOException e) {
      return key;
    }
  }
}
