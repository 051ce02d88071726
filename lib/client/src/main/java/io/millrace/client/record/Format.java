package io.millrace.client.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/// Serializes and deserializes keys or values. It is never called for a null key or value.
public interface Format<T> {
  byte[] encode(T value);

  /// Deserializes a key or value. May throw any `RuntimeException` for invalid bytes.
  T decode(byte[] bytes);

  /// Creates a format from two functions, such as those of a JSON library.
  static <T> Format<T> of(Function<T, byte[]> encoder, Function<byte[], T> decoder) {
    return new Format<>() {
      @Override
      public byte[] encode(T value) {
        return encoder.apply(value);
      }

      @Override
      public T decode(byte[] bytes) {
        return decoder.apply(bytes);
      }
    };
  }

  /// A function that may throw a checked exception.
  @FunctionalInterface
  interface Conversion<A, B> {
    B apply(A value) throws Exception;
  }

  /// Like [#of], for functions that throw checked exceptions, as those of Jackson 2 do. Such an
  /// exception becomes the cause of an `IllegalArgumentException`.
  static <T> Format<T> ofChecked(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
    return of(value -> convert(encoder, value), bytes -> convert(decoder, bytes));
  }

  private static <A, B> B convert(Conversion<A, B> conversion, A value) {
    try {
      return conversion.apply(value);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new IllegalArgumentException(e);
    }
  }

  /// Returns the format for UTF-8 strings.
  static Format<String> text() {
    return of(
        text -> text.getBytes(StandardCharsets.UTF_8),
        bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  static Format<byte[]> bytes() {
    return of(bytes -> bytes, bytes -> bytes);
  }

  /// Returns the format for 8-byte big-endian longs, compatible with Kafka's `LongSerializer`.
  static Format<Long> longs() {
    return of(
        value -> ByteBuffer.allocate(Long.BYTES).putLong(value).array(),
        bytes -> {
          if (bytes.length != Long.BYTES) {
            throw new IllegalArgumentException(bytes.length + " bytes where a long has 8");
          }
          return ByteBuffer.wrap(bytes).getLong();
        });
  }
}
