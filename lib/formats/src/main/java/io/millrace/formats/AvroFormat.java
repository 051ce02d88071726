package io.millrace.formats;

import io.millrace.client.record.Format;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.avro.AvroSchema;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaType;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.DatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;

/// Avro records, generic or generated.
final class AvroFormat<T extends IndexedRecord> implements Format<T> {
  private static final int MAX_READERS = 1000;

  private final Subject subject;
  private final GenericData data;
  private final Schema reader;
  private final Map<SchemaId, DatumReader<?>> readers = new ConcurrentHashMap<>();

  AvroFormat(Subject subject, GenericData data, Schema reader) {
    this.subject = subject;
    this.data = data;
    this.reader = reader;
  }

  @Override
  @SuppressWarnings("unchecked") // Avro's factory returns a raw type
  public byte[] encode(T value) {
    return Subject.unchecked(
        () -> {
          Schema schema = value.getSchema();
          ByteArrayOutputStream bytes = new ByteArrayOutputStream();
          bytes.writeBytes(
              subject
                  .idOf(
                      schema, () -> Registry.request(SchemaType.AVRO, schema.toString(), List.of()))
                  .bytes());
          try {
            data.createDatumWriter(schema)
                .write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
          } catch (AvroRuntimeException | NullPointerException | ClassCastException e) {
            throw new SchemaException("the record does not fit its schema: " + e.getMessage(), e);
          }
          return bytes.toByteArray();
        });
  }

  @Override
  @SuppressWarnings("unchecked") // the reader's schema is that of T
  public T decode(byte[] bytes) {
    return Subject.unchecked(
        () -> {
          SchemaId id = Subject.idOf(bytes);
          if (!(subject.schema(id) instanceof AvroSchema writer)) {
            throw new SchemaException("schema " + id + " is not Avro");
          }
          // Avro's reader allocates what a length says, so the bytes are checked first.
          byte[] payload = Arrays.copyOfRange(bytes, id.bytes().length, bytes.length);
          writer.validate(payload, payload.length);
          if (readers.size() >= MAX_READERS) {
            readers.clear();
          }
          return (T)
              readers
                  .computeIfAbsent(id, key -> data.createDatumReader(writer.avro(), reader))
                  .read(null, DecoderFactory.get().binaryDecoder(payload, null));
        });
  }
}
