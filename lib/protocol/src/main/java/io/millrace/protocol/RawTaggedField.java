package io.millrace.protocol;

import java.nio.ByteBuffer;

/// A tagged field that the schema does not know (KIP-482), kept unchanged to be written again. Its
/// content is between position and limit of `data`.
public record RawTaggedField(int tag, ByteBuffer data) {
  @Override
  public String toString() {
    return "RawTaggedField(tag=" + tag + ", data=" + FieldText.of(data) + ")";
  }
}
