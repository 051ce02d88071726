package io.millrace.ops.record;

import io.millrace.client.internal.record.RecordAdmission;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.schema.Decoded;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decodes and encodes the keys and values of records, wherever they have their schema IDs.
public final class SchemaCoding {
  private static final int SMALL_JSON_CHARS = 256 << 10;

  private SchemaCoding() {}

  /// A schema to encode with.
  ///
  /// @param message the full name of a Protobuf message; empty for the first of the schema
  public record Choice(SchemaId id, String message) {}

  /// The subject of the keys or values of a topic, by Confluent's default strategy.
  public static String subject(String topic, boolean isValue) {
    return topic + (isValue ? "-value" : "-key");
  }

  /// Returns the last header that has a schema ID for the key or the value, as deserializers do.
  private static Optional<byte[]> header(List<Header> headers, boolean isValue) {
    for (Header header : headers.reversed()) {
      if (header.name().equals(SchemaId.header(isValue))) {
        return Optional.ofNullable(header.value())
            .filter(bytes -> SchemaId.inHeader(bytes).isPresent());
      }
    }
    return Optional.empty();
  }

  /// Returns the schema ID that a key or value seems to have.
  public static Optional<SchemaId> idOf(StoredRecord<byte[], byte[]> record, boolean isValue) {
    byte[] bytes = isValue ? record.value() : record.key();
    return bytes == null
        ? Optional.empty()
        : header(record.headers(), isValue)
            .flatMap(SchemaId::inHeader)
            .or(() -> SchemaId.inFrontOf(bytes));
  }

  /// Decodes a key or value that is not null.
  public static Decoded decode(
      Schemas schemas, String subject, StoredRecord<byte[], byte[]> record, boolean isValue)
      throws IOException {
    byte[] bytes = Objects.requireNonNull(isValue ? record.value() : record.key());
    Optional<byte[]> header = header(record.headers(), isValue);
    return header.isPresent()
        ? schemas.decode(subject, header.get(), bytes)
        : schemas.decode(subject, bytes);
  }

  /// Decodes what can be decoded of a record, and leaves the rest as it is.
  ///
  /// @throws IOException if the registry fails
  public static DecodedRecord decode(Schemas schemas, StoredRecord<byte[], byte[]> record)
      throws IOException {
    return new DecodedRecord(
        record, tryDecode(schemas, record, false), tryDecode(schemas, record, true));
  }

  /// Returns null if a key or value has no schema, or cannot be decoded with it.
  public static @Nullable Decoded tryDecode(
      Schemas schemas, StoredRecord<byte[], byte[]> record, boolean isValue) throws IOException {
    try {
      return idOf(record, isValue).isEmpty() ? null : decodeAdmitted(schemas, record, isValue);
    } catch (SchemaException e) {
      return null;
    }
  }

  /// A few bytes can stand for megabytes of JSON. A reader in a broker waits for that memory, and
  /// holds no JSON meanwhile.
  private static @Nullable Decoded decodeAdmitted(
      Schemas schemas, StoredRecord<byte[], byte[]> record, boolean isValue) throws IOException {
    String subject = subject(record.topic(), isValue);
    RecordAdmission admission = RecordAdmission.CURRENT.get();
    Decoded decoded = decode(schemas, subject, record, isValue);
    int length = decoded.json().length();
    if (admission == null || length <= Math.max(SMALL_JSON_CHARS, 2 * NewestFirst.size(record))) {
      return decoded;
    }
    decoded = null;
    return admission.admit(length / 2) == null
        ? decode(schemas, subject, record, isValue)
        : decoded;
  }

  /// Returns the record with its key and value, which are JSON, encoded where they have a schema.
  ///
  /// @param topic may begin with a context, as `:.name:`
  public static NewRecord<byte[], byte[]> encode(
      Schemas schemas,
      String topic,
      NewRecord<byte[], byte[]> record,
      @Nullable Choice key,
      @Nullable Choice value)
      throws IOException {
    List<Header> headers = new ArrayList<>(record.headers());
    return new NewRecord<>(
        encode(schemas, topic, false, record.key(), key, headers),
        encode(schemas, topic, true, record.value(), value, headers),
        headers,
        record.partition(),
        record.time());
  }

  /// The ID is prefixed, unless a header has it or it is a GUID. A header with a different ID is
  /// removed, because consumers would use it.
  private static byte @Nullable [] encode(
      Schemas schemas,
      String topic,
      boolean isValue,
      byte @Nullable [] json,
      @Nullable Choice schema,
      List<Header> headers)
      throws IOException {
    if (json == null || schema == null) {
      return json;
    }
    Schemas.Encoded encoded;
    try {
      encoded = schemas.encode(subject(topic, isValue), schema.id, schema.message, json);
    } catch (SchemaException e) {
      throw new SchemaException(
          "the " + (isValue ? "value" : "key") + " cannot be encoded: " + e.getMessage(), e);
    }
    Optional<byte[]> header = header(headers, isValue);
    if (header.filter(bytes -> Arrays.equals(bytes, encoded.prefix())).isPresent()) {
      return encoded.payload();
    }
    headers.removeIf(each -> each.name().equals(SchemaId.header(isValue)));
    if (schema.id.guid() == null) {
      return encoded.joined();
    }
    headers.add(new Header(SchemaId.header(isValue), encoded.prefix()));
    return encoded.payload();
  }
}
