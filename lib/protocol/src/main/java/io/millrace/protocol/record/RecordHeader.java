package io.millrace.protocol.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A header for a record to be written. Only the bytes between position and limit count.
public record RecordHeader(String key, @Nullable ByteBuffer value) {}
