package io.millrace.registry.node;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.registry.state.Catalog;
import io.millrace.registry.state.ParsedSchemas;
import io.millrace.registry.state.Version;
import io.millrace.schema.SchemaId;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Validates the records of one produce request for one partition. Null keys and tombstones pass.
final class BatchValidator {
  /// A response names at most this many records.
  private static final int MAX_REPORTED = 100;

  private static final DecompressionLimit LIMIT = new DecompressionLimit(256 << 20, 16 << 20);

  /// The window for a decompressed record doubles until the record fits.
  private static final int WINDOW_FACTOR = 3;

  private final ValidationPolicy policy;
  private final Catalog catalog;
  private final ParsedSchemas parsed;

  private boolean hasMissedSchema;
  private int recordCount;
  private @Nullable Rejection rejection;

  BatchValidator(ValidationPolicy policy, Catalog catalog, ParsedSchemas parsed) {
    this.policy = policy;
    this.catalog = catalog;
    this.parsed = parsed;
  }

  /// Whether a record was refused for a schema that a newer state of the registry may have.
  boolean hasMissedSchema() {
    return hasMissedSchema;
  }

  /// How many records were checked.
  int recordCount() {
    return recordCount;
  }

  /// Why the first bad record is bad; null if there was none.
  @Nullable Rejection rejection() {
    return rejection;
  }

  /// Notes the reason for a bad record, and returns its description.
  private String reject(Rejection reason, String description) {
    rejection = rejection == null ? reason : rejection;
    return description;
  }

  List<InvalidBatchException.BadRecord> badRecords(ByteBuffer batches) {
    return RecordMemory.within(memory -> badRecords(batches, memory));
  }

  private List<InvalidBatchException.BadRecord> badRecords(
      ByteBuffer batches, RecordMemory memory) {
    List<InvalidBatchException.BadRecord> bad = new ArrayList<>();
    PartCheck keys = new PartCheck(policy.key(), memory);
    PartCheck values = new PartCheck(policy.value(), memory);
    for (BatchCursor batch = RecordBatches.over(batches); batch.next(); ) {
      try (RecordCursor record = batch.records(LIMIT)) {
        boolean isCompressed = batch.compression() != Compression.NONE;
        for (int largest = 0; bad.size() < MAX_REPORTED; ) {
          int size = isCompressed ? record.nextSize() : 0;
          try {
            memory.take((long) WINDOW_FACTOR * Math.max(0, size - largest));
            largest = Math.max(largest, size);
          } catch (RecordMemory.Exceeded e) {
            bad.add(
                new InvalidBatchException.BadRecord(
                    record.index() + 1,
                    reject(
                        Rejection.TOO_LARGE,
                        "it has %d bytes when decompressed: %s".formatted(size, e.getMessage()))));
            break;
          }
          if (!record.next()) {
            break;
          }
          recordCount++;
          String problem = keys.problem(record, record.keyPosition(), record.keySize());
          problem =
              problem != null
                  ? problem
                  : values.problem(record, record.valuePosition(), record.valueSize());
          if (problem != null) {
            bad.add(new InvalidBatchException.BadRecord(record.index(), problem));
          }
        }
      } catch (InvalidBatchException e) {
        requireChecksum(batch);
        throw e;
      }
      if (!bad.isEmpty()) {
        requireChecksum(batch);
      }
    }
    return bad;
  }

  /// A batch that was damaged on its way is sent again, and an invalid one is not.
  private static void requireChecksum(BatchCursor batch) {
    if (!batch.isCrcValid()) {
      throw new InvalidBatchException(
          ErrorCode.CORRUPT_MESSAGE, "the checksum of the batch is wrong");
    }
  }

  /// Checks keys or values. Most records of a batch have the same schema, so it keeps the last one.
  private final class PartCheck {
    private final ValidationPolicy.Part part;
    private final String header;
    private final RecordMemory memory;
    private byte[] scratch = new byte[1024];

    /// The schema ID and the message indexes that were accepted last.
    private byte[] prefix = new byte[0];

    private @Nullable SchemaId id;

    /// Null if only the ID is checked.
    private @Nullable RecordType type;

    PartCheck(ValidationPolicy.Part part, RecordMemory memory) {
      this.memory = memory;
      this.part = part;
      this.header = SchemaId.header(part.name().equals("value"));
    }

