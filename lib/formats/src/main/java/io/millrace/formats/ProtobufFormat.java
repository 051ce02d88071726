package io.millrace.formats;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import io.millrace.client.record.Format;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.Reference;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaType;
import io.millrace.schema.protobuf.ProtobufSchema;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The Protobuf messages of one type.
final class ProtobufFormat<T extends Message> implements Format<T> {
  private final Subject subject;
  private final T prototype;
  private final String name;

  ProtobufFormat(Subject subject, T prototype) {
    this.subject = subject;
    this.prototype = prototype;
    this.name = prototype.getDescriptorForType().getFullName();
  }

  @Override
  public byte[] encode(T value) {
    return Subject.unchecked(
        () -> {
          FileDescriptor file = prototype.getDescriptorForType().getFile();
          SchemaId id = subject.idOf(file, () -> request(file));
          ByteArrayOutputStream bytes = new ByteArrayOutputStream();
          bytes.writeBytes(id.bytes());
          bytes.writeBytes(subject.schema(id).select(name).selector());
          value.writeTo(bytes);
          return bytes.toByteArray();
        });
  }

  private ObjectNode request(FileDescriptor file) throws IOException {
    List<Reference> references = new ArrayList<>();
    for (FileDescriptor imported : file.getDependencies()) {
      if (!ProtobufSchema.isBuiltIn(imported.getName())) {
        references.add(
            new Reference(
                imported.getName(),
                imported.getName(),
                subject.find(imported.getName(), request(imported)).version()));
      }
    }
    return Registry.request(SchemaType.PROTOBUF, ProtobufSchema.textOf(file), references);
  }

  @Override
  @SuppressWarnings("unchecked") // a message's parser returns its class
  public T decode(byte[] bytes) {
    return Subject.unchecked(
        () -> {
          SchemaId id = Subject.idOf(bytes);
          ParsedSchema schema = subject.schema(id);
          ByteBuffer rest = ByteBuffer.wrap(bytes).position(id.bytes().length);
          String written = schema.select(rest).name();
          if (!(schema instanceof ProtobufSchema) || !written.equals(name)) {
            throw new SchemaException(
                "it is a %s of schema %s, not the Protobuf message %s"
                    .formatted(written, id, name));
          }
          return (T) prototype.getParserForType().parseFrom(rest);
        });
  }
}
