package io.millrace.client.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/// How keys or values become bytes, and bytes become keys or values. A missing key or value never
/// gets here.
public interface Format<T> {
  byte[] encode(T value);

  /// Throws any `RuntimeException` for bytes that are not in this format.
  T decode(byte[] bytes);

  /// A format made of two functions, such as those of a library for JSON.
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

  /// UTF-8.
  static Format<String> text() {
    return of(
        text -> text.getBytes(StandardCharsets.UTF_8),
        bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  static Format<byte[]> bytes() {
    return of(bytes -> bytes, bytes -> bytes);
  }

  /// Eight bytes, the highest first, as Kafka's own format has them.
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