    /// Returns null if the key or value is valid.
    @Nullable String problem(RecordCursor record, int position, int size) {
      if (!part.checksId() || size < 0) {
        return null;
      }
      ByteBuffer bytes = record.buffer();
      ByteBuffer inHeader = record.headerCount() == 0 ? null : lastHeader(record);
      try {
        if (inHeader != null) {
          identify(inHeader, inHeader.position(), inHeader.remaining(), true);
        } else {
          identify(bytes, position, size, false);
        }
      } catch (SchemaException e) {
        return "its " + part.name() + " " + e.getMessage();
      }
      int skipped = inHeader == null ? prefix.length : 0;
      return part.checksPayload()
          ? payloadProblem(bytes, position + skipped, size - skipped)
          : null;
    }

    private @Nullable ByteBuffer lastHeader(RecordCursor record) {
      ByteBuffer found = null;
      record.rewindHeaders();
      while (record.nextHeader()) {
        found = record.headerKey().equals(header) ? record.headerValue() : found;
      }
      return found;
    }

    private @Nullable String payloadProblem(ByteBuffer bytes, int position, int size) {
      long before = memory.left();
      try {
        if (scratch.length < size) {
          memory.take(size - scratch.length);
          before = memory.left();
          scratch = new byte[size];
        }
        bytes.get(position, scratch, 0, size);
        Objects.requireNonNull(type).validate(scratch, size, memory);
        return null;
      } catch (RecordMemory.Exceeded e) {
        return reject(
            Rejection.TOO_LARGE,
            "its %s cannot be validated: %s".formatted(part.name(), e.getMessage()));
      } catch (SchemaException e) {
        return reject(
            Rejection.MISMATCH,
            "its %s does not match schema %s: %s".formatted(part.name(), id, e.getMessage()));
      } finally {
        memory.restore(before);
      }
    }

    /// Sets the fields for the schema that these bytes begin with.
    private void identify(ByteBuffer bytes, int position, int size, boolean isHeader)
        throws SchemaException {
      if (beginsWithPrefix(bytes, position, size) && (isHeader || prefix[0] == 0)) {
        return;
      }
      byte[] start = new byte[Math.min(size, 128)];
      bytes.get(position, start);
      SchemaId named =
          (isHeader ? SchemaId.inHeader(start) : SchemaId.inFrontOf(start))
              .orElseThrow(
                  () ->
                      new SchemaException(
                          reject(
                              Rejection.NO_SCHEMA_ID,
                              "has no schema ID, which the topic requires: use a serializer for the schema registry")));
      List<Version> versions = versions(named);
      ByteBuffer rest = ByteBuffer.wrap(start).position(named.bytes().length);
      RecordType selected =
          part.checksPayload() || part.strategy() != ValidationPolicy.Strategy.TOPIC
              ? select(versions.getFirst(), rest)
              : null;
      String subject = subject(selected);
      if (versions.stream()
          .noneMatch(each -> !each.isDeleted() && each.subject().name().equals(subject))) {
        hasMissedSchema = true;
        throw new SchemaException(
            reject(
                Rejection.WRONG_SUBJECT,
                "has schema %s, which is no version of subject '%s'"
                    .formatted(named, Json.excerpt(subject))));
      }
      prefix = Arrays.copyOf(start, rest.position());
      id = named;
      type = selected;
    }

    private boolean beginsWithPrefix(ByteBuffer bytes, int position, int size) {
      boolean isSame = prefix.length > 0 && prefix.length <= size;
      for (int i = 0; isSame && i < prefix.length; i++) {
        isSame = bytes.get(position + i) == prefix[i];
      }
      return isSame;
    }

    private List<Version> versions(SchemaId named) throws SchemaException {
      UUID guid = named.guid();
      List<Version> found =
          guid == null
              ? catalog.withId(policy.context(), named.number())
              : catalog.withGuid(guid).stream()
                  .filter(each -> each.subject().context().equals(policy.context()))
                  .toList();
      if (found.isEmpty()) {
        hasMissedSchema = true;
        throw new SchemaException(
            reject(Rejection.UNKNOWN_SCHEMA, "has schema " + named + ", which the registry lacks"));
      }
      return found;
    }

    private RecordType select(Version version, ByteBuffer afterId) throws SchemaException {
      try {
        return parsed.of(catalog, version).select(afterId);
      } catch (SchemaException e) {
        throw new SchemaException(
            reject(
                Rejection.MISMATCH,
                "cannot be read with schema " + version.id() + ": " + e.getMessage()),
            e);
      }
    }

    private String subject(@Nullable RecordType selected) {
      return switch (part.strategy()) {
        case TOPIC -> policy.topic() + "-" + part.name();
        case RECORD -> Objects.requireNonNull(selected).name();
        case TOPIC_RECORD -> policy.topic() + "-" + Objects.requireNonNull(selected).name();
      };
    }
  }
}
